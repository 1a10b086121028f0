"""Health checks, remedies, the cluster's verdict, and the availability prober."""

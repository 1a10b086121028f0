"""Failover times on an otherwise idle lab."""

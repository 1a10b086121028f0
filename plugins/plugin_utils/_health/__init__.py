"""The cluster's health verdict and configuration drift, from the reports of its nodes."""

from __future__ import annotations

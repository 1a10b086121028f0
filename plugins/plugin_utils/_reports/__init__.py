"""Reports for operators: certificates, message traces, queues and redundancy."""

from __future__ import annotations

"""Place seats on mail servers, and compare the copies of the mail."""

from __future__ import annotations

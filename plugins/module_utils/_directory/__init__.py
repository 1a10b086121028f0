"""Domains, accounts and aliases: their rules, and the PostgreSQL database that stores them."""

from __future__ import annotations

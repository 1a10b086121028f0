"""The cluster's health verdict and configuration drift, from the reports of its nodes.

module_utils/_health/model.py defines the types and lists the steps.
"""

from __future__ import annotations

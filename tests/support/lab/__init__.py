"""What the tests on a running lab share, one subject in each module. LAB names the lab."""

import os
import pkgutil

import pytest

LAB = os.environ["LAB"]
MAILSERVERS = ("mail1", "mail2", "mail3")
BALANCERS = ("lb1", "lb2")

# Otherwise pytest shows the values of a failed comparison only in test modules.
pytest.register_assert_rewrite(*(module.name for module in pkgutil.iter_modules(__path__, f"{__name__}.")))

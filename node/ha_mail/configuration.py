"""Loads the JSON file that a role has written for a program."""

import json
from collections.abc import Callable
from typing import Any, TypeVar

from ha_mail import Problem

Settings = TypeVar("Settings")


def load(path: str, build: Callable[..., Settings], role: str, advice: str = "Run mail.ha.site.") -> Settings:
    """Call ``build``, usually the class of the settings, with the file's entries as keyword arguments.

    :raises Problem: the file is unreadable, or ``build`` does not accept it
    """
    try:
        with open(path, encoding="utf-8") as file:
            values: dict[str, Any] = json.load(file)
        return build(**values)
    except PermissionError as error:
        raise Problem(f"{path}: {error.strerror}, expected a readable file. Run this as root.") from error
    except (OSError, ValueError, LookupError, TypeError) as error:
        # Never repr(): that of a decoding error has the file's content, with its passwords.
        found = error.strerror if isinstance(error, OSError) else f"{type(error).__name__}: {error}"
        raise Problem(f"{path}: {found}; expected the settings of role {role}. {advice}") from error

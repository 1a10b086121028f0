"""Builds every doveadm call of the nodes' programs, so that an account or folder name is always data.

doveadm takes options anywhere on its command line, and an address or a folder name may begin with "-". It reads "*"
and "?" in a user name, and "*" and "%" in a folder mask or a search, as wildcards that cannot be escaped.
"""

from collections.abc import Sequence

from ha_mail import Problem

# Without a port doveadm uses this node's files instead of asking the primary.
LOCAL_FILES = "doveadm_port=0"


def user_name(address: str) -> str:
    """An address, for a place where doveadm expects a user mask.

    :raises Problem: it would select other users
    """
    if not address or set(address) & set("*?"):
        raise Problem(f"found {address!r}, expected the address of one account.")
    return address


def has_wildcard(folder: str) -> bool:
    """Whether doveadm would take a folder name for a pattern. Such a folder can be selected only by its GUID."""
    return "*" in folder or "%" in folder


def folder_mask(folder: str) -> str:
    """A folder name, for a place where doveadm expects a mask.

    :raises Problem: it would select other folders
    """
    if has_wildcard(folder):
        raise Problem(f"found the folder name {folder!r}, expected one without * and %.")
    return folder


def arguments(values: Sequence[str], options: Sequence[str] = ()) -> list[str]:
    """What follows the name of a subcommand. The options are the caller's; the values may be anybody's."""
    return [*options, "--", *values]


def command(
    name: str,
    *values: str,
    user: str | None = None,
    options: Sequence[str] = (),
    output: str = "",
    settings: Sequence[str] = (),
    configuration: str = "",
) -> list[str]:
    """The command line of a subcommand such as "mailbox status".

    :param output: a formatter, such as json
    :param settings: each as ``name=value``
    """
    return [
        "doveadm",
        *(["-c", configuration] if configuration else []),
        *(word for setting in settings for word in ("-o", setting)),
        *(["-f", output] if output else []),
        *name.split(),
        *arguments(values, [*([] if user is None else ["-u", user_name(user)]), *options]),
    ]

"""Reads mail-store.conf. Its lines have the form name=value, because the shell reads it too."""


def read(path: str) -> dict[str, str]:
    """The settings by name."""
    with open(path, encoding="utf-8") as file:
        pairs = [line.rstrip("\n").partition("=") for line in file if not line.startswith("#")]
    return {name: value.strip("'") for name, _, value in pairs}

"""The maintenance state of a node, one word in a file."""

from ha_mail import files

STATES = ("ready", "drain", "maint")
STATE_FILE = "/etc/ha-mail/maintenance"
REMEDY = "Set it with: /usr/local/lib/ha-mail/maintenance exit, or enter drain, or enter maint."


def parse_state(text: str) -> str | None:
    """The state in a text, or None when it is none of STATES. Nothing at all means ready."""
    word = text.strip() or "ready"
    return word if word in STATES else None


def read_state(path: str = STATE_FILE) -> tuple[str | None, str]:
    """The state in a file and an empty text; or None, and a sentence about what is there instead."""
    try:
        found = files.read_word(path)
    except OSError as error:
        return None, f"{path}: {error.strerror}, expected a file with one of {', '.join(STATES)}. {REMEDY}"
    state = parse_state(found)
    return state, "" if state else f"{path}: found '{found}', expected one of {', '.join(STATES)}. {REMEDY}"

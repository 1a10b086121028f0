"""The HTML, and the rules for a new password. Pure."""

from __future__ import annotations

import base64
import hashlib
import html

LONGEST_CHARACTERS = 200
STYLE = """
body{font:1rem/1.5 system-ui,sans-serif;max-width:26rem;margin:2rem auto;padding:0 1rem;color-scheme:light dark}
label{display:block;margin-top:1rem}input,button{font:inherit;box-sizing:border-box;width:100%;padding:.5rem}
button{margin-top:1.5rem}[role]{border-left:.3rem solid #c33;padding-left:.7rem}[role=status]{border-color:#292}
h1{font-size:1.5rem}p{overflow-wrap:anywhere}
"""
_STYLE_HASH = base64.b64encode(hashlib.sha256(STYLE.encode()).digest()).decode()
HEADERS = {
    "Content-Type": "text/html; charset=utf-8",
    "Content-Security-Policy": (
        f"default-src 'none'; style-src 'sha256-{_STYLE_HASH}'; form-action 'self'; frame-ancestors 'none'"
    ),
    "Cache-Control": "no-store",
    "Referrer-Policy": "no-referrer",
    "X-Content-Type-Options": "nosniff",
}


def objection(form: dict[str, str], minimum_length: int) -> str:
    """What is wrong with a form; empty if nothing is. The answer does not depend on the account."""
    address, old, new = (form.get(name, "") for name in ("address", "old", "new"))
    rules = {
        "Enter your mail address and your current password.": "@" in address and old and (address + old).isprintable(),
        "The two new passwords differ.": new == form.get("repeated"),
        f"The new password needs {minimum_length} to {LONGEST_CHARACTERS} characters.": minimum_length
        <= len(new)
        <= LONGEST_CHARACTERS,
        "The new password has a space at its start or end, or a control character.": new == new.strip()
        and new.isprintable(),
        "The new password must differ from the current one and from your address.": new != old
        and new.lower() != address.strip().lower(),
    }
    return next((text for text, holds in rules.items() if not holds), "")


def _document(service_name: str, body: str) -> bytes:
    return (
        '<!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">'
        f"<title>Change your mail password</title><style>{STYLE}</style>"
        f"<main><h1>Change your mail password</h1><p>{html.escape(service_name)}</p>{body}</main></html>\n"
    ).encode()


def form_page(service_name: str, minimum_length: int, address: str = "", alert: str = "") -> bytes:
    """Passwords are never sent back."""
    new = f'type="password" autocomplete="new-password" minlength="{minimum_length}" required'
    return _document(
        service_name,
        (f'<p role="alert">{html.escape(alert)}</p>' if alert else "")
        + '<form method="post" action="/"><label>Mail address <input name="address" inputmode="email" '
        'autocomplete="username" autocapitalize="none" spellcheck="false" required '
        f'value="{html.escape(address)}"></label>'
        '<label>Current password <input name="old" type="password" autocomplete="current-password" required></label>'
        f'<label>New password, at least {minimum_length} characters <input name="new" {new}></label>'
        f'<label>New password again <input name="repeated" {new}></label>'
        "<button>Change password</button></form>",
    )


def done_page(service_name: str) -> bytes:
    """After a change."""
    return _document(
        service_name, '<p role="status">Your password is changed. Enter it in each of your mail clients.</p>'
    )

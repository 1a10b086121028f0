"""The HTML, and the rules for a new password. Pure."""

from __future__ import annotations

import base64
import hashlib
import html

LONGEST_CHARACTERS = 200
APP_PATH = "/app-passwords"
NO_LOGIN = "Enter your mail address and your current password."
STYLE = """
body{font:1rem/1.5 system-ui,sans-serif;max-width:26rem;margin:2rem auto;padding:0 1rem;color-scheme:light dark}
label{display:block;margin-top:1rem}input,button{font:inherit;box-sizing:border-box;width:100%;padding:.5rem}
button{margin-top:1.5rem}[role]{border-left:.3rem solid #c33;padding-left:.7rem}[role=status]{border-color:#292}
h1{font-size:1.5rem}p,li{overflow-wrap:anywhere}code{user-select:all}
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


def has_login(form: dict[str, str]) -> bool:
    """Whether a form has an address and a password that can be given to Dovecot."""
    address, old = form.get("address", ""), form.get("old", "")
    return "@" in address and bool(old) and (address + old).isprintable()


def objection(form: dict[str, str], minimum_length: int) -> str:
    """What is wrong with a form; empty if nothing is. The answer does not depend on the account."""
    address, old, new = (form.get(name, "") for name in ("address", "old", "new"))
    rules = {
        NO_LOGIN: has_login(form),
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


def _document(service_name: str, body: str, title: str = "Change your mail password") -> bytes:
    return (
        '<!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">'
        f"<title>{title}</title><style>{STYLE}</style>"
        f"<main><h1>{title}</h1><p>{html.escape(service_name)}</p>{body}</main></html>\n"
    ).encode()


def _login_fields(path: str, address: str, alert: str) -> str:
    return (f'<p role="alert">{html.escape(alert)}</p>' if alert else "") + (
        f'<form method="post" action="{path}"><label>Mail address <input name="address" inputmode="email" '
        'autocomplete="username" autocapitalize="none" spellcheck="false" required '
        f'value="{html.escape(address)}"></label>'
        '<label>Current password <input name="old" type="password" autocomplete="current-password" required></label>'
    )


def form_page(service_name: str, minimum_length: int, address: str = "", alert: str = "") -> bytes:
    """Passwords are never sent back."""
    new = f'type="password" autocomplete="new-password" minlength="{minimum_length}" required'
    return _document(
        service_name,
        _login_fields("/", address, alert)
        + f'<label>New password, at least {minimum_length} characters <input name="new" {new}></label>'
        f'<label>New password again <input name="repeated" {new}></label>'
        f'<button>Change password</button></form><p><a href="{APP_PATH}">App passwords</a></p>',
    )


def done_page(service_name: str) -> bytes:
    """After a change."""
    return _document(
        service_name,
        '<p role="status">Your password is changed. Enter it in each of your mail clients.</p>'
        f'<p>Your <a href="{APP_PATH}">app passwords</a> stay valid. Revoke any that you do not recognize.</p>',
    )


def app_result(listed: list[dict[str, str]], status: str, password: str) -> str:
    """The HTML for :func:`app_page` after a request that has succeeded."""
    items = "".join(f"<li>{html.escape(one['name'])} ({one['created']})</li>" for one in listed)
    secret = f"<br><code>{html.escape(password)}</code>" if password else ""
    return f'<p role="status">{html.escape(status)}{secret}</p><ul>{items}</ul>'


def app_page(service_name: str, address: str = "", alert: str = "", result: str = "") -> bytes:
    """Each request needs the main password, so the page has no session."""
    return _document(
        service_name,
        (result or "<p>Give each device a password of its own, which you can revoke if you lose the device.</p>")
        + _login_fields(APP_PATH, address, alert)
        + '<label>Name of the device, to add or revoke <input name="name" maxlength="60" autocomplete="off"></label>'
        '<button name="action" value="list">Show my app passwords</button>'
        '<button name="action" value="add">Add</button><button name="action" value="revoke">Revoke</button></form>'
        '<p><a href="/">Change your password</a></p>',
        "App passwords",
    )

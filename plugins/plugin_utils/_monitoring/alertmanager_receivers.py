# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Translate an entry of mail_alert_receivers into an integration of Alertmanager."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any
from urllib.parse import urlencode, urlsplit

from ansible.module_utils.parsing.convert_bool import boolean

from ansible_collections.mail.ha.plugins.module_utils._monitoring.alert_names import RESOLVED

Receiver = Mapping[str, Any]
Config = dict[str, Any]

PAGERDUTY_URL = "https://events.pagerduty.com/v2/enqueue"
_IMPLICIT_TLS_PORT = 465
# ntfy refuses a message of more than 4,096 bytes, and more than 32 KiB of JSON. Each alert carries its rule in a URL.
_NTFY_MAX_ALERTS = 6
# Only pages and their ends share a message, and so lack a common severity.
_LEVEL = '(or .CommonLabels.severity "page")'
_TITLE = (
    '{{ if eq .Status "resolved" }}resolved{{ else }}{{ ' + _LEVEL + " }}{{ end }}: "
    '{{ or .CommonLabels.alertname "several alerts" }}{{ with .CommonLabels.node }} on {{ . }}{{ end }}'
    "{{ with .CommonLabels.site }} at {{ . }}{{ end }}"
)
# For a notification about one alert, whose labels and annotations are then the common ones.
_SUMMARY = "{{ or .CommonAnnotations.summary .CommonLabels.alertname }}"
_RUNBOOK = "{{ with .CommonAnnotations.runbook_url }}\nRunbook: {{ . }}{{ end }}"
_SLACK_COLOR = '{{ if or (eq .Status "resolved") (eq ' + _LEVEL + f' "{RESOLVED}")' + " }}good{{ else }}danger{{ end }}"
_SLACK_ESCAPES = ' | reReplaceAll "&" "&amp;" | reReplaceAll "<" "&lt;" | reReplaceAll ">" "&gt;"'


def with_defaults(receiver: Receiver) -> Config:
    """A receiver without its empty keys, and with the defaults that all types have."""
    given = {key: value for key, value in receiver.items() if value not in (None, "")}
    return {
        **given,
        "name": str(given.get("name", "")),
        "levels": list(dict.fromkeys(given.get("levels", ["page", "ticket"]))),
        "after_minutes": float(given.get("after_minutes", 0)),
    }


def uses_tls(receiver: Receiver) -> bool:
    """Whether a receiver of type email encrypts its connection."""
    return boolean(receiver.get("tls", True))


def http_config(receiver: Receiver) -> Config:
    """Settings of the HTTP client. A redirect turns POST into GET, so a login page would pass for a delivery."""
    config: Config = {"follow_redirects": False}
    if "token" in receiver:
        config["authorization"] = {"credentials": str(receiver["token"])}
    if "username" in receiver:
        config["basic_auth"] = {"username": str(receiver["username"]), "password": str(receiver["password"])}
    return config


def _literal(text: object) -> str:
    """A Go template that yields exactly this text."""
    return str(text).replace("{", '{{ "{" }}')


def _paragraphs(escapes: str = "") -> str:
    """A Go template with the summary and the runbook of each alert in a notification."""
    summary = "{{ or .Annotations.summary .Labels.alertname" + escapes + " }}"
    runbook = "{{ with .Annotations.runbook_url }}\nRunbook: {{ . }}{{ end }}"
    has_ended = '{{ if eq .Labels.severity "' + RESOLVED + '" }}'
    paragraph = has_ended + "Resolved: " + summary + "{{ else }}" + summary + runbook + "{{ end }}"
    return "{{ range $index, $_ := .Alerts }}{{ if $index }}\n\n{{ end }}" + paragraph + "{{ end }}"


def _webhook(receiver: Receiver, _level: str, _status_url: str) -> Config:
    return {"url": receiver["url"], "http_config": http_config(receiver)}


def _ntfy(receiver: Receiver, level: str, status_url: str) -> Config:
    # The status and the common labels describe only the alerts that were not left out.
    title = "{{ if .TruncatedAlerts }}" + level + ": many alerts{{ else }}" + _TITLE + "{{ end }}"
    message = _paragraphs() + "{{ with .TruncatedAlerts }}\n\n{{ . }} more: see the status page.{{ end }}"
    # ntfy 2.10 and later apply templates to the webhook's JSON, whose keys begin in lower case.
    templates = {
        key: re.sub(r"\.[A-Z]", lambda match: match[0].lower(), template)
        for key, template in (("title", title), ("message", message))
    }
    priority = {"page": "urgent", "ticket": "default", "note": "low"}[level]
    query = urlencode({"template": "yes", **templates, "priority": priority, "click": status_url})
    url = urlsplit(receiver["url"])
    return {
        "url": url._replace(path=url.path.rstrip("/"), query="&".join(filter(None, [url.query, query]))).geturl(),
        "max_alerts": _NTFY_MAX_ALERTS,
        "http_config": http_config(receiver),
    }


def _pagerduty(receiver: Receiver, level: str, status_url: str) -> Config:
    return {
        "url": receiver.get("url", PAGERDUTY_URL),
        "routing_key": _literal(receiver["routing_key"]),
        "severity": {"page": "critical", "ticket": "warning", "note": "info"}[level],
        "description": f"{_TITLE}: {_SUMMARY}",
        "details": {"runbook": "{{ .CommonAnnotations.runbook_url }}"},
        "client": "ha-mail",
        "client_url": _literal(status_url),
        "http_config": http_config({}),
    }


def _slack(receiver: Receiver, _level: str, status_url: str) -> Config:
    return {
        "api_url": receiver["url"],
        "title": _TITLE,
        "fallback": _TITLE,
        "color": _SLACK_COLOR,
        "title_link": _literal(status_url),
        "text": _paragraphs(_SLACK_ESCAPES),
        "http_config": http_config({}),
    }


def _email(receiver: Receiver, _level: str, status_url: str) -> Config:
    relay, port = str(receiver["relay"]), int(receiver.get("port", 587))
    return {
        "smarthost": f"[{relay}]:{port}" if ":" in relay else f"{relay}:{port}",
        "hello": receiver["from"].rpartition("@")[2],  # many relays refuse the default, localhost
        "from": _literal(receiver["from"]),
        "to": _literal(", ".join(receiver["to"])),
        # This means STARTTLS, which a connection that begins with TLS does not offer.
        "require_tls": uses_tls(receiver) and port != _IMPLICIT_TLS_PORT,
        "headers": {"Subject": _TITLE},
        "html": "",
        "text": _SUMMARY + _RUNBOOK + (f"\nStatus: {_literal(status_url)}" if status_url else ""),
        **{f"auth_{key}": str(receiver[key]) for key in ("username", "password") if key in receiver},
    }


@dataclass(frozen=True)
class ReceiverType:
    """A type's section in Alertmanager's configuration, its content, and the type's own keys in the inventory."""

    section: str
    build: Callable[[Receiver, str, str], Config]
    required: tuple[str, ...]
    optional: tuple[str, ...] = ()


COMMON_KEYS = ("name", "type", "levels", "after_minutes")
TYPES = {
    "webhook": ReceiverType("webhook_configs", _webhook, ("url",), ("token", "username", "password")),
    "ntfy": ReceiverType("webhook_configs", _ntfy, ("url",), ("token", "username", "password")),
    "pagerduty": ReceiverType("pagerduty_configs", _pagerduty, ("routing_key",), ("url",)),
    "slack": ReceiverType("slack_configs", _slack, ("url",)),
    "email": ReceiverType("email_configs", _email, ("relay", "from", "to"), ("port", "tls", "username", "password")),
}

"""Reading the keepalived.conf that the template of role keepalived made."""

import re

CONFIGURATION = "/etc/keepalived/keepalived.conf"


def configuration() -> str:
    """Its text."""
    with open(CONFIGURATION, encoding="utf-8") as file:
        return file.read()


def instances(text: str) -> dict[str, list[str]]:
    """``{name of an instance: its addresses}``; the adverts are of the family of the first."""
    blocks = re.findall(r"^vrrp_instance (\S+) \{$(.*?)^\}$", text, re.M | re.S)
    return {name: re.findall(r"^ +([0-9A-Fa-f.:]+)/\d+$", block, re.M) for name, block in blocks}


def takeover(text: str) -> float:
    """Seconds of silence after which others take an address (RFC 9568, Active_Down_Interval)."""
    adverts = re.search(r"^ +vrrp_down_timer_adverts (\d+)$", text, re.M)
    if not adverts:
        raise ValueError(f"{CONFIGURATION}: found no vrrp_down_timer_adverts; run site.yml with --tags keepalived.")
    return int(adverts[1]) * max(map(float, re.findall(r"^ +advert_int ([0-9.]+)$", text, re.M)))

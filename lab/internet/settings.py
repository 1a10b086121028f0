"""Paths on `outside`, and the foreign domains with what each one publishes."""

import dataclasses
import pathlib

STATE = pathlib.Path("/var/lib/lab-internet")
ROOT_KEY = STATE / "root.key"
ROOT_CERTIFICATE = STATE / "root.crt"
SERVER_KEY = STATE / "server.key"
SERVER_CERTIFICATE = STATE / "server.crt"
DKIM_KEY = STATE / "dkim.key"
# While this file exists, all domains are as strict as STRICT_DOMAIN.
STRICT_SWITCH = pathlib.Path("/run/lab-internet-strict")
MAILDIR = pathlib.Path("/var/mail/foreign")

ACME_NAME = "acme.test"
PEBBLE_PORT = 14000
DKIM_SELECTOR = "lab"
STRICT_DOMAIN = "strict.test"
INSECURE_ZONE = "insecure.test"
BOGUS_ZONE = "bogus.test"
VERDICT_HEADER = "X-Lab-Verdict"


@dataclasses.dataclass(frozen=True)
class Domain:
    """Every domain also has SPF, a DKIM key and the mail exchanger mx.DOMAIN."""

    dmarc_policy: str = "reject"
    tlsa: str = ""  # "right", "wrong", or no record
    mta_sts_mx: str = ""  # the host that its MTA-STS policy allows, or no policy


DOMAINS = {
    "foreign.test": Domain(tlsa="right"),
    STRICT_DOMAIN: Domain(tlsa="right"),
    "plain.test": Domain(dmarc_policy=""),
    "quarantine.test": Domain(dmarc_policy="quarantine"),
    "dane.test": Domain(tlsa="right"),
    "dane-wrong.test": Domain(tlsa="wrong"),
    "sts.test": Domain(mta_sts_mx="mx.sts.test"),
    "sts-wrong.test": Domain(mta_sts_mx="other.sts-wrong.test"),
    "sts-dane-wrong.test": Domain(tlsa="wrong", mta_sts_mx="mx.sts-dane-wrong.test"),
    INSECURE_ZONE: Domain(tlsa="wrong"),  # senders must ignore an unsigned TLSA record
    BOGUS_ZONE: Domain(),
}

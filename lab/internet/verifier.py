"""SPF, DKIM, DMARC and ARC of one message, with libraries that share no code with rspamd."""

import dataclasses
import email.parser
import email.utils
import re

import dkim
import dns.exception
import dns.name
import dns.resolver
import spf

DNS_TIMEOUT_SECONDS = 5


@dataclasses.dataclass
class Session:
    address: str
    helo: str
    ptr: str  # empty unless it resolves back to the address
    tls: bool
    sender: str


@dataclasses.dataclass
class Signature:
    domain: str
    selector: str
    result: str


@dataclasses.dataclass
class Verdict(Session):
    """Results have the names of RFC 8601: pass, fail, none, temperror, permerror, and for SPF softfail and neutral."""

    spf: str
    dkim: list[Signature]
    dmarc: str
    arc: str
    arc_domain: str  # of the newest seal
    arc_dmarc: str  # the DMARC result that this seal vouches for


def _texts(name: str) -> list[bytes]:
    try:
        return [b"".join(record.strings) for record in dns.resolver.resolve(name, "TXT", lifetime=DNS_TIMEOUT_SECONDS)]
    except (dns.resolver.NXDOMAIN, dns.resolver.NoAnswer, dns.exception.SyntaxError, dns.name.NameTooLong):
        return []


def _public_key(name: bytes, timeout: int = 0) -> bytes | None:
    return next(iter(_texts(name.decode())), None)


def _tags(text: bytes) -> dict[str, str]:
    pairs = (tag.partition("=") for tag in text.decode(errors="replace").lower().split(";"))
    return {name.strip(): value.strip() for name, _, value in pairs}


def check_dkim(message: bytes) -> list[Signature]:
    try:
        verifier = dkim.DKIM(message)
    except (dkim.DKIMException, IndexError):
        return [Signature("", "", "permerror")]
    signatures = []
    headers = [_tags(value) for name, value in verifier.headers if name.lower() == b"dkim-signature"]
    for index, tags in enumerate(headers):
        try:
            result = "pass" if verifier.verify(index, dnsfunc=_public_key) else "fail"
        except dns.exception.DNSException:
            result = "temperror"
        except (dkim.DKIMException, ValueError, IndexError):
            result = "fail"
        signatures.append(Signature(tags.get("d", ""), tags.get("s", ""), result))
    return signatures


def check_arc(message: bytes) -> tuple[str, str, str]:
    """The fields arc, arc_domain and arc_dmarc of a verdict."""
    try:
        status, instances, _reason = dkim.ARC(message).verify(dnsfunc=_public_key)
    except dns.exception.DNSException:
        return "temperror", "", ""
    except (dkim.DKIMException, ValueError, LookupError):
        return "fail", "", ""
    if status != dkim.CV_Pass:
        return "none" if status == dkim.CV_None else "fail", "", ""
    dmarc = re.search(rb";\s*dmarc=(\w+)", instances[0]["aar-value"])
    return "pass", instances[0]["as-domain"].decode(), dmarc[1].decode() if dmarc else "none"


def _domain(address: str) -> str:
    """In lower case and A-labels, with a final dot; empty if it is invalid."""
    try:
        return dns.name.from_text(address.rpartition("@")[2], idna_codec=dns.name.IDNA_2008_Practical).to_text().lower()
    except dns.exception.DNSException:
        return ""


def _organization(domain: str) -> str:
    """All public suffixes of the lab have one label."""
    return ".".join(domain.split(".")[-3:])


def _dmarc_policy(domain: str) -> dict[str, str]:
    for name in dict.fromkeys([domain, _organization(domain)]):
        if policies := [text for text in _texts(f"_dmarc.{name}") if text.startswith(b"v=DMARC1")]:
            return _tags(policies[0]) if len(policies) == 1 else {}
    return {}


def check_dmarc(message: bytes, spf_identity: str, spf_result: str, signatures: list[Signature]) -> str:
    """RFC 7489, section 6.6."""
    headers = email.parser.HeaderParser().parsestr(message.partition(b"\r\n\r\n")[0].decode(errors="replace"))
    authors = email.utils.getaddresses([value.replace("\r\n", "") for value in headers.get_all("From", [])])
    if len(authors) != 1 or "@" not in authors[0][1] or not (author := _domain(authors[0][1])):
        return "permerror"
    try:
        policy = _dmarc_policy(author)
    except dns.exception.DNSException:
        return "temperror"
    if policy.get("p") not in ("none", "quarantine", "reject"):
        return "none"

    def is_aligned(identity: str, mode_tag: str) -> bool:
        domain = _domain(identity)
        return domain == author if policy.get(mode_tag) == "s" else _organization(domain) == _organization(author)

    results = {signature.result for signature in signatures if is_aligned(signature.domain, "adkim")}
    if is_aligned(spf_identity, "aspf"):
        results.add(spf_result)
    return next((result for result in ("pass", "temperror") if result in results), "fail")


def verify(session: Session, message: bytes) -> Verdict:
    identity = session.sender or f"postmaster@{session.helo}"
    # pyspf needs A-labels, and splits an address at its first "@".
    identity = f"{identity.rpartition('@')[0].replace('@', '')}@{_domain(identity).rstrip('.')}"
    spf_result, _explanation = spf.check2(session.address, identity, session.helo, timeout=DNS_TIMEOUT_SECONDS)
    signatures = check_dkim(message)
    arc, arc_domain, arc_dmarc = check_arc(message)
    return Verdict(
        **dataclasses.asdict(session),
        spf=spf_result,
        dkim=signatures,
        dmarc=check_dmarc(message, identity, spf_result, signatures),
        arc=arc,
        arc_domain=arc_domain,
        arc_dmarc=arc_dmarc,
    )


def strict_refusal(verdict: Verdict) -> str:
    """The SMTP reply with which a strict provider refuses this message; empty if it accepts it."""
    if not verdict.tls:
        return "550 5.7.10 The message was sent without TLS"
    if not verdict.ptr:
        return f"550 5.7.25 {verdict.address} has no PTR record that resolves back to it"
    # A valid seal does not excuse mail that had already failed DMARC when the forwarder received it.
    if verdict.dmarc == "pass" or (verdict.arc == "pass" and (verdict.arc_dmarc == "pass" or verdict.dmarc == "none")):
        return ""
    code = "451 4.7.26" if "temperror" in (verdict.dmarc, verdict.arc) else "550 5.7.26"
    signatures = ",".join(signature.result for signature in verdict.dkim) or "none"
    return f"{code} Not authenticated: spf={verdict.spf} dkim={signatures} dmarc={verdict.dmarc} arc={verdict.arc}"

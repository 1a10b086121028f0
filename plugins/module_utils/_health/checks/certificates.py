# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The certificates that endpoints serve: who signed them, for which names, and for how long."""

from __future__ import annotations

import datetime
import ipaddress
from concurrent.futures import ThreadPoolExecutor

from ansible_collections.mail.ha.plugins.module_utils._health import served_certificate
from ansible_collections.mail.ha.plugins.module_utils._health.checks import CheckError

try:
    from cryptography import x509
except ImportError:
    x509 = None

PLACE, ANSWER = 100, 'certificates'
ARGUMENTS = {
    "endpoints": {"type": "list", "elements": "dict", "required": True, "options": {
        "name": {"type": "str", "required": True},
        "address": {"type": "str", "required": True},
        "port": {"type": "int", "required": True},
        "starttls": {"type": "str", "choices": list(served_certificate.STARTTLS), "default": "none"},
        "proxy": {"type": "bool", "default": False},
        "server_name": {"type": "str", "required": True},
    }},
    "ca_file": {"type": "path"},
    "min_days": {"type": "int", "default": 14},
    "files": {"type": "list", "elements": "dict", "default": [], "options": {
        "path": {"type": "path", "required": True},
        "warn_days": {"type": "int", "required": True},
        "warn_divisor": {"type": "int", "default": 3},
        "remedy": {"type": "str", "required": True},
        "optional": {"type": "bool", "default": False},
    }},
    "timeout": {"type": "float", "default": 5},
}
AT_ONCE = 16  # endpoints


def names_of(certificate):
    """Return the DNS names and IP addresses that a certificate is valid for (list of str)."""
    try:
        extension = certificate.extensions.get_extension_for_class(x509.SubjectAlternativeName).value
    except x509.ExtensionNotFound:
        return []
    return extension.get_values_for_type(x509.DNSName) + [str(ip) for ip in extension.get_values_for_type(x509.IPAddress)]


def valid_for(name, names):
    """Whether a certificate with ``names`` covers ``name``; a wildcard stands for one label (RFC 9525, section 6.3)."""
    try:
        return str(ipaddress.ip_address(name)) in names
    except ValueError:
        wildcard = "*." + name.partition(".")[2]
        return name.lower() in [item.lower() for item in names] or wildcard.lower() in [item.lower() for item in names]


def is_signed_by(certificate, authority):
    """Whether one certificate has signed the other."""
    try:
        certificate.verify_directly_issued_by(authority)
    except Exception:  # pylint: disable=broad-except # the library raises several unrelated types for "not signed"
        return False
    return True


def judge(endpoint, certificate, authority, min_days, now):
    """Return the sentences about what is wrong with a certificate (list of str).

    :param endpoint: the endpoint asked (dict).
    :param certificate: the certificate served (cryptography.x509.Certificate).
    :param authority: the certificate that must have signed it, a list of which one must have, or None.
    :param min_days: least number of days it must still be valid (int).
    :param now: the present time (datetime, UTC).
    """
    place = f"{endpoint['name']} ({endpoint['address']} port {endpoint['port']})"
    problems = []
    days = (certificate.not_valid_after_utc - now).days
    if days < min_days:
        problems.append(f"{place}: {days} days left, expected {min_days} or more. Run mail.ha.site to renew and reload.")
    names = names_of(certificate)
    if not valid_for(endpoint["server_name"], names):
        problems.append(f"{place}: valid for {', '.join(names) or 'no name'}, expected {endpoint['server_name']}. "
                        "Run mail.ha.site to issue and reload.")
    if authority is not None:
        authorities = authority if isinstance(authority, list) else [authority]
        if not any(is_signed_by(certificate, trusted) for trusted in authorities):
            problems.append(f"{place}: not signed by {authorities[0].subject.rfc4514_string()}. Run mail.ha.site to issue and reload.")
    return problems


def examine(endpoint, authority, min_days, timeout, now):
    """Ask one endpoint -> (its entry in the results, sentences about it). The parameters are those of :func:`judge`."""
    entry = {"name": endpoint["name"], "port": endpoint["port"], "error": ""}
    try:
        der, entry["tls"] = served_certificate.read(
            endpoint["address"], endpoint["port"], endpoint["starttls"], endpoint["server_name"], endpoint["proxy"], timeout)
    except (OSError, served_certificate.ServedCertificateError) as error:
        entry["error"] = str(error)
        return entry, [f"{endpoint['name']} ({endpoint['address']} port {endpoint['port']}): no certificate could be read: "
                       f"{error}. Check that the daemon runs and the firewall lets this host in."]
    certificate = x509.load_der_x509_certificate(der)
    entry["fingerprint"] = served_certificate.fingerprint(der)
    entry["names"] = names_of(certificate)
    entry["not_after"] = certificate.not_valid_after_utc.isoformat()
    entry["days_left"] = (certificate.not_valid_after_utc - now).days
    return entry, judge(endpoint, certificate, authority, min_days, now)


def expiry_warning(file: dict, now: datetime.datetime) -> str:
    """A sentence about an entry of ``files`` that expires soon, or an empty one.

    Never before the last third (``warn_divisor``) of its lifetime, because the remedy would not renew it yet.
    """
    try:
        with open(file["path"], "rb") as pem:
            certificate = x509.load_pem_x509_certificate(pem.read())
    except (OSError, ValueError) as error:
        if file.get("optional") and isinstance(error, FileNotFoundError):
            return ""
        return f"{file['path']} holds no readable certificate. Run mail.ha.site."
    end = certificate.not_valid_after_utc
    lifetime = end - certificate.not_valid_before_utc
    if (end - now).days >= min(file["warn_days"], lifetime.days // file.get("warn_divisor", 3)):
        return ""
    return f"{file['path']} {'expires' if end > now else 'expired'} on {end:%Y-%m-%d}. {file['remedy']}"


def answer(parameters):
    """The answer of this node. Raises CheckError."""
    if x509 is None:
        raise CheckError("the Python library cryptography is missing. Install python3-cryptography on this host.")
    authority = None
    if parameters["ca_file"]:
        try:
            with open(parameters["ca_file"], "rb") as file:
                authority = x509.load_pem_x509_certificates(file.read())
        except (OSError, ValueError) as error:
            raise CheckError("ca_file: found %s at %s, expected a certificate in PEM. Run mail.ha.site." % (error, parameters["ca_file"])) from error
    now = datetime.datetime.now(datetime.timezone.utc)
    # All at once: a node that is gone must not make the others wait.
    with ThreadPoolExecutor(max_workers=AT_ONCE) as pool:
        answers = list(pool.map(
            lambda endpoint: examine(endpoint, authority, parameters["min_days"], parameters["timeout"], now), parameters["endpoints"]))
    warnings = [expiry_warning(file, now) for file in parameters.get("files", ())]
    # Not "warnings", which Ansible takes out of a module's result.
    return {"certificates": [entry for entry, told in answers], "problems": [sentence for entry, told in answers for sentence in told],
            "expiring": [sentence for sentence in warnings if sentence]}


def line(found):
    """Its line on the page."""
    served = [entry for result in found.values() for entry in result['certificates']]
    days = [entry['days_left'] for entry in served if 'days_left' in entry]
    hosts = {}
    for host, result in found.items():
        for sentence in result.get('expiring', []):
            hosts.setdefault(sentence, []).append(host)
    summary = '%d of %d read, the first expires in %s days' % (len(days), len(served), min(days, default='?'))
    warnings = ' '.join('WARNING for %s: %s' % (', '.join(names), sentence) for sentence, names in hosts.items())
    return f'{summary}. {warnings}' if warnings else summary

"""Usage: NAME FILE. Fails unless DNS confirms that NAME has no TLSA record with one of the digests in FILE."""

import pathlib
import sys

name, digests_file = f"_25._tcp.{sys.argv[1]}.", pathlib.Path(sys.argv[2])
if digests_file.exists():
    advice = f"Senders that use DANE would defer all mail. To skip this check, delete {digests_file}."
    try:
        import dns.resolver

        try:
            published = {record.cert.hex() for record in dns.resolver.resolve(name, "TLSA")}
        except (dns.resolver.NXDOMAIN, dns.resolver.NoAnswer):
            published = set()
    except Exception as error:
        sys.exit(f"The lookup of {name} failed ({error}), so a TLSA record may announce the old key. {advice}")
    if published & set(digests_file.read_text(encoding="ascii").split()):
        sys.exit(f"Found a TLSA record of the old key at {name}, expected none; remove it, wait for its TTL. {advice}")

"""Records each change of the addresses that DNS has for the service's name."""

import asyncio
import contextlib
import socket
from collections.abc import Callable, Mapping
from typing import Any

from .book import Book

INTERVAL = 1


async def keep_resolving(site: Mapping[str, Any], book: Book, clock: Callable[[], float]) -> None:
    """Ask for ever. A question without an answer changes nothing."""
    # Imported late: a ledger that does not watch DNS does not need the package.
    import dns.asyncresolver  # noqa: PLC0415
    import dns.exception  # noqa: PLC0415

    server = site["dns"].get("server")
    resolver = dns.asyncresolver.Resolver(configure=not server)
    resolver.lifetime = site["probe_timeout"]
    if server:
        resolver.port = int(site["dns"].get("port") or 53)
        resolver.nameservers = [str(socket.getaddrinfo(server, None)[0][4][0])]
    kinds = sorted({"AAAA" if ":" in address else "A" for address in site["vips"]})
    last = None
    while True:
        with contextlib.suppress(dns.exception.DNSException, OSError):
            name = f"{site['service_name']}."
            answers = [await resolver.resolve(name, kind, raise_on_no_answer=False) for kind in kinds]
            addresses = sorted(record.address for answer in answers for record in answer)
            if addresses != last:
                last = addresses
                book.note(e="dns", t=clock(), addresses=addresses)
        await asyncio.sleep(INTERVAL)

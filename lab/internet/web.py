"""Port 443: the MTA-STS policies of the foreign domains, and a proxy in front of pebble."""

import contextlib
import http.client
import http.server
import socket
import ssl

from . import pki, settings

REWRITTEN_HEADERS = {"connection", "content-length", "date", "transfer-encoding"}


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    timeout = 30

    def do_GET(self) -> None:
        host = self.headers.get("Host", "").lower().removesuffix(":443")
        domain = settings.DOMAINS.get(host.removeprefix("mta-sts."))
        if host == settings.ACME_NAME:
            self._proxy_to_pebble()
        elif domain and domain.mta_sts_mx and self.path == "/.well-known/mta-sts.txt":
            policy = f"version: STSv1\r\nmode: enforce\r\nmx: {domain.mta_sts_mx}\r\nmax_age: 86400\r\n"
            self._respond(200, [("Content-Type", "text/plain")], policy.encode())
        else:
            self.send_error(404)

    do_HEAD = do_POST = do_GET

    def _proxy_to_pebble(self) -> None:
        request = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        context = ssl.create_default_context(cafile=settings.ROOT_CERTIFICATE)
        pebble = http.client.HTTPSConnection("localhost", settings.PEBBLE_PORT, context=context, timeout=self.timeout)
        try:
            with contextlib.closing(pebble):
                pebble.request(self.command, self.path, request, dict(self.headers))
                response = pebble.getresponse()
                body = response.read()
        except OSError as error:
            self.send_error(502, explain=f"pebble: {error}")
            return
        if response.headers.get_content_type() == "application/pem-certificate-chain":
            body = pki.cross_sign(body)
        self._respond(response.status, response.getheaders(), body)

    def _respond(self, status: int, headers: list[tuple[str, str]], body: bytes) -> None:
        self.send_response(status)
        for name, value in headers:
            if name.lower() not in REWRITTEN_HEADERS:
                self.send_header(name, value)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)


class Server(http.server.ThreadingHTTPServer):
    address_family = socket.AF_INET6 if socket.has_dualstack_ipv6() else socket.AF_INET
    request_queue_size = 128


def main() -> None:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(settings.SERVER_CERTIFICATE, settings.SERVER_KEY)
    server = Server(("", 443), Handler)
    # The handshake takes place in the request's thread, so that a frozen client blocks no other.
    server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    server.serve_forever()


if __name__ == "__main__":
    main()

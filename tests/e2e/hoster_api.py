"""A stand-in for the floating addresses of Hetzner Cloud, on the lab's router: hoster_api.py LISTEN ADDRESS SERVER...

The servers have the ids 1, 2 and so on. An assignment changes the router's route.
"""

import http.server
import json
import subprocess
import sys

LISTEN, ADDRESS, *SERVERS = sys.argv[1:]
FLOATING = {"id": 7, "ip": ADDRESS, "server": None}


class Api(http.server.BaseHTTPRequestHandler):
    def answer(self, status, content):
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps(content).encode())

    def is_allowed(self, path):
        allowed = (self.path, self.headers["Authorization"]) == (path, "Bearer stand-in")
        if not allowed:
            self.answer(403, {})
        return allowed

    def do_GET(self):
        if self.is_allowed("/v1/floating_ips"):
            self.answer(200, {"floating_ips": [FLOATING]})

    def do_POST(self):
        if self.is_allowed("/v1/floating_ips/7/actions/assign"):
            server = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["server"]
            subprocess.run(["ip", "route", "replace", ADDRESS, "via", SERVERS[server - 1]], check=True)
            FLOATING["server"] = server
            self.answer(201, {})


http.server.HTTPServer((LISTEN, 8080), Api).serve_forever()

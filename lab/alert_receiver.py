"""The lab's webhook receiver: appends each alert, with its time of arrival, to the file in argv[1]."""

import http.server
import json
import sys
import time


class Handler(http.server.BaseHTTPRequestHandler):
    timeout = 2  # a monitor that is frozen in the middle of a request must not block the other one

    def do_POST(self) -> None:
        notification = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        with open(sys.argv[1], "a", encoding="utf-8") as log:
            for alert in notification["alerts"]:
                print(json.dumps({"received": time.time(), **alert}), file=log)
        self.send_response(204)
        self.end_headers()


if __name__ == "__main__":
    http.server.HTTPServer(("", 8099), Handler).serve_forever()

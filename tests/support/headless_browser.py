"""One tab of headless Chromium that reaches only 127.0.0.1, driven through the DevTools protocol on a pipe."""

from __future__ import annotations

import base64
import json
import os
import socket
import subprocess
from collections.abc import Sequence
from pathlib import Path
from typing import Any

OPTIONS = [
    "--headless",
    "--remote-debugging-pipe",
    "--disable-gpu",
    "--disable-dev-shm-usage",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-extensions",
    "--disable-sync",
    "--no-first-run",
    "--no-proxy-server",
    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
    # Chromium has no sandbox for root.
    *(["--no-sandbox"] if os.geteuid() == 0 else []),
]


class Browser:
    def __init__(self, profile: Path, prefix: Sequence[str] = ()) -> None:
        """:param prefix: a command that runs it, such as nsenter"""
        self._socket, theirs = socket.socketpair()
        self._socket.settimeout(120)
        # Chromium reads commands from descriptor 3 and answers on 4.
        command = [*prefix, "sh", "-c", 'exec chromium "$@" 3<&0 4>&0', "sh", *OPTIONS, f"--user-data-dir={profile}"]
        with theirs:
            self._process = subprocess.Popen([*command, "about:blank"], stdin=theirs.fileno())
        self._buffer = b""
        self._session: dict[str, str] = {}
        target = self.call("Target.createTarget", url="about:blank")
        self._session = self.call("Target.attachToTarget", flatten=True, **target)

    def call(self, method: str, **parameters: Any) -> Any:
        self._socket.sendall(json.dumps({"id": 1, "method": method, "params": parameters, **self._session}).encode())
        self._socket.sendall(b"\0")
        while True:
            while b"\0" not in self._buffer:
                received = self._socket.recv(1 << 20)
                assert received, "Chromium has exited; see its standard error"
                self._buffer += received
            text, self._buffer = self._buffer.split(b"\0", 1)
            if "id" in (message := json.loads(text)):
                assert "error" not in message, message
                return message["result"]

    def evaluate(self, expression: str) -> Any:
        response = self.call("Runtime.evaluate", expression=expression, returnByValue=True, awaitPromise=True)
        assert "exceptionDetails" not in response, response
        return response["result"].get("value")

    def resize(self, width: int) -> None:
        self.call("Emulation.setDeviceMetricsOverride", width=width, height=700, deviceScaleFactor=1, mobile=True)

    def screenshot(self, path: Path) -> None:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(base64.b64decode(self.call("Page.captureScreenshot", captureBeyondViewport=True)["data"]))

    def close(self) -> None:
        self._socket.close()
        self._process.terminate()
        self._process.wait(60)

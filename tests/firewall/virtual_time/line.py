"""The simulator's end of an SSH connection, which tells the client when it has nothing left to do."""

from __future__ import annotations

import math
import threading

import paramiko

from .clock import CLOCK, HANG_SECONDS

# An SSH global request (RFC 4254, section 4). Request and reply stay in order with the terminal's data.
IDLE_REQUEST = "idle@simulator.test"

_changed = threading.Condition()
_running: set[Line] = set()


class Line:
    """The channel of one login. It exists before the channel does, because the client may ask first."""

    channel: paramiko.Channel

    def __init__(self) -> None:
        self._received = 0
        self._reading = False
        self._resume_at = math.inf
        self._ended = False

    def begin(self, channel: paramiko.Channel) -> None:
        """The terminal starts."""
        with _changed:
            self.channel = channel
            _running.add(self)

    def end(self) -> None:
        """The terminal has logged out."""
        with _changed:
            self._ended = True
            _running.discard(self)
            _changed.notify_all()

    def receive(self) -> bytes:
        """The next input; empty if the channel is closed."""
        with _changed:
            self._reading = True
            _changed.notify_all()
        data = self.channel.recv(65536)
        with _changed:
            self._reading = False
            self._received += len(data)
        return data

    def pause(self, seconds: float) -> None:
        """Block the terminal for simulated seconds, or until the channel is closed."""
        with _changed:
            self._resume_at = CLOCK.device_time() + seconds
            _changed.notify_all()
            while self._paused() and not self.channel.closed:
                # A connection that is lost notifies no thread.
                _changed.wait(1)
            self._resume_at = math.inf

    def await_idle(self, sent: int) -> float | None:
        """Wait until the terminal needs input or time, after the client has sent this many bytes in all.

        :returns: the device time at which it resumes without input (infinity if it does not); None if it hangs
        """
        with _changed:
            _changed.notify_all()
            return self._resume_at if _changed.wait_for(lambda: self._idle(sent), HANG_SECONDS) else None

    def _paused(self) -> bool:
        return self._resume_at != math.inf and CLOCK.device_time() < self._resume_at

    def _idle(self, sent: int) -> bool:
        # A closed session may hold the device's configuration lock until its terminal has logged out.
        if any(line.channel.closed for line in _running):
            return False
        return self._ended or self._paused() or (self._reading and self._received >= sent)

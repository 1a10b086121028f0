# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The mail log of this node, read with journalctl: line by line, never for longer than given, and no further than the reader wants."""

from __future__ import annotations

import os
import signal
import subprocess
import tempfile
import time
import typing as t

from ansible_collections.mail.ha.plugins.module_utils._health.asking import GIVEN_UP, NoAnswer, bounded, reason

COMMAND = ['journalctl', '--quiet', '--no-pager', '--output=short-unix', '--no-hostname', '--all']
# Postfix and Dovecot log as "mail", whatever their services are called; the program that finds second copies has only its name.
OF_MAIL = ['SYSLOG_FACILITY=2', '+', 'SYSLOG_IDENTIFIER=delivered-already', '+', '_SYSTEMD_UNIT=rspamd.service']


class MailJournal:
    """Questions to the journal that share one limit of time."""

    def __init__(self, seconds: float, command: t.Sequence[str] = tuple(COMMAND)) -> None:
        self._end = time.monotonic() + seconds
        self._command = list(command)
        self.seconds = seconds
        # Whether the time was over before an answer was complete.
        self.cut = False

    def read(self, pattern: str, since: str) -> t.Iterator[str]:
        """The lines that a regular expression finds, the latest first.

        :param since: a time as journalctl takes it; in UTC, unless it names another zone
        :raises NoAnswer: journalctl could not answer
        """
        return self._lines(['--reverse', f'--since={since}', '--case-sensitive=no', f'--grep={pattern}'])

    def begins(self, since: str) -> float | None:
        """The time of the first line (s since the epoch) where the journal begins later than ``since``, else None."""
        first, asked = (next(self._lines(arguments), '') for arguments in ([], [f'--since={since}']))
        return float(first.split()[0]) if first and first == asked else None

    def _lines(self, arguments: list[str]) -> t.Iterator[str]:
        left = self._end - time.monotonic()
        if left <= 0:
            self.cut = True
            return
        argv = [*self._command, *arguments, *OF_MAIL]
        # A file for the standard error: a pipe that nobody reads yet would stop the command once it is full.
        with tempfile.TemporaryFile('w+', encoding='utf-8', errors='replace') as stderr:
            with subprocess.Popen(
                bounded(argv, left),
                env=dict(os.environ, TZ='UTC', LC_ALL='C.UTF-8', SYSTEMD_COLORS='0'),
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=stderr,
                encoding='utf-8',
                errors='replace',
            ) as process:
                try:
                    yield from process.stdout or ()
                except GeneratorExit:  # whoever has read enough does not wait for the rest
                    # timeout leads a process group. Right after its fork it would not pass a signal on.
                    os.killpg(process.pid, signal.SIGTERM)
                    raise
            stderr.seek(0)
            said = stderr.read()
        if process.returncode in GIVEN_UP:
            self.cut = True
        # It ends with 1 where it finds nothing, without a word.
        elif process.returncode > 1 or said.strip():
            raise NoAnswer(reason(self._command[:1], process.returncode, said, left))

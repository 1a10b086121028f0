"""Logging for daemons: one line per record on standard output, with the journal's priority prefix (sd-daemon(3)).

Call the functions below, or log to a child of the logger "ha_mail".
"""

import functools
import logging
import sys

NOTICE = 25
PRIORITIES = {logging.CRITICAL: 2, logging.ERROR: 3, logging.WARNING: 4, NOTICE: 5}


class _Handler(logging.Handler):
    def emit(self, record: logging.LogRecord) -> None:
        text = self.format(record)
        # A line break in a folder's name must not start a record of its own.
        line = text if text.isprintable() else ascii(text)[1:-1]
        # The journal's default priority is "info".
        prefix = f"<{PRIORITIES[record.levelno]}>" if record.levelno in PRIORITIES else ""
        sys.stdout.write(f"{prefix}{line}\n")
        sys.stdout.flush()


_logger = logging.getLogger("ha_mail")
_logger.addHandler(_Handler())
_logger.setLevel(logging.INFO)
_logger.propagate = False

error = _logger.error  # an administrator has to act
warning = _logger.warning  # the service is degraded
notice = functools.partial(_logger.log, NOTICE)  # a change of state
info = _logger.info

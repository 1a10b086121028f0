"""ansible-lint, with its syntax checks in forks: python -m tests.support.forked_lint [ARGUMENT...]

It starts ansible-playbook for each playbook and role, and the imports of those starts are half of its CPU time.
"""

from __future__ import annotations

import runpy
import subprocess
import threading
from typing import Any

from . import forked

_run_process = subprocess.run
# ansible-lint checks from several threads, and the fork server takes one request at a time.
_server_lock = threading.Lock()


def run(command: Any, *arguments: Any, **options: Any) -> subprocess.CompletedProcess[Any]:
    """Like subprocess.run."""
    if command[:2] != ["ansible-playbook", "--syntax-check"]:
        return _run_process(command, *arguments, **options)
    with _server_lock:
        return forked.run(*command, env=options["env"])


if __name__ == "__main__":
    vars(subprocess)["run"] = run
    runpy.run_module("ansiblelint", run_name="__main__")

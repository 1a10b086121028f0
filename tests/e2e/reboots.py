"""A reboot ends a container, so something outside has to start it again."""

import contextlib
import subprocess
import threading


def podman(*arguments):
    return subprocess.run(["podman", *arguments], capture_output=True, text=True, check=False).stdout


@contextlib.contextmanager
def restarting_nodes(lab):
    """Start each node of a lab that ends during the block."""
    ended = threading.Event()
    filters = ["--filter=status=exited", "--filter=status=stopped", f"--filter=label=ha-mail-lab={lab}"]

    def watch():
        while not ended.wait(2):
            for name in podman("ps", "--all", "--format={{.Names}}", *filters).split():
                podman("container", "cleanup", name)
                podman("start", name)

    thread = threading.Thread(target=watch)
    thread.start()
    try:
        yield
    finally:
        ended.set()
        thread.join()

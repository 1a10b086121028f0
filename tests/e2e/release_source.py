"""A git repository and a tarball of the working tree, so that tests of a release include uncommitted changes."""

import os
import shutil
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def git(directory, *arguments):
    return subprocess.run(
        ["git", "-c", "user.name=test", "-c", "user.email=test@ha.test", "-c", "commit.gpgsign=false", *arguments],
        cwd=directory,
        check=True,
        stdout=subprocess.PIPE,
        text=True,
    ).stdout


def source_files():
    names = git(ROOT, "ls-files", "-z", "--cached", "--others", "--exclude-standard").split("\0")
    return {name for name in names if name and os.path.lexists(ROOT / name)}


def commit_working_tree(repository):
    """Commit a copy of the working tree, with whatever the directory holds already; returns git+URL,COMMIT."""
    for name in source_files():
        (repository / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(ROOT / name, repository / name, follow_symlinks=False)
    git(repository, "init", "--quiet")
    git(repository, "add", "--force", ".")
    git(repository, "commit", "--quiet", "--message=Release")
    return f"git+{repository.as_uri()},{git(repository, 'rev-parse', 'HEAD').strip()}"


def build_tarball(repository):
    """As `make dist` does."""
    subprocess.run([repository / "tools/dist"], stdin=subprocess.DEVNULL, check=True, timeout=900)
    (tarball,) = (repository / "dist").iterdir()
    return tarball

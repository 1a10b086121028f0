"""Puts verified certificates in place, and reloads the daemons that serve them."""

import shutil
from pathlib import Path

from ha_mail import Problem, commands, files
from ha_mail.internet.acme.settings import SERVICE, Certificate, Settings


def _stage(path: Path, content: bytes, mode: int, group: int) -> Path:
    files.replace(str(path), content, durable=True, mode=mode, owner=(-1, group))
    return path


def _holds(path: Path, content: bytes) -> bool:
    return path.exists() and path.read_bytes() == content


def write(path: Path, content: bytes, mode: int = 0o600) -> None:
    """Replace a file atomically."""
    if not _holds(path, content):
        files.replace(str(path), content, durable=True, mode=mode)


def _request_reload(settings: Settings, certificate: Certificate) -> None:
    """Called before the change, so that the next run completes an interrupted one."""
    for hook in certificate.hooks:
        Path(settings.state, f"{hook}.reload").touch()


def activate(settings: Settings, certificate: Certificate, chain: bytes) -> bool:
    """Install a chain with its key. Return whether that changed anything."""
    key, path = certificate.key.read_bytes(), certificate.installed
    separate = {path.with_suffix(".key"): (key, 0o640), path: (chain, 0o644)}
    wanted = separate if certificate.name == SERVICE else {path: (chain.rstrip() + b"\n" + key, 0o600)}
    # Staged outside web/, where HAProxy loads every file; and all first, so that key and chain change together.
    staged = {
        target: _stage(Path(settings.tls, f".{target.name}"), content, mode, certificate.key.stat().st_gid)
        for target, (content, mode) in wanted.items()
        if not _holds(target, content)
    }
    if staged:
        _request_reload(settings, certificate)
    for target, source in staged.items():
        source.replace(target)
    return bool(staged)


def remove_former_domains(settings: Settings) -> list[str]:
    """Delete the certificates of domains that are no longer configured, and return those domains."""
    domains = sorted({path.name for path in Path(settings.state).glob("web/*")} - set(settings.web_domains))
    for certificate in map(settings.web_certificate, domains):
        # A file with another key is the site's own.
        both_exist = certificate.installed.exists() and certificate.key.exists()
        if both_exist and certificate.key.read_bytes() in certificate.installed.read_bytes():
            _request_reload(settings, certificate)
            certificate.installed.unlink()
        shutil.rmtree(certificate.workspace)
    return domains


def reload_daemons(settings: Settings) -> dict[str, str]:
    """Run the pending hooks. Return the error of each that failed; those stay pending."""
    errors = {}
    for marker in sorted(Path(settings.state).glob("*.reload")):
        hook = Path(settings.tls, "reload.d", marker.stem)
        try:
            # A daemon that is not installed yet reads the certificate at its start.
            if hook.exists():
                commands.output(str(hook))
            marker.unlink()
        except Problem as problem:
            errors[marker.stem] = str(problem)
    return errors

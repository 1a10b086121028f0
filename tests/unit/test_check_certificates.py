"""check-certificates, with authorities and certificates made by the real openssl."""

import subprocess
from pathlib import Path

import pytest

PROGRAM = Path(__file__).resolve().parents[2] / "roles/certificates/files/check-certificates"


def openssl(*arguments):
    subprocess.run(["openssl", *map(str, arguments)], check=True, capture_output=True)


def authority(place, name, subject):
    openssl(
        "req",
        "-x509",
        "-newkey",
        "ec",
        "-pkeyopt",
        "ec_paramgen_curve:prime256v1",
        "-nodes",
        "-days",
        9,
        "-subj",
        f"/CN={subject}",
        "-keyout",
        place / f"{name}.key",
        "-out",
        place / f"{name}.crt",
    )


def issue(place, name, by, days=9):
    openssl(
        "req",
        "-newkey",
        "ec",
        "-pkeyopt",
        "ec_paramgen_curve:prime256v1",
        "-nodes",
        "-subj",
        f"/CN={name}",
        "-keyout",
        place / f"{name}.key",
        "-out",
        place / "request",
    )
    openssl(
        "x509",
        "-req",
        "-in",
        place / "request",
        "-CA",
        place / f"{by}.crt",
        "-CAkey",
        place / f"{by}.key",
        "-days",
        days,
        "-out",
        place / f"{name}.crt",
    )


@pytest.fixture(name="node")
def fixture_node(tmp_path):
    """The directory of a node that has its own certificate."""
    authority(tmp_path, "ca", "ours")
    issue(tmp_path, "node", "ca")
    return tmp_path


def check(place):
    run = subprocess.run(["sh", PROGRAM, place], capture_output=True, text=True, check=False)
    return run.returncode, run.stderr


def test_certificates_that_are_good(node):
    assert check(node) == (0, "")
    issue(node, "service", "ca")
    assert check(node) == (0, "")
    authority(node, "public", "somebody else")
    issue(node, "service", "public")
    assert check(node) == (0, ""), "the certificate that a site provides has another authority"


@pytest.mark.parametrize("name", ["node", "service"])
def test_what_is_wrong_with_a_certificate_is_said(node, name):
    issue(node, "service", "ca")
    issue(node, name, "ca", days=0)
    assert check(node) == (1, f"{name}.crt expires within a day.\n")
    issue(node, name, "ca")
    authority(node, "other", "ours")
    (node / f"{name}.key").write_bytes((node / "other.key").read_bytes())
    assert check(node) == (1, f"{name}.crt does not belong to {name}.key.\n")
    issue(node, name, "other")
    assert check(node) == (1, f"{name}.crt is not signed by ca.crt.\n"), "an authority of the same name"


def test_an_expiring_authority_is_named(node):
    openssl("x509", "-in", node / "ca.crt", "-signkey", node / "ca.key", "-days", 0, "-out", node / "short.crt")
    (node / "short.crt").replace(node / "ca.crt")
    assert check(node) == (1, "ca.crt expires within a day; see roles/certificates/README.md.\n")

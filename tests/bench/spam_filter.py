"""Measures the spam filter with public data. Runs on a mail server of the lab; tests/bench/spam-filter starts it.

It starts a second rspamd with the node's configuration and the full public suffix list, an empty Valkey and a name
server, in namespaces without a network. The node's own filter learns nothing.
"""

import collections
import email.utils
import json
import os
import pathlib
import random
import re
import socket
import struct
import subprocess
import sys
import threading
import time

import dns.message
import dns.rcode
import dns.rdatatype
import dns.rrset

CONFIG = pathlib.Path("/etc/ha-mail/rspamd")
# The role's defaults, which the lab overrides.
DEFAULT_SCORES = {"junk_score": 7, "reject_score": 25}
# Every message comes from the same well-configured client, so only its content tells spam from good mail.
CLIENT = "192.0.2.25"
RECORDS = {
    ("mx.example.net", "A"): CLIENT,
    ("example.net", "MX"): "10 mx.example.net.",
    ("25.2.0.192.in-addr.arpa", "PTR"): "mx.example.net.",
}


def serve_dns(listener):
    while True:
        data, client = listener.recvfrom(4096)
        response = dns.message.make_response(dns.message.from_wire(data), recursion_available=True)
        name, kind = response.question[0].name, dns.rdatatype.to_text(response.question[0].rdtype)
        if value := RECORDS.get((name.to_text(omit_final_dot=True).lower(), kind)):
            response.answer.append(dns.rrset.from_text(name, 0, "IN", kind, value))
        else:
            response.set_rcode(dns.rcode.NXDOMAIN)
        listener.sendto(response.to_wire(), client)


def start_daemons():
    """They end with this process, which is the first of its PID namespace."""
    subprocess.run(
        f"""ip link set lo up; mount -t tmpfs none /run/rspamd
        install -d -o _rspamd /var/tmp/rspamd-bench; mount --bind /var/tmp/rspamd-bench /var/lib/rspamd
        mount --bind /usr/share/publicsuffix/effective_tld_names.dat {CONFIG}/suffixes""",
        shell=True,
        check=True,
    )
    listener = socket.socket(type=socket.SOCK_DGRAM)
    listener.bind(("127.0.0.1", 53))
    threading.Thread(target=serve_dns, args=[listener], daemon=True).start()
    secrets = json.loads("{" + (CONFIG / "secrets.conf").read_text() + "}")
    secrets["redis"] = {"servers": "127.0.0.1:6379", "timeout": 10}
    pathlib.Path("/run/rspamd/secrets.conf").write_text(json.dumps(secrets)[1:-1] + "\n")
    config = (CONFIG / "rspamd.conf").read_text()
    for name, score in DEFAULT_SCORES.items():
        config = re.sub(rf'"{name}": [0-9.]+', f'"{name}": {score}', config)
    pathlib.Path("/run/rspamd/rspamd.conf").write_text(config)
    subprocess.run(
        f"""mount --bind /run/rspamd/secrets.conf {CONFIG}/secrets.conf
        valkey-server --save '' --dir /run/rspamd >/dev/null &
        runuser -u _rspamd -- rspamd -f -c /run/rspamd/rspamd.conf >/var/tmp/rspamd-bench/log 2>&1 &
        /usr/local/lib/ha-mail/check-rspamd --wait=900""",
        shell=True,
        check=True,
    )


def scan(message, source="mx.invalid", login="", sender="sender@example.net", client=CLIENT):
    """The verdict, and the headers that the milter adds or its reply."""
    head, _, body = re.sub(rb"\r?\n", b"\r\n", message).partition(b"\r\n\r\n")
    headers = [line.replace(b"\0", b"").partition(b":") for line in re.split(rb"\r\n(?![ \t])", head)]
    packets = [
        b"O" + struct.pack("!III", 6, 0x1FF, 0xFF080),
        f"DC{{daemon_name}}\0{source}\0".encode() + (f"{{auth_authen}}\0{login}\0".encode() if login else b""),
        b"Cmx.example.net\0" + b"4\0\0" + client.encode() + b"\0",
        b"Hmx.example.net\0",
        f"M<{sender}>\0".encode(),
        b"R<user@example.org>\0",
        *(b"L" + name + b"\0" + value.removeprefix(b" ") + b"\0" for name, _, value in headers),
        b"N",
        *(b"B" + body[start : start + 65535] for start in range(0, len(body), 65535)),
        b"E",
    ]
    with socket.socket(socket.AF_UNIX) as milter, milter.makefile("rb") as replies:
        milter.settimeout(120)
        milter.connect("/run/rspamd/milter.sock")
        milter.sendall(b"".join(struct.pack("!I", len(packet)) + packet for packet in packets))
        added = b""
        while (reply := replies.read(int.from_bytes(replies.read(4))))[:1] in (b"O", b"c", b"i", b"h", b"m"):
            added += reply[5:] if reply[:1] in b"im" else b""
    if reply != b"a":
        return "refused" if reply.startswith(b"y5") else "deferred", reply.decode()
    return "junk" if b"X-Spam\0Yes" in added else "inbox", added.decode(errors="replace")


def usage():
    """CPU seconds and MB (PSS) of rspamd and Valkey."""
    seconds, megabytes = 0, collections.Counter()
    for process in pathlib.Path("/proc").glob("[0-9]*"):
        name = (process / "comm").read_text()[:6]
        if name in ("rspamd", "valkey"):
            seconds += sum(map(int, (process / "stat").read_text().rpartition(")")[2].split()[11:13]))
            megabytes[name] += int(re.search(r"Pss: +(\d+)", (process / "smaps_rollup").read_text())[1]) // 1024
    return seconds / os.sysconf("SC_CLK_TCK"), dict(megabytes)


def as_sent_today(path):
    message = re.sub(rb"\AFrom .*\n", b"", path.read_bytes())
    return re.sub(rb"(?im)^Date:.*", b"Date: " + email.utils.formatdate().encode(), message, count=1)


def measure_corpus(directory, seed="1"):
    """Learn a random half, and judge the other."""
    judged = {}
    for kind in ("ham", "spam"):
        files = sorted(pathlib.Path(directory).glob(f"*{kind}*/*.txt"))
        random.Random(int(seed)).shuffle(files)
        judged[kind] = files[1::2]
        learn = ["rspamc", "-h", "/run/rspamd/controller.sock", "-n", "2", "-t", "60", f"learn_{kind}", *files[::2]]
        output = subprocess.run(learn, capture_output=True, check=False).stdout
        print(f"{kind}: learnt {output.count(b'success = true')} of {len(files[::2])}", flush=True)
    for kind, files in judged.items():
        verdicts = collections.Counter(scan(as_sent_today(path))[0] for path in files)
        print(f"{kind}:", ", ".join(f"{n} {name} ({n / len(files):.2%})" for name, n in verdicts.items()), flush=True)
    small = [message for message in map(as_sent_today, judged["ham"]) if 3500 < len(message) < 4700]
    before, _ = usage()
    for message in small:
        scan(message)
    after, megabytes = usage()
    print(f"{len(small)} messages of 4 kB: {(after - before) / len(small) * 1000:.1f} ms of CPU each; MB: {megabytes}")


def measure_signatures(path):
    """Verify cases of the form {name, message, records: {name: text}, method: arc or dkim, passes: how many}."""
    cases = json.loads(pathlib.Path(path).read_bytes())
    agreed = 0
    for case in cases:
        for name, text in case["records"].items():
            RECORDS[name.lower(), "TXT"] = " ".join(f'"{part}"' for part in re.findall(r".{1,200}", text))
        verdict, headers = scan(case["message"].encode())
        results = re.search(r"(?<!-)Authentication-Results\0([^\0]+)", headers)
        passes = results[1].count(f"{case['method']}=pass") if results else 0
        agreed += passes == case["passes"]
        if passes != case["passes"]:
            print(f"{case['name']}: {passes} pass, expected {case['passes']} ({verdict})")
    print(f"{agreed} of {len(cases)} agree")


if __name__ == "__main__":
    started = time.monotonic()
    start_daemons()
    {"corpus": measure_corpus, "signatures": measure_signatures}[sys.argv[1]](*sys.argv[2:])
    print(f"{time.monotonic() - started:.0f} s")

#!/usr/bin/python3
"""The applications and the outside tools of Scenarios/online.sh."""

import contextlib
import datetime
import fcntl
import itertools
import os
import re
import socket
import ssl
import sys
import time
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from cryptography.hazmat.primitives.kdf.hkdf import HKDF

LAB = Path(os.environ["LAB"])


def write(name: str) -> None:
    """Holds a file lock, and syncs new files until it is told to stop."""
    os.mkdir(f"/mnt/archive/{name}")
    fcntl.flock(os.open(f"/mnt/archive/{name}/lock", os.O_CREAT), fcntl.LOCK_EX)
    pause = 0.0
    with open("acknowledged", "w", buffering=1, encoding="ascii") as record:
        for number in itertools.takewhile(lambda _: not (LAB / "stop").exists(), itertools.count()):
            start, was_thawed = time.monotonic(), (LAB / "thaw").exists()
            with open(f"/mnt/archive/{name}/{number}", "wb", buffering=0) as file:
                file.write(f"{name}/{number}".encode() * 1000)
                os.fsync(file.fileno())
            print(f"{name}/{number}", file=record)
            if was_thawed or not (LAB / "freeze").exists():
                pause = max(pause, time.monotonic() - start)
            time.sleep(0.2)
    assert pause <= float(os.environ.get("SCOUTFS_MAX_PAUSE_S", 30)), f"A write took {pause:.1f} s."
    print(f"No call has failed on {name}. The longest write outside the freeze took {pause:.2f} s.")


def verify(top: str, record: str) -> None:
    names = Path(record).read_text(encoding="ascii").split()
    assert names and all(Path(top, name).read_bytes() == name.encode() * 1000 for name in names)
    print(f"{top} has all {len(names)} acknowledged files.")


def reissue(token: str, path: str, seconds: str) -> None:
    """Signs a node's certificate again with another lifetime, and saves it as DER."""
    secret = os.getxattr("/mnt/archive", "trusted.scoutfs.cluster_join")
    cipher = AESGCM(HKDF(hashes.SHA256(), 32, secret[:9], b"").derive(bytes.fromhex(token)))
    plain = cipher.decrypt(secret[9:21], secret[37:] + secret[21:37], secret[:9])
    key = serialization.load_pem_private_key(re.findall(rb"(?s)-----BEGIN PRIV.*KEY-----", plain)[0], None)
    old = x509.load_pem_x509_certificate(Path(path).read_bytes())
    end = datetime.datetime.utcnow() + datetime.timedelta(seconds=int(seconds))
    builder = x509.CertificateBuilder(
        old.issuer, old.subject, old.public_key(), 1, old.not_valid_before, end, list(old.extensions))
    Path(path).write_bytes(builder.sign(key, hashes.SHA256()).public_bytes(serialization.Encoding.DER))


def connect(address: str) -> None:
    """Presents this host's certificate to a node of the lab, which must send nothing."""
    folder = next(Path("/etc/scoutfs/certs").iterdir())
    context = ssl.create_default_context(cafile=folder / "authority.crt")
    context.load_cert_chain(folder / "node.crt", folder / "node.key")
    context.set_alpn_protocols(["h2"])
    with contextlib.suppress(ssl.SSLError, ConnectionError):
        with context.wrap_socket(socket.create_connection((address, 5000), 30), server_hostname=address) as peer:
            peer.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")
            assert not peer.recv(1)


globals()[sys.argv[1]](*sys.argv[2:])

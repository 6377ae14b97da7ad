"""Runs programs on the host, and reports progress and failures."""
import os
import subprocess
import time
from multiprocessing.pool import ThreadPool
from pathlib import Path

SOURCES = Path(__file__).resolve().parent.parent
REPOSITORY = SOURCES.parents[2]

_PACKAGES = ['qemu-system-x86', 'qemu-utils', 'debootstrap', 'iproute2', 'kmod', 'cpio', 'xz-utils', 'e2fsprogs',
             'gcc', 'libc6-dev', 'qemu-block-extra', 'tgt']


class Failure(Exception):
    """A scenario failed, or the lab cannot continue."""


def say(text):
    print(time.strftime('%T'), text, flush=True)


def require(condition, message):
    if not condition:
        raise Failure(message)


def run(*command, **options):
    """Returns the standard output of a program that must succeed."""
    words = [str(word) for word in command]
    result = subprocess.run(words, capture_output=True, text=True, check=False, **options)
    require(result.returncode == 0, f'`{" ".join(words)}` exited with status {result.returncode}:\n'
                                    f'{result.stdout[-2000:]}{result.stderr[-2000:]}')
    return result.stdout


def in_parallel(action, items):
    with ThreadPool(len(items)) as pool:
        return pool.map(action, items)


def install_tools():
    installed = run('dpkg-query', '--show', '--showformat=${Package}:${db:Status-Status}\n').split()
    missing = [package for package in _PACKAGES if f'{package}:installed' not in installed]
    if missing:
        say(f'installing {" ".join(missing)}')
        apt = ['apt-get', '-o', 'DPkg::Lock::Timeout=600']
        run(*apt, 'update')
        run(*apt, 'install', '--yes', '--no-install-recommends', *missing,
            env={**os.environ, 'DEBIAN_FRONTEND': 'noninteractive'})

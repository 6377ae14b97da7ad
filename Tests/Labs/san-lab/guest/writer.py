"""The workload: creates and syncs files in a directory that all nodes share, so that they contend for its lock.

Each result goes to the second serial port, which QEMU appends to a file on the host. That record survives a power loss.
"""
import hashlib
import os
import sys
import time
import zlib


def contents(name):
    """Returns the data of a file: 1 byte to 64 KiB, determined by its name."""
    return hashlib.shake_128(name.encode()).digest(1 + zlib.crc32(name.encode()) % 65536)


def _write(directory, name):
    with open(f'{directory}/{name}', 'xb') as file:
        file.write(contents(name))
        file.flush()
        os.fsync(file)
    descriptor = os.open(directory, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def _main(directory):
    with open('/dev/ttyS1', 'w', buffering=1, encoding='ascii') as journal:
        print(file=journal)  # A power loss may have cut the last line short.
        while True:
            name = os.urandom(8).hex()
            try:
                _write(directory, name)
                print('ok', name, file=journal)
            except OSError as error:
                print('error', error.strerror, file=journal)
            time.sleep(1)


if __name__ == '__main__':
    _main(sys.argv[1])

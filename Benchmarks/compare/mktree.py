"""Writes a reproducible tar archive that resembles a source tree: small files in three levels of directories.

Usage: mktree.py ARCHIVE FILES
"""
import io
import random
import sys
import tarfile

MTIME = 1700000000
MAX_SIZE = 16384


def directories():
    yield "tree"
    for top in range(20):
        yield f"tree/d{top:02}"
        for middle in range(12):
            yield f"tree/d{top:02}/s{middle:02}"
            if middle % 2 == 0:
                yield from (f"tree/d{top:02}/s{middle:02}/t{leaf}" for leaf in range(3))


def main(path, count):
    generator = random.Random(42)
    data = generator.randbytes(1 << 20)
    parents = list(directories())
    files = {parent: [] for parent in parents}
    for number in range(count):
        files[parents[generator.randrange(1, len(parents))]].append(number)
    # Each directory is followed by its files, as tar writes them. Any part of the archive then resembles the whole.
    with tarfile.open(path, "w", format=tarfile.USTAR_FORMAT) as archive:
        for parent in parents:
            entry = tarfile.TarInfo(parent)
            entry.type, entry.mode, entry.mtime = tarfile.DIRTYPE, 0o755, MTIME
            archive.addfile(entry)
            for number in files[parent]:
                # 2% of the files are empty; the mean size is about 5 KB.
                size = 0 if generator.random() < 0.02 else int(MAX_SIZE * generator.random() ** 2.2)
                offset = generator.randrange(len(data) - MAX_SIZE)
                entry = tarfile.TarInfo(f"{parent}/file_{number:05}.c")
                entry.size, entry.mode, entry.mtime = size, 0o644, MTIME + number
                archive.addfile(entry, io.BytesIO(data[offset:offset + size]))


if __name__ == "__main__":
    main(sys.argv[1], int(sys.argv[2]))

#!/usr/bin/env python3
"""Ages an empty filesystem between 80 and 90 % full, and measures its space and 8 interleaved streams. Needs root.

Equal arguments give every filesystem the same calls. Without --scoutfs, a release punches a hole for a recall to fill.
"""
import argparse, ctypes, fcntl, os, random, struct, subprocess, time

MIB = 1 << 20
STAT_MORE, RELEASE, STAGE = 0x8038E805, 0x4018E803, 0x4020E804
PUNCH_HOLE_KEEP_SIZE = 3

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("mounts", nargs="+", help="mount points of one volume; the streams use the first")
parser.add_argument("--mib", type=int, required=True, help="capacity that the percentages refer to")
parser.add_argument("--turns", type=float, default=10, help="bytes to write, in capacities")
parser.add_argument("--scoutfs", help="the program, if the filesystem is ScoutFs")
parser.add_argument("--measure", default=":", help="shell command before the streams, to add disk latency")
parser.add_argument("--remount", default=":", help="shell command that empties the caches before they are read")
parser.add_argument("--churn", default=":", help="shell command before the churn")
options = parser.parse_args()
capacity, choices = options.mib * MIB, random.Random(1)
data = ctypes.create_string_buffer(b"x" * MIB, MIB)
view = memoryview(data)


def sync():
    for mount in options.mounts:
        fd = os.open(mount, os.O_RDONLY)
        os.fsync(fd)
        os.close(fd)


def used():
    time.sleep(3)
    sync()
    counts = os.statvfs(options.mounts[0])
    return (counts.f_blocks - counts.f_bfree) * counts.f_frsize


def version(fd):
    return struct.unpack_from("<3Q", fcntl.ioctl(fd, STAT_MORE, bytes(56)))[2]


def release(path, size):
    with open(path, "r+b") as file:
        length = -(-size // 4096) * 4096
        if options.scoutfs:
            fcntl.ioctl(file, RELEASE, struct.pack("<3Q", 0, length, version(file)))
        else:
            os.fsync(file)
            offsets = ctypes.c_long(0), ctypes.c_long(length)
            assert ctypes.CDLL(None).fallocate(file.fileno(), PUNCH_HOLE_KEEP_SIZE, *offsets) == 0


def write(files, step, recalls=False):
    """Writes some files by turns."""
    opened = [(os.open(path, os.O_RDWR | os.O_CREAT), size) for path, size in files]
    for at in range(0, max(size for _, size in files), step):
        for fd, length in [(fd, min(step, size - at)) for fd, size in opened if at < size]:
            if recalls and options.scoutfs:
                fcntl.ioctl(fd, STAGE, struct.pack("<3QiI", version(fd), ctypes.addressof(data), at, length, 0))
            else:
                assert os.pwrite(fd, view[:length], at) == length
    for fd, _ in opened:
        os.close(fd)


def count_extents(path):
    if options.scoutfs:
        return subprocess.check_output([options.scoutfs, "get-fiemap", "--json", path]).count(b"\n")
    return int(subprocess.check_output(["filefrag", path]).split()[-3])


def streams(state):
    paths, mib = [f"{options.mounts[0]}/stream{i}" for i in range(8)], options.mib // 64
    subprocess.run(options.measure, shell=True, check=True)
    start = time.monotonic()
    write([(path, mib * MIB) for path in paths], MIB)
    subprocess.run(["sync", *paths], check=True)
    writing = time.monotonic() - start
    subprocess.run(options.remount, shell=True, check=True)
    start = time.monotonic()
    subprocess.run(["cat", *paths], stdout=subprocess.DEVNULL, check=True)
    reading = time.monotonic() - start
    print(f"{state}: streams have extents of {8 * mib / sum(map(count_extents, paths)):.1f} MiB, "
          f"write {8 * mib / writing:.0f} MiB/s, read {8 * mib / reading:.0f} MiB/s", flush=True)
    for path in paths:
        os.unlink(path)


def churn():
    """Returns the bytes that are online at the end, when the volume is 80 % full."""
    online, offline, held, written, number = [], [], 0, 0, 0
    while written < options.turns * capacity:
        while held < 0.9 * capacity - 32 * MIB:
            if offline and choices.random() < 0.4:
                files = [offline.pop(choices.randrange(len(offline)))]
                write(files, MIB, recalls=True)
            else:
                number += 1
                folder = f"{options.mounts[number % len(options.mounts)]}/{number % 6}"
                os.makedirs(folder, exist_ok=True)
                sizes = [int(2 ** choices.uniform(12, 24)) for _ in range(choices.randint(1, 2))]
                files = [(f"{folder}/{number}.{i}", size) for i, size in enumerate(sizes)]
                write(files, choices.choice([128 << 10, MIB]))
            online += files
            held += sum(size for _, size in files)
            written += sum(size for _, size in files)
        while held > 0.8 * capacity:
            path, size = online.pop(choices.randrange(len(online)))
            held -= size
            if choices.random() < 0.5:
                os.unlink(path)
            else:
                release(path, size)
                offline.append((path, size))
        sync()
    return held


empty = used()
streams("empty")
subprocess.run(options.churn, shell=True, check=True)
size = churn()
print(f"aged: {size / MIB:.0f} MiB of online files take {(used() - empty) / MIB:.0f} MiB", flush=True)
streams("aged")

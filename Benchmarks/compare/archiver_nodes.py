"""Compares one archiver with several, each behind its own slow link to S3. "archiver --nodes N" runs it."""

import asyncio
import json
import os
import sys
import time

ONE_WAY_SECONDS = 0.015
BYTES_PER_SECOND = 8 << 20
SCOUTFS, ARCHIVER = sys.argv[1:3]
S3_PORT, NODES, FILES = map(int, sys.argv[3:6])


class Direction:
    """One direction of a node's link, which its connections share."""

    def __init__(self) -> None:
        self.free_at = 0.0
        self.bytes = 0

    async def carry(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        loop = asyncio.get_running_loop()
        try:
            while data := await reader.read(1 << 16):
                self.bytes += len(data)
                self.free_at = max(self.free_at, loop.time()) + len(data) / BYTES_PER_SECOND
                loop.call_at(self.free_at + ONE_WAY_SECONDS, writer.write, data)
                await asyncio.sleep(self.free_at - loop.time() - ONE_WAY_SECONDS)
        except ConnectionError:
            pass
        loop.call_at(self.free_at + 2 * ONE_WAY_SECONDS, writer.close)


async def configure(count: int, node: int) -> Direction:
    """Starts the link of a node and writes its configuration. Returns the direction from the store."""
    up, down = Direction(), Direction()

    async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        far_reader, far_writer = await asyncio.open_connection("127.0.0.1", S3_PORT)
        await asyncio.gather(up.carry(reader, far_writer), down.carry(far_reader, writer))

    port = (await asyncio.start_server(serve, "127.0.0.1", 0)).sockets[0].getsockname()[1]
    s3 = {"bucket": "rates", "prefix": f"nodes{count}", "endpoint": f"http://127.0.0.1:{port}"}
    volume = os.path.abspath(f"v{count}/{node}")
    with open(f"{node}.json", "w", encoding="utf-8") as file:
        # The first scrub would use the links during the measurement.
        settings = {"archive": {"quietSeconds": 0}, "scrub": {"everyHours": 0}}
        json.dump({"volume": volume, "store": {"s3": s3}, **settings}, file)
    return down


async def start(node: int, *arguments: str) -> asyncio.subprocess.Process:
    return await asyncio.create_subprocess_exec(ARCHIVER, *arguments, "--config", f"{node}.json", stdout=sys.stderr)


async def run(node: int, *arguments: str) -> None:
    if await (await start(node, *arguments)).wait():
        raise RuntimeError(f"{arguments[0]} failed on node {node}.")


async def stop(processes: list[asyncio.subprocess.Process]) -> None:
    while processes:
        process = processes.pop()
        if process.returncode is None:
            process.terminate()
        await process.wait()


def write_files(top: str, count: int) -> None:
    for i in range(FILES):
        os.makedirs(f"{top}/{i % count + 1}", exist_ok=True)
        with open(f"{top}/{i % count + 1}/{i}", "wb") as file:
            file.write(os.urandom(1 << 20))


async def count_tagged(path: str) -> int:
    search = await asyncio.create_subprocess_exec(
        SCOUTFS, "search-xattrs", "-p", path, "scoutfs.hide.srch.archiver", stdout=asyncio.subprocess.PIPE)
    return len(set((await search.communicate())[0].splitlines()))


async def measure(count: int, movers: list[asyncio.subprocess.Process]) -> dict[str, float]:
    nodes, top, seconds = range(1, count + 1), f"v{count}/1/in", {}
    links = [await configure(count, node) for node in nodes]

    async def wait_for_download(mib: int) -> None:
        goal = sum(link.bytes for link in links) + (mib << 20)
        while sum(link.bytes for link in links) < goal:
            await asyncio.sleep(0.05)

    await run(1, "init")
    movers += [await start(node, "run") for node in nodes]
    await asyncio.sleep(30)

    # Each copy is read back. The release fails if a file has none.
    begin = time.monotonic()
    await asyncio.gather(wait_for_download(FILES), asyncio.to_thread(write_files, top, count))
    while await count_tagged(top) < FILES:
        await asyncio.sleep(0.5)
    seconds["archive"] = time.monotonic() - begin
    await asyncio.sleep(15)
    await stop(movers)

    async def join(node: int) -> None:
        await wait_for_download(2)
        await run(node, "verify", "--resume")

    begin = time.monotonic()
    await asyncio.gather(run(1, "verify"), *map(join, nodes[1:]))
    seconds["verify"] = time.monotonic() - begin

    await asyncio.gather(*(run(node, "release", f"v{count}/{node}/in/{node}") for node in nodes))
    begin = time.monotonic()
    await asyncio.gather(*(run(node, "recall", f"v{count}/{node}/in/{node}") for node in nodes))
    seconds["recall"] = time.monotonic() - begin
    return seconds


async def measure_on_new_cluster(count: int) -> dict[str, float]:
    movers: list[asyncio.subprocess.Process] = []
    cluster = await asyncio.create_subprocess_exec(
        SCOUTFS, "up", f"v{count}", "--nodes", str(NODES), "--size", f"{4 * FILES + 32768}M", stdout=sys.stderr)
    try:
        while not all(os.path.ismount(f"v{count}/{node + 1}") for node in range(NODES)):
            if cluster.returncode is not None:
                raise RuntimeError("The cluster did not start.")
            await asyncio.sleep(0.5)
        seconds = await asyncio.wait_for(measure(count, movers), 300 + FILES)
        print(f"{count} archivers: {seconds}", file=sys.stderr)
        return seconds
    finally:
        await stop([cluster, *movers])


async def main() -> None:
    several, one = await measure_on_new_cluster(NODES), await measure_on_new_cluster(1)
    print(f"| Work | 1 archiver, s | {NODES} archivers, s | Ratio |\n|---|---|---|---|")
    for work, seconds in one.items():
        print(f"| {work} | {seconds:.1f} | {several[work]:.1f} | {seconds / several[work]:.2f} |")


asyncio.run(main())

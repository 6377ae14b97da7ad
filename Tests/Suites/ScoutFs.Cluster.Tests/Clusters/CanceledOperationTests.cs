using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Testing;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Clusters;

/// <summary>An operation that is canceled changes nothing, and leaves nothing that outlives its cluster lock.</summary>
internal sealed class CanceledOperationTests
{
    // The size that SimMember.WriteAsync gives a file, which ends in the middle of a block.
    private const int FileBytes = 10_000;

    private static readonly CancellationToken None = CancellationToken.None;

    private static readonly Dictionary<string, Operation> Operations = new()
    {
        ["append"] = static async (fs, ino, _, token) =>
            (await fs.WriteAsync(ino, 0, new byte[10], isAppend: true, false, token)).Error,
        ["overwrite"] = static async (fs, ino, _, token) =>
            (await fs.WriteAsync(ino, 4090, new byte[10], isAppend: false, false, token)).Error,
        ["write past the end"] = static async (fs, ino, _, token) =>
            (await fs.WriteAsync(ino, 20_000, new byte[10], isAppend: false, false, token)).Error,
        ["shrink"] = static async (fs, ino, _, token) => (await fs.TruncateAsync(ino, 5000, token)).Error,
        ["extend"] = static async (fs, ino, _, token) => (await fs.TruncateAsync(ino, 20_000, token)).Error,
        ["fallocate"] = static (fs, ino, _, token) => fs.FallocateAsync(ino, 0, 20_000, keepsSize: false, token),
        ["punch"] = static (fs, ino, _, token) => fs.PunchAsync(ino, 100, 5000, token),
        ["zero"] = static (fs, ino, _, token) => fs.ZeroAsync(ino, 100, 5000, keepsSize: true, token),
        ["move from"] = static (fs, ino, other, token) =>
            fs.MoveBlocksAsync(new BlockMove(ino, 0, FileBytes, other, 12_288, false, 0), token),
        ["move to"] = static (fs, ino, other, token) =>
            fs.MoveBlocksAsync(new BlockMove(other, 0, 4096, ino, 12_288, false, 0), token),
    };

    private delegate ValueTask<FsError> Operation(FileSystem fs, ulong ino, ulong otherIno, CancellationToken token);

    private static IEnumerable<string> OperationNames => Operations.Keys;

    [Test]
    public void Operation_CanceledAtAnyStep_DoesNotHideAnotherNodesWrite(
        [ValueSource(nameof(OperationNames))] string name, [Values] bool isFrozen) =>
        Run(async (cluster, first, second) =>
        {
            int canceled = 0;
            for (int steps = 1; ; steps += 1 + (steps / 2))
            {
                ulong ino = await CreateFilledAsync(first, $"file{steps}");
                ulong other = await CreateFilledAsync(first, $"other{steps}");
                Assert.That(await first.Node.Mount.Transaction.CommitAsync(None), Is.EqualTo(FsError.None));
                if (isFrozen)
                    Assert.That((await first.ChangeAsync(AdminKind.Freeze, 1)).IsDone);

                // The operation loads its blocks while this commit runs, and then waits for it.
                var sync = first.Node.Fs.SyncAsync(None).AsTask();
                using var source = new CancellationTokenSource();
                var call = Operations[name](first.Node.Fs, ino, other, source.Token).AsTask();
                cluster.AfterSteps(steps, () => CancelUnlessEnded(source, call));
                var error = await call;
                Assert.That(await sync, Is.EqualTo(FsError.None));
                Assert.That(error, Is.EqualTo(FsError.None).Or.EqualTo(FsError.Cancelled));
                if (!source.IsCancellationRequested)
                    break;
                if (error == FsError.None)
                    continue;
                canceled++;
                await Task.Delay(TimeSpan.FromSeconds(isFrozen ? 1.1 : 0.01), cluster.Time);
                Assert.That(await ReadAsync(second, ino), Sequence.EqualTo(Filled(1)), $"after {steps} steps");
                Assert.That(await second.WriteAsync(ino, 2), Is.EqualTo(FsError.None));
                Assert.That(await ReadAsync(first, ino), Sequence.EqualTo(Filled(2)), $"after {steps} steps");
            }

            Assert.That(canceled, Is.GreaterThan(2));
        });

    [Test]
    public void Load_WhoseBlockMovesUnderAnotherLock_IsNotBuffered() => Run(static async (cluster, first, second) =>
    {
        // So long that an overwrite stays in place.
        byte[] bytes = new byte[8 * 4096];
        ulong target = await second.CreateAsync("target");
        ulong source = await first.CreateAsync("source");
        Assert.That((await first.Node.Fs.WriteAsync(source, 0, bytes, false, false, None)).Written, Is.Positive);
        Assert.That(await first.Node.Fs.SyncAsync(None), Is.EqualTo(FsError.None));

        // Only the load of the first block is slow.
        cluster.Stall(first, TimeSpan.FromMilliseconds(500));
        var write = first.Node.Fs.WriteAsync(source, 1, new byte[1], false, false, None).AsTask();
        cluster.Stall(first, TimeSpan.Zero);
        var moved = await first.Node.Fs.MoveBlocksAsync(
            new BlockMove(source, 0, (ulong)bytes.Length, target, 0, false, 0), None);
        Assert.That(moved.Or(await first.Node.Fs.SyncAsync(None)), Is.EqualTo(FsError.None));
        Assert.That(write.IsCompleted, Is.False);
        Assert.That((await write).Error, Is.EqualTo(FsError.None));
        Array.Fill(bytes, (byte)2);
        Assert.That((await second.Node.Fs.WriteAsync(target, 0, bytes, false, false, None)).Written, Is.Positive);

        Assert.That(await ReadAsync(first, target), Is.EqualTo(bytes));
    });

    private static void CancelUnlessEnded(CancellationTokenSource source, Task call)
    {
        if (!call.IsCompleted)
            source.Cancel();
    }

    private static byte[] Filled(byte value) => [.. Enumerable.Repeat(value, FileBytes)];

    private static async Task<ulong> CreateFilledAsync(SimMember member, string name)
    {
        ulong ino = await member.CreateAsync(name);
        Assert.That(await member.WriteAsync(ino, 1), Is.EqualTo(FsError.None));
        Assert.That(await member.Node.Fs.SyncAsync(None), Is.EqualTo(FsError.None));
        return ino;
    }

    private static async Task<byte[]> ReadAsync(SimMember member, ulong ino)
    {
        byte[] bytes = new byte[4 * FileBytes];
        var (error, read) = await member.Node.Fs.ReadAsync(ino, 0, bytes, None);
        Assert.That(error, Is.EqualTo(FsError.None));
        return bytes[..read];
    }

    private static void Run(Func<SimCluster, SimMember, SimMember, Task> test)
    {
        var cluster = new SimCluster(1, slots: 1);
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            var leader = await cluster.MountAsync(0);
            await test(cluster, await cluster.MountAsync(null), leader);
            await cluster.UnmountAsync();
        });
    }
}

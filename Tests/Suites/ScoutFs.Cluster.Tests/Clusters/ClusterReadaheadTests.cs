using System;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Clusters;

/// <summary>Readahead on one node while another changes the files.</summary>
internal sealed class ClusterReadaheadTests
{
    private const int Chunk = FileCache.PieceBytes;

    // Within what StallReadaheadAsync leaves in flight.
    private const ulong Stalled = 10 * Chunk;

    [Test]
    public void RemoteWrite_ToDataThatWasReadAhead_IsSeenAndNotDelayed([Values(5UL * Chunk, Stalled)] ulong offset) =>
        Run(async (cluster, writer, reader) =>
        {
            ulong ino = await StallReadaheadAsync(cluster, writer, reader, TimeSpan.FromMilliseconds(900));
            long start = cluster.Time.GetTimestamp();
            await FillAsync(writer, ino, offset, Chunk, 2);
            Assert.That(cluster.Time.GetElapsedTime(start).TotalMilliseconds, Is.LessThan(300));
            Assert.That(await ReadAsync(reader, ino, offset), Is.EqualTo((FsError.None, 2)));
        });

    [Test]
    public void Readahead_ThatOutlastsTheLease_ReturnsNoData() => Run(async (cluster, writer, reader) =>
    {
        ulong ino = await StallReadaheadAsync(cluster, writer, reader, TimeSpan.FromSeconds(3));
        var reading = ReadAsync(reader, ino, Stalled);
        cluster.Network.CutOff(reader.Network);
        await Task.Delay(TimeSpan.FromSeconds(3.5), cluster.Time);
        Assert.That((reader.Node.Fs.IsSuspended, reading.IsCompleted), Is.EqualTo((true, false)));
        cluster.Network.Heal();
        Assert.That(await reading, Is.EqualTo((FsError.None, 1)));
    });

    [Test]
    public void CachedRead_RepeatedAfterTheLeaseHasExpired_Waits() => Run(async (cluster, writer, reader) =>
    {
        ulong ino = await StallReadaheadAsync(cluster, writer, reader, TimeSpan.Zero);
        cluster.Network.CutOff(reader.Network);
        for (; !reader.Node.Fs.IsSuspended; await Task.Delay(TimeSpan.FromMilliseconds(100), cluster.Time))
            Assert.That(await ReadAsync(reader, ino, 0), Is.EqualTo((FsError.None, 1)));
        var reading = ReadAsync(reader, ino, 0);
        Assert.That(reading.IsCompleted, Is.False);
        cluster.Network.Heal();
        Assert.That(await reading, Is.EqualTo((FsError.None, 1)));
    });

    [Test]
    public void NextFiles_UnderAnotherNodesLock_AreLeftAlone() => Run(async (cluster, writer, reader) =>
    {
        ulong[] inos = new ulong[8];
        for (int i = 0; i < inos.Length; i++)
            await FillAsync(reader, inos[i] = await reader.CreateAsync($"f{i}"), 0, Chunk, 1);
        ulong foreign = await writer.CreateAsync("foreign");
        await FillAsync(writer, foreign, 0, Chunk, 2);
        Assert.That(await reader.LookUpAsync("f0"), Is.EqualTo(inos[0]));
        foreach (ulong ino in inos[..4])
            Assert.That(await ReadAsync(reader, ino, 0), Is.EqualTo((FsError.None, 1)));
        await Task.Delay(TimeSpan.FromSeconds(1), cluster.Time);

        Assert.That(reader.Node.Mount.Memory.Files, Is.EqualTo(inos.Length * Chunk));
        var held = writer.Node.Mount.Locks.All.Single(one => one.Range == LockRange.InodeGroup(foreign));
        Assert.That(held.Mode, Is.EqualTo(LockMode.Write));
    });

    [Test]
    public void NextFiles_OfAWindowsReader_AreGrantedAndRefuseNoWriter() => Run(async (cluster, writer, reader) =>
    {
        var (ours, theirs) = (reader.Node.Fs.Shares!, writer.Node.Fs.Shares!);
        ulong[] inos = new ulong[8];
        for (int i = 0; i < inos.Length; i++)
            await FillAsync(writer, inos[i] = await writer.CreateAsync($"f{i}"), 0, Chunk, 1);
        Assert.That(await theirs.AcquireAsync(new(new(inos[5]), ShareBits.Writes), default), Is.EqualTo(FsError.None));
        Assert.That(await reader.LookUpAsync("f0"), Is.EqualTo(inos[0]));
        foreach (ulong ino in inos[..4])
        {
            Assert.That(await ours.AcquireAsync(Reading(ino), default), Is.EqualTo(FsError.None));
            Assert.That(await ReadAsync(reader, ino, 0), Is.EqualTo((FsError.None, 1)));
        }

        await Task.Delay(TimeSpan.FromSeconds(1), cluster.Time);
        Assert.That(await theirs.AcquireAsync(new(new(inos[6]), ShareBits.Writes), default), Is.EqualTo(FsError.None));
        Assert.That(inos[4..].Select(ino => ours.TryAcquire(Reading(ino))), Is.EqualTo([true, false, false, true]));
        Assert.That(ours.TryAcquire(new(new(inos[4], ShareKey.PendingDeletion), ShareBits.Reads)));

        static ShareClaim Reading(ulong ino) => new(new(ino), ShareBits.Reads | ShareBits.DeniesWriting);
    });

    private static void Run(Func<SimCluster, SimMember, SimMember, Task> test)
    {
        var mount = new MountOptions { FileCacheBytes = 8 << 20, ReadaheadLatency = TimeSpan.Zero };
        var cluster = new SimCluster(1, slots: 1) { Options = new ClusterNodeOptions { Mount = mount } };
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            await test(cluster, await cluster.MountAsync(0), await cluster.MountAsync(null));
            await cluster.UnmountAsync();
        });
    }

    // Reads four chunks. The next six are then cached, and the two after those are in flight.
    private static async Task<ulong> StallReadaheadAsync(
        SimCluster cluster, SimMember writer, SimMember reader, TimeSpan length)
    {
        ulong ino = await writer.CreateAsync("f");
        await FillAsync(writer, ino, 0, 16 * Chunk, 1);
        for (ulong nr = 0; nr < 4; nr++)
        {
            if (nr == 2)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(100), cluster.Time);
                reader.Data.StalledUntilTicks = cluster.Time.GetTimestamp() + length.Ticks;
            }

            Assert.That(await ReadAsync(reader, ino, nr * Chunk), Is.EqualTo((FsError.None, 1)));
        }

        Assert.That(reader.Node.Mount.Memory.Files, Is.EqualTo(12 * Chunk));
        return ino;
    }

    private static async Task FillAsync(SimMember member, ulong ino, ulong offset, int length, byte value)
    {
        byte[] bytes = new byte[length];
        Array.Fill(bytes, value);
        var (error, _) = await member.Node.Fs.WriteAsync(ino, offset, bytes, false, false, default);
        Assert.That(error.Or(await member.Node.Fs.SyncAsync(default)), Is.EqualTo(FsError.None));
    }

    private static async Task<(FsError Error, int FirstByte)> ReadAsync(SimMember member, ulong ino, ulong offset)
    {
        byte[] bytes = new byte[Chunk];
        var (error, _) = await member.Node.Fs.ReadAsync(ino, offset, bytes, default);
        return (error, bytes[0]);
    }
}

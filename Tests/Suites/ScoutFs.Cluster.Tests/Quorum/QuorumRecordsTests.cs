using System;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Testing;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Quorum;

public sealed class QuorumRecordsTests
{
    private const ulong Rid = 0x1f;

    [Test]
    public async Task Write_FlushOfAnotherFailsBeside_IsNotRecorded()
    {
        var (meta, data) = await TestNode.FormatAsync();
        var disk = new ForgetfulDevice(meta);
        var shared = new SharedDevice(disk);
        var super = await OfflineVolume.ReadSupersAsync(
            meta, data, AlignedBuffer.Create(4096), CancellationToken.None);
        using var records = new QuorumRecords(shared.Open(), super);
        disk.FailBesideNextFlush(() => shared.Open().FlushAsync(CancellationToken.None).AsTask());

        Assert.That(await BeginAsync(), Is.EqualTo(FsError.Io));
        Assert.That(await BeginAsync(), Is.EqualTo(FsError.None));

        var (error, block) = await records.ReadAsync(0, CancellationToken.None);
        Assert.That(error, Is.EqualTo(FsError.None));
        Assert.That(block.WriteNr.Value, Is.EqualTo(1), "the first is lost");

        ValueTask<FsError> BeginAsync() => records.WriteAsync(0, Rid, QuorumEventKind.Begin, 0, TimeSpan.Zero);
    }
}

using System;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Tests.Quorum;
using ScoutFs.Testing;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Mkfs;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Nodes;

/// <summary>One node that plays all parts, over frames and with records on disk.</summary>
internal sealed class StandaloneNodeTests
{
    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly StandaloneNodeOptions Quick = new()
    {
        Settle = TimeSpan.Zero,
        Mount = new() { CommitInterval = TimeSpan.FromHours(1) },
    };

    [Test]
    public async Task Node_AfterCleanUnmount_LeavesNothingBehind()
    {
        var (meta, data) = await TestNode.FormatAsync();
        var node = await StartAsync(meta, data, Quick, 1);
        await CreateAsync(node, "kept");
        Assert.That(await node.UnmountAsync(), Is.EqualTo(FsError.None));
        await node.DisposeAsync();
        var (inspected, use) = await StandaloneOwnership.InspectAsync(meta, None);
        Assert.That((inspected, use!.IsInUse), Is.EqualTo((FsError.None, false)));
        await MountedFixture.CheckAsync(meta, data);

        node = await StartAsync(meta, data, Quick, 2);
        var (error, _, _) = await node.Fs.LookupAsync(1, Encoding.UTF8.GetBytes("kept"), None);
        Assert.That(error, Is.EqualTo(FsError.None));
        Assert.That(await node.UnmountAsync(), Is.EqualTo(FsError.None));
        await node.DisposeAsync();
    }

    // Whatever the leader has noted by then.
    [Test]
    public async Task Start_CancelledAtAnyWrite_GivesTheVolumeBack()
    {
        bool isStarted = false;
        for (int at = 3; !isStarted; at++)
        {
            var (meta, data) = await TestNode.FormatAsync();
            using var stop = new CancellationTokenSource();
            int last = at;
            var device = new HookedDevice(meta)
            {
                BeforeWrite = async write =>
                {
                    if (write == last)
                        await stop.CancelAsync();
                    return FsError.None;
                },
            };
            var (_, node, _) = await StandaloneNode.StartAsync(
                device, data, Quick, TimeProvider.System, new Prng(7), stop.Token);
            isStarted = node is not null;
            if (isStarted)
            {
                Assert.That(await node!.UnmountAsync(), Is.EqualTo(FsError.None));
                await node.DisposeAsync();
            }

            var (_, use) = await StandaloneOwnership.InspectAsync(meta, None);
            Assert.That(use!.IsInUse, Is.False, $"at write {at}");
        }
    }

    [Test]
    public async Task Mount_OfAVolumeThatGrows_MayReferToItsNewBlocks()
    {
        const ulong blocks = 200_000;
        var meta = new MemoryBlockDevice("meta", (long)(blocks + 1000) * FormatConstants.LargeBlockBytes);
        var data = new MemoryBlockDevice("data", 3_000_000L * FormatConstants.SmallBlockBytes);
        var request = new FormatRequest
        {
            Slots = [new QuorumSlot(0, 0x7f000001, 4000)],
            AllowSmall = true,
            MetaLimitBytes = blocks * FormatConstants.LargeBlockBytes,
        };
        var plan = FormatPlan.Create(
            request, (ulong)meta.SizeBytes, (ulong)data.SizeBytes, new Prng(1), DateTimeOffset.UnixEpoch);
        await Formatter.FormatAsync(meta, data, plan, None);
        var node = await StartAsync(meta, data, Quick, 1);
        Assert.That(await node.Fs.ResizeAsync(blocks + 1000, 0, None), Is.EqualTo(FsError.None));
        Assert.That((await node.Fs.StatFsAsync(None)).Counts.TotalMetaBlocks.Value, Is.EqualTo(blocks + 1000));
        Assert.That(node.Mount.Cache.TotalMetaBlocks, Is.EqualTo(blocks + 1000));
        Assert.That(await node.UnmountAsync(), Is.EqualTo(FsError.None));
        await node.DisposeAsync();
        await MountedFixture.CheckAsync(meta, data);
    }

    [Test]
    public async Task Node_OfACrashedVolume_IsRefusedUntilTheDeadAreConfirmed()
    {
        var (meta, data) = await TestNode.FormatAsync();
        var node = await StartAsync(meta, data, Quick, 1);
        await CreateAsync(node, "synced");
        Assert.That(await node.Fs.SyncAsync(None), Is.EqualTo(FsError.None));
        await CreateAsync(node, "lost");
        await node.DisposeAsync();

        var (error, refused, message) = await StandaloneNode.StartAsync(
            meta, data, Quick, TimeProvider.System, new Prng(2), None);
        Assert.That((error, refused), Is.EqualTo((FsError.VolumeInUse, (StandaloneNode?)null)));
        Assert.That(message, Does.Contain("in use").And.Contain("slot 0"));

        node = await StartAsync(meta, data, Quick with { Fencing = static (_, _) => new(true) }, 3);
        var (found, _, _) = await node.Fs.LookupAsync(1, Encoding.UTF8.GetBytes("synced"), None);
        var (lost, _, _) = await node.Fs.LookupAsync(1, Encoding.UTF8.GetBytes("lost"), None);
        Assert.That((found, lost), Is.EqualTo((FsError.None, FsError.NotFound)));
        Assert.That(await node.UnmountAsync(), Is.EqualTo(FsError.None));
        await node.DisposeAsync();
        await MountedFixture.CheckAsync(meta, data);
    }

    private static async Task<StandaloneNode> StartAsync(
        IBlockDevice meta, IBlockDevice data, StandaloneNodeOptions options, ulong seed)
    {
        var (error, node, message) = await StandaloneNode.StartAsync(
            meta, data, options, TimeProvider.System, new Prng(seed), None);
        Assert.That(error, Is.EqualTo(FsError.None), message);
        return node!;
    }

    private static async Task CreateAsync(StandaloneNode node, string name)
    {
        var (error, _, _) = await node.Fs.CreateAsync(
            1, Encoding.UTF8.GetBytes(name), FileMode.Regular | 0x1a4, 0, default, default, None);
        Assert.That(error, Is.EqualTo(FsError.None));
    }
}

using System;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Cluster.Runtime.Liveness;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Time;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;
using FileMode = ScoutFs.Volume.Format.FileMode;

namespace ScoutFs.Service.Tests;

/// <summary>The guard as on a host that shares nothing with the volume's nodes but the disks.</summary>
internal sealed class DeviceGuardTests
{
    private const ulong Rid = 0x1234;

    private static readonly CancellationToken None = CancellationToken.None;

    private DirectoryInfo _directory = null!;
    private LocalMountRegistry _records = null!;
    private IBlockDevice _meta = null!;
    private IBlockDevice _data = null!;
    private ulong _fsid;
    private ulong _beats;
    private TimeSpan _waited;

    [SetUp]
    public async Task FormatAsync()
    {
        _directory = Directory.CreateTempSubdirectory("scoutfs-");
        _records = new LocalMountRegistry(_directory.FullName, "a boot");
        (_meta, _data) = await TestNode.FormatAsync();
        _fsid = (await SmallBlocks.ReadSuperAsync(_meta, None)).Super.Header.Fsid;
        _waited = TimeSpan.Zero;
    }

    [TearDown]
    public async Task DeleteAsync()
    {
        await _meta.DisposeAsync();
        await _data.DisposeAsync();
        _directory.Delete(recursive: true);
    }

    [Test]
    public async Task Check_UnusedVolume_DoesNotWait([Values] HolderPolicy policy)
    {
        Assert.That(await FindRefusalAsync(policy), Is.Null);
        Assert.That(_waited, Is.EqualTo(TimeSpan.Zero));
    }

    // The metadata is an old, clean copy.
    [Test]
    public async Task Check_HeartbeatsOnTheDataDeviceAlone_IsRefusedWithEveryPolicy(
        [Values] HolderPolicy policy, [Values] bool isCluster)
    {
        await BeatAsync(_data, isCluster);
        Assert.That(
            await FindRefusalAsync(policy, () => BeatAsync(_data, isCluster)),
            Does.Contain($"{_data.Name} is in use: mount {Rid:x16} on node2"));
    }

    [Test]
    public async Task Check_HeartbeatsOnADeviceWithoutItsSuperBlock_IsRefused()
    {
        _ = await _data.WriteAsync(65536, AlignedBuffer.Create(4096), None);
        await BeatAsync(_data);
        Assert.That(await FindRefusalAsync(HolderPolicy.Force, () => BeatAsync(_data)), Is.Not.Null);
    }

    [Test]
    public async Task Check_CrashedHost_IsAcceptedOnlyIfDeclaredDead()
    {
        await CrashAsync();
        await BeatAsync(_meta);
        Assert.That(await FindRefusalAsync(default), Does.Contain("Held by: leader").And.Contain($"{Rid:x16}"));
        Assert.That(await FindRefusalAsync(HolderPolicy.TakeOver), Is.Null);
        Assert.That(_waited, Is.EqualTo(TimeSpan.FromSeconds(4)));
    }

    [Test]
    public async Task Check_IdleStandaloneNodeOnAnotherHost_IsRefused(
        [Values(HolderPolicy.TakeOver, HolderPolicy.Force, HolderPolicy.Join)] HolderPolicy policy)
    {
        await CrashAsync();
        await BeatAsync(_meta);
        Assert.That(await FindRefusalAsync(policy, () => BeatAsync(_meta)), Does.Contain("in standalone mode"));
    }

    [Test]
    public async Task Check_NodeThatOnlyCommitsEveryTenSeconds_IsRefused(
        [Values(HolderPolicy.TakeOver, HolderPolicy.Force)] HolderPolicy policy)
    {
        await using var node = await MountAsync();
        Assert.That(await FindRefusalAsync(policy, CommitAsync), Does.Contain("a running node is writing to it"));

        async Task CommitAsync()
        {
            if (_waited != TimeSpan.FromSeconds(10))
                return;
            var creator = new Creator(0, 0, node.Fs.Now);
            _ = await node.Fs.CreateAsync(1, "f"u8.ToArray(), FileMode.Regular, 0, default, creator, None);
            _ = await node.Fs.SyncAsync(None);
        }
    }

    [Test]
    public async Task Check_JoiningBesideARecordedClusterNode_DoesNotWait()
    {
        await CrashAsync();
        await BeatAsync(_data, isCluster: true);
        Assert.That(await FindRefusalAsync(HolderPolicy.Join, () => BeatAsync(_data, isCluster: true)), Is.Null);
        Assert.That(_waited, Is.EqualTo(TimeSpan.Zero));
    }

    [Test]
    public async Task Check_KilledProcessOfThisHost_DoesNotWait(
        [Values(HolderPolicy.LeaveToCaller, HolderPolicy.TakeOver, HolderPolicy.Force)] HolderPolicy policy)
    {
        _records.Record(Rid)!.Dispose();
        await CrashAsync();
        await BeatAsync(_data);
        Assert.That(await FindRefusalAsync(policy), Is.Null);
        Assert.That(_waited, Is.EqualTo(TimeSpan.Zero));
    }

    private async Task<StandaloneNode> MountAsync() => (await StandaloneNode.StartAsync(
        _meta, _data, new() { Rid = Rid, Settle = TimeSpan.Zero }, TimeProvider.System, new Prng(1), None)).Node!;

    private async Task CrashAsync() => await (await MountAsync()).DisposeAsync();

    private async Task BeatAsync(IBlockDevice device, bool isCluster = false)
    {
        var beat = new HeartbeatBlock
        {
            Header = new() { Magic = (uint)BlockMagic.Heartbeat, Fsid = _fsid, Seq = ++_beats, Blkno = 15 },
            Rid = Rid,
            Flags = isCluster ? HeartbeatBlock.FlagCluster : 0,
        };
        "node2"u8.CopyTo(beat.Host);
        var block = AlignedBuffer.Create(FormatConstants.SmallBlockBytes);
        Disk.Ref<HeartbeatBlock>(block.Span) = beat;
        _ = await SmallBlocks.WriteAsync(device, 15, block, None);
    }

    private async Task<string?> FindRefusalAsync(HolderPolicy policy, Func<Task>? everySecond = null)
    {
        var time = new SteppedTime();
        var guard = new DeviceGuard(time, static _ => { }) { Policy = policy, Records = new(_records) };
        try
        {
            await time.RunAsync(guard.CheckAsync([_meta, _data], None), meanwhile: delay =>
                (_waited += delay).Milliseconds == 0 && everySecond is not null ? everySecond() : Task.CompletedTask);
            return null;
        }
        catch (VolumeException refusal)
        {
            return refusal.Message;
        }
    }
}

using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Leader;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Model;

/// <summary>Our engine, mounted on simulated disks by a node that plays all parts.</summary>
public sealed class EngineUnderTest : IFsUnderTest
{
    private const int DiscardsAtOnce = 3;

    private readonly CrashWorld _world;
    private readonly VolumeSubject _subject;
    private readonly FileSystemDriver _driver;
    private StandaloneNode _node;

    private EngineUnderTest(CrashWorld world, VolumeSubject subject, StandaloneNode node)
    {
        _world = world;
        _subject = subject;
        _node = node;
        _driver = new FileSystemDriver(node.Fs);
    }

    /// <summary>The node.</summary>
    public StandaloneNode Node => _node;

    /// <inheritdoc/>
    public string IsolationReason => _node.IsolationReason;

    /// <summary>Mounts a volume, also one that was not unmounted: whoever had it is known to be dead.</summary>
    /// <exception cref="VolumeException">It cannot be mounted.</exception>
    public static async Task<EngineUnderTest> MountAsync(CrashWorld world, VolumeSubject subject) =>
        new(world, subject, await StartAsync(world, subject));

    /// <inheritdoc/>
    public async Task UnmountAsync()
    {
        await _driver.CloseAllAsync();
        _subject.Count(_node.Leader.Super, _node.Mount.Transaction.CheckpointCount);
        Invariant.Require(_node.Mount.Transaction.OverrunBlocks == 0);
        var error = await _node.UnmountAsync();
        if (error != FsError.None)
            throw new VolumeException(error, $"Unmounting failed: {error}. {_node.IsolationReason}");
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _node.DisposeAsync();

    /// <inheritdoc/>
    public Task<FsAnswer> ApplyAsync(FsOp op)
    {
        if (_subject.MergePerMille > 0 && _world.Prng.NextInt32(1000) < _subject.MergePerMille)
            _node.Leader.MergeStart.ForceFinalize = true;

        // Not awaited: operations and commits meet them at any point.
        for (int i = 0; i < DiscardsAtOnce && _world.Prng.NextInt32(1000) < _subject.DiscardPerMille; i++)
            _ = DiscardAsync(_node.Leader);
        return op is RemountOp ? RemountAsync() : _driver.ApplyAsync(op);
    }

    /// <inheritdoc/>
    public async Task<bool> SyncBesideAsync() => await _node.Fs.SyncFileAsync(CancellationToken.None) == FsError.None;

    private static async Task<StandaloneNode> StartAsync(CrashWorld world, VolumeSubject subject)
    {
        var (error, node, message) = await StandaloneNode.StartAsync(
            world.Meta.Open("node"),
            world.DataDisk.Open("node"),
            subject.Node,
            world.Time,
            new Prng(world.Prng.NextUInt64()),
            CancellationToken.None);
        return node ?? throw new VolumeException(error, message);
    }

    // While the leader commits, others queue up: who then comes after a change finds it before it is committed.
    private async Task DiscardAsync(LeaderServer leader)
    {
        await Task.Delay(TimeSpan.FromMicroseconds(_world.Prng.NextInt32(3000)), _world.Time);
        _ = leader.AllocateInodesAsync(0, 1, CancellationToken.None).AsTask();
        await Task.Delay(TimeSpan.FromMicroseconds(_world.Prng.NextInt32(2000)), _world.Time);
        await leader.DiscardAllAsync(TimeSpan.FromSeconds(1));
    }

    private async Task<FsAnswer> RemountAsync()
    {
        await UnmountAsync();
        await _node.DisposeAsync();
        _node = await StartAsync(_world, _subject);
        _driver.Fs = _node.Fs;
        return new FsAnswer { Error = FsError.None };
    }
}

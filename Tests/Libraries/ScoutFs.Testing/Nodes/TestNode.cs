using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Leader;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Items;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Offline.Mkfs;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Testing.Nodes;

/// <summary>A node that plays all parts, for tests of the engine: whatever fails throws.</summary>
public sealed class TestNode : IAsyncDisposable
{
    private readonly StandaloneNode _node;

    private TestNode(StandaloneNode node) => _node = node;

    /// <summary>The mount.</summary>
    public Mount Mount => _node.Mount;

    /// <summary>Its leader.</summary>
    public LeaderServer Leader => _node.Leader;

    /// <summary>Its data side.</summary>
    public FileIoContext Data => _node.Mount.Data;

    /// <summary>Its operations.</summary>
    public FileSystem Fs => _node.Fs;

    /// <summary>Why the node was cut off from the volume; empty while it works.</summary>
    public string IsolationReason => _node.IsolationReason;

    /// <summary>Moves a block of a file to another place on the device, as before an overwrite.</summary>
    public async Task<FsError> RelocateAsync(ulong ino, ulong block) =>
        (await Mount.Runner.RunAsync(new RelocateBlocksOperation(ino, block, block + 1, Data), default)).Error;

    /// <summary>Makes an empty volume in memory.</summary>
    /// <param name="metaBlocks">64 KiB blocks.</param>
    /// <param name="dataBlocks">4 KiB blocks.</param>
    public static async Task<(IBlockDevice Meta, IBlockDevice Data)> FormatAsync(
        ulong metaBlocks = 200_000, ulong dataBlocks = 3_000_000)
    {
        var meta = new MemoryBlockDevice("meta", (long)metaBlocks * FormatConstants.LargeBlockBytes);
        var data = new MemoryBlockDevice("data", (long)dataBlocks * FormatConstants.SmallBlockBytes);
        await FormatAsync(meta, data);
        return (meta, data);
    }

    /// <summary>Makes an empty volume.</summary>
    public static Task FormatAsync(IBlockDevice meta, IBlockDevice data, ulong seed = 1) =>
        FormatAsync(meta, data, [new QuorumSlot(0, 0x7f000001, 4000)], new Prng(seed));

    /// <summary>Makes an empty volume with some quorum slots.</summary>
    /// <returns>Its fsid.</returns>
    public static async Task<ulong> FormatAsync(
        IBlockDevice meta, IBlockDevice data, IReadOnlyList<QuorumSlot> slots, Prng prng)
    {
        var request = new FormatRequest { Slots = slots, AllowSmall = true };
        var plan = FormatPlan.Create(
            request, (ulong)meta.SizeBytes, (ulong)data.SizeBytes, prng, DateTimeOffset.UnixEpoch);
        await Formatter.FormatAsync(meta, data, plan, CancellationToken.None);
        return plan.Fsid;
    }

    /// <summary>Starts a node; whoever had the volume before is known to be dead.</summary>
    /// <param name="meta">Metadata device.</param>
    /// <param name="data">Data device.</param>
    /// <param name="seed">Seed of the node.</param>
    /// <param name="options">Mount options.</param>
    /// <param name="time">Clock.</param>
    /// <param name="reservedMetaBlocks">Blocks that count as needed by the leader; null: the usual ones.</param>
    /// <param name="isQuiet">Postpones the commits, orphan scans and discards that timers start, so that they do not
    /// interfere with a test that runs slowly.</param>
    /// <param name="stampsDisks">Stamps both devices, as the daemon does.</param>
    public static async Task<TestNode> StartAsync(
        IBlockDevice meta,
        IBlockDevice data,
        ulong seed = 1,
        MountOptions? options = null,
        TimeProvider? time = null,
        ulong? reservedMetaBlocks = null,
        bool isQuiet = false,
        bool stampsDisks = false)
    {
        var mount = options ?? new MountOptions();
        var leader = new LeaderOptions { ReservedMetaBlocks = reservedMetaBlocks };
        if (isQuiet)
        {
            mount = mount with { CommitInterval = TimeSpan.FromHours(1), OrphanScanDelay = TimeSpan.FromMinutes(1) };
            leader = leader with { DiscardDelay = TimeSpan.FromHours(1) };
        }

        var node = new StandaloneNodeOptions
        {
            Mount = mount,
            Leader = leader,
            Settle = TimeSpan.Zero,
            StampsDisks = stampsDisks,
            Fencing = static (_, _) => new ValueTask<bool>(true),
        };
        var (error, started, message) = await StandaloneNode.StartAsync(
            meta, data, node, time ?? TimeProvider.System, new Prng(seed), CancellationToken.None);
        return new TestNode(started ?? throw new VolumeException(error, message));
    }

    /// <summary>Puts an item into a file's or directory's group as it is, damaged if the test wants it so.</summary>
    public async Task PutItemAsync(ulong ino, ItemKey key, byte[] value) =>
        _ = await _node.Mount.Runner.RunAsync(new PutItemOperation(ino, key, value), CancellationToken.None);

    /// <summary>Makes the item cache forget that nothing lies between two keys, and only that: so it is when leaves of
    /// two trees end at them.</summary>
    public async Task ForgetGapAsync(ItemKey after, ItemKey before) =>
        _ = await _node.Mount.Runner.RunAsync(new ForgetGapOperation(after, before), CancellationToken.None);

    /// <summary>Puts or removes entries of the index of xattrs blindly, as tagged xattrs do.</summary>
    public async Task ChangeIndexAsync(ulong first, int count, ulong step, bool isRemoval) =>
        _ = await _node.Mount.Runner.RunAsync(
            new ChangeIndexOperation(first, count, step, isRemoval), CancellationToken.None);

    /// <summary>Lets the next transaction that the leader opens begin a log merge.</summary>
    public void ForceMerge() => Leader.MergeStart.ForceFinalize = true;

    /// <summary>Unmounts cleanly and stops.</summary>
    public async Task UnmountAsync()
    {
        Invariant.Require(_node.Mount.Transaction.OverrunBlocks == 0);
        var error = await _node.UnmountAsync();
        if (error != FsError.None)
            throw new VolumeException(error, $"Unmounting failed: {error}. {_node.IsolationReason}");
        await DisposeAsync();
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _node.DisposeAsync();

    private readonly struct ChangeIndexOperation(ulong first, int count, ulong step, bool isRemoval) : IOperation
    {
        public FsError Error => FsError.None;

        public bool Attempt(OperationContext context)
        {
            if (!context.Lock(LockRange.XattrIndex, LockMode.WriteOnly, out var index)
                || !context.Hold(isAllocating: true))
            {
                return false;
            }

            for (int i = 0; i < count; i++)
            {
                var key = Keys.XattrIndex(0, first + ((ulong)i * step), 1, 1);
                if (isRemoval)
                    context.Items.ForceRemove(key, context.ItemSeq(index));
                else
                    context.Items.ForcePut(key, context.ItemSeq(index), default);
            }

            return true;
        }
    }

    private readonly struct ForgetGapOperation(ItemKey after, ItemKey before) : IOperation
    {
        public FsError Error => FsError.None;

        public bool Attempt(OperationContext context)
        {
            context.Items.Fill(before, before, new ItemBatch());
            context.Items.Invalidate(after.Next(), after.Next());
            return true;
        }
    }

    private readonly struct PutItemOperation(ulong ino, ItemKey key, byte[] value) : IOperation
    {
        public FsError Error => FsError.None;

        public bool Attempt(OperationContext context)
        {
            if (!context.Lock(LockRange.InodeGroup(ino), LockMode.Write, out var group)
                || !context.Find(group, key, out _, out _)
                || !context.Hold(isAllocating: true))
            {
                return false;
            }

            context.Items.Put(key, context.ItemSeq(group), value);
            return true;
        }
    }
}

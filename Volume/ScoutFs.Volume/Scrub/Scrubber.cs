using System;
using System.Collections.Generic;
using System.Globalization;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Offline.Check;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Scrub;

/// <summary>Verifies every metadata block of a volume that any number of nodes are changing.</summary>
/// <remarks>
/// <para>It reads only the devices: it takes no locks, sends no messages and uses no cache of the mount. It checks the
/// invariants of single blocks and of their place in their structure, but not those between items.</para>
/// <para>The walk follows the references of one super block until a block does not match. It then starts over from the
/// current super block and skips everything before its <see cref="ScrubPosition"/>; <see cref="ScrubReader"/> explains
/// how that separates corruption from reuse. The methods that walk return false to start over. The throttle applies
/// only after progress, so the way back to the position is fast.</para>
/// <para>Memory use is one block, plus the references of one block per level. Not thread-safe.</para>
/// </remarks>
public sealed partial class Scrubber
{
    private const int MaxReported = 4096;
    private const int RestartsWithoutSleep = 8;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly IBlockDevice _data;
    private readonly IScrubObserver _observer;
    private readonly ScrubReader _reader;
    private readonly ScrubThrottle _throttle;
    private readonly FirstError _error = new();
    private readonly BtreeBlockChecker _checker;
    private readonly ushort[] _order = new ushort[BtreeShape.MaxParentItems];
    private readonly HashSet<(string Structure, ulong Blkno)> _reported = [];
    private readonly CancellationToken _cancellationToken;
    private ScrubPosition _at;
    private int _blocks;
    private int _restarts;

    private Scrubber(
        IBlockDevice meta,
        IBlockDevice data,
        int loadPercent,
        IScrubObserver observer,
        TimeProvider time,
        CancellationToken cancellationToken)
    {
        _data = data;
        _observer = observer;
        _reader = new ScrubReader(meta, time);
        _throttle = new ScrubThrottle(time, loadPercent);
        _checker = new BtreeBlockChecker(_error);
        _cancellationToken = cancellationToken;
    }

    /// <summary>Scrubs from a position to the end.</summary>
    /// <param name="meta">Metadata device. It is only read.</param>
    /// <param name="data">Data device, of which only the super block is read.</param>
    /// <param name="from">The default value, or a position that an earlier scrub of the volume reported.</param>
    /// <param name="loadPercent">Share of the time to spend reading and verifying, 1..100.</param>
    /// <param name="observer">Receives progress and findings.</param>
    /// <param name="time">Clock.</param>
    /// <param name="cancellationToken">Checked at each block.</param>
    /// <exception cref="VolumeException">This host cannot read the whole metadata device.</exception>
    /// <exception cref="OperationCanceledException">The scrub was canceled.</exception>
    public static Task RunAsync(
        IBlockDevice meta,
        IBlockDevice data,
        ScrubPosition from,
        int loadPercent,
        IScrubObserver observer,
        TimeProvider time,
        CancellationToken cancellationToken)
    {
        Invariant.Require(loadPercent is >= 1 and <= 100);
        return new Scrubber(meta, data, loadPercent, observer, time, cancellationToken) { _at = from }.RunAsync();
    }

    /// <summary>Estimates the number of blocks that a scrub verifies.</summary>
    /// <returns>0 if the roots cannot be read.</returns>
    public static async ValueTask<ulong> EstimateBlocksAsync(IBlockDevice meta, CancellationToken cancellationToken)
    {
        try
        {
            using var volume = await OfflineVolume.OpenAsync(meta, null, 2 << 20, cancellationToken);
            var super = volume.Super;
            ulong free = 0;
            for (int i = 0; i < 2; i++)
            {
                free += super.MetaAlloc[i].TotalLen;
                free += super.ServerMetaAvail[i].TotalNr + super.ServerMetaFreed[i].TotalNr;
            }

            foreach (var log in volume.Roots.Logs)
                free += log.MetaAvail.TotalNr + log.MetaFreed.TotalNr;
            return super.TotalMetaBlocks - Math.Min(free, super.TotalMetaBlocks);
        }
        catch (VolumeException)
        {
            // The scrub reports the cause.
            return 0;
        }
    }

    private async Task RunAsync()
    {
        while (true)
        {
            if (await _reader.ReadSuperAsync(_cancellationToken) is { } unusable)
            {
                await ReportAsync(unusable);
                _observer.OnWaiting("The super block is corrupt or unreadable. Waiting for a commit to replace it.");
                await _throttle.SleepAsync(RetryInterval, _cancellationToken);
                continue;
            }

            if (await SectionsAsync(_reader.Super))
                return;
            if (++_restarts % RestartsWithoutSleep != 0)
                continue;
            _observer.OnWaiting("Blocks are reused faster than this node can read them. Retrying.");
            await _throttle.SleepAsync(RetryInterval, _cancellationToken);
        }
    }

    // Blocks move from log trees to srch_root and from log_merge to fs_root, so the sources come first.
    private async ValueTask<bool> SectionsAsync(SuperBlock super)
    {
        Func<ValueTask<bool>>[] sections =
        [
            SmallBlocksAsync,
            () => TreeAsync(super.MountedClients, new Tree("mounted_clients")),
            () => TreeAsync(super.MetaAlloc[0].Root, new Tree("meta_alloc[0]")),
            () => TreeAsync(super.MetaAlloc[1].Root, new Tree("meta_alloc[1]")),
            () => TreeAsync(super.DataAlloc.Root, new Tree("data_alloc")),
            () => ListAsync(super.ServerMetaAvail[0], "server_meta_avail[0]"),
            () => ListAsync(super.ServerMetaAvail[1], "server_meta_avail[1]"),
            () => ListAsync(super.ServerMetaFreed[0], "server_meta_freed[0]"),
            () => ListAsync(super.ServerMetaFreed[1], "server_meta_freed[1]"),
            () => TreeAsync(super.LogsRoot, new Tree("logs_root") { OnOwner = LogTreesAsync }),
            () => TreeAsync(super.LogMerge, new Tree("log_merge") { OnOwner = MergeItemAsync }),
            () => TreeAsync(super.SrchRoot, new Tree("srch_root") { OnOwner = SrchItemAsync }),
            () => TreeAsync(super.FsRoot, new Tree("fs_root") { HasFileItems = true }),
        ];
        while (_at.Section < sections.Length)
        {
            if (!await sections[_at.Section]())
                return false;
            _at.Section++;
            MoveToOwner(ItemKey.Min);
            await AdvanceAsync();
        }

        return true;
    }

    private async ValueTask<bool> SmallBlocksAsync()
    {
        _at.StartSeq = _reader.Super.Seq;
        _at.StartIno = _reader.Super.NextIno;
        foreach (var block in await _reader.CheckSmallBlocksAsync(_data, _cancellationToken))
            await ReportAsync(block);
        return true;
    }

    // Verifies the structures of the item at _at.Owner.
    private async ValueTask<bool> PartsAsync(params Func<ValueTask<bool>>[] parts)
    {
        while (_at.Part < parts.Length)
        {
            if (!await parts[_at.Part]())
                return false;
            MoveToPart(_at.Part + 1);
            await AdvanceAsync();
        }

        return true;
    }

    private async ValueTask<bool> LogTreesAsync(ItemKey key, byte[] value)
    {
        if (key.Zone != KeyZone.LogTrees || value.Length != Disk.SizeOf<LogTrees>())
            return await InvalidItemAsync("I84", "logs_root", key, value);
        var log = Disk.Ref<LogTrees>(value.AsSpan());

        // Skip the trees that a mount began after the scrub started, because a busy mount never runs out of them.
        if (key.First == _at.LastOldLog.First && key > _at.LastOldLog)
            return true;
        if (!log.IsFinalized || log.FinalizeSeq > _at.StartSeq)
            _at.LastOldLog = key;
        string name = LogTreesCheck.NameOf(log);
        return await PartsAsync(
            () => ListAsync(log.MetaAvail, name + " meta_avail"),
            () => ListAsync(log.MetaFreed, name + " meta_freed"),
            () => TreeAsync(log.DataAvail.Root, new Tree(name + " data_avail")),
            () => TreeAsync(log.DataFreed.Root, new Tree(name + " data_freed")),
            () => BloomAsync(log.BloomRef, name + " bloom"),
            () => SrchFileAsync(log.SrchFile, name + " srch_file", isSorted: false),
            () => TreeAsync(log.ItemRoot, new Tree(name + " item_root") { HasFileItems = true }));
    }

    // Merges that began after the scrub are skipped, because a busy volume would never run out of them.
    private ValueTask<bool> MergeItemAsync(ItemKey key, byte[] value)
    {
        switch (key.Zone)
        {
            case KeyZone.MergeRequest when value.Length == Disk.SizeOf<LogMergeRequest>():
                var request = Disk.Ref<LogMergeRequest>(value.AsSpan());
                string name = Numbered("log_merge request", request.Seq);
                return request.Seq > _at.StartSeq ? new(true) : PartsAsync(
                    () => ListAsync(request.MetaAvail, name + " meta_avail"),
                    () => ListAsync(request.MetaFreed, name + " meta_freed"));
            case KeyZone.MergeComplete when value.Length == Disk.SizeOf<LogMergeComplete>():
                var completion = Disk.Ref<LogMergeComplete>(value.AsSpan());
                name = Numbered("log_merge completion", completion.Seq);
                return completion.Seq > _at.StartSeq || completion.IsSpliced ? new(true) : PartsAsync(
                    () => ListAsync(completion.MetaAvail, name + " meta_avail"),
                    () => ListAsync(completion.MetaFreed, name + " meta_freed"),
                    () => TreeAsync(completion.Root, new Tree(name) { IsSubtree = true }));
            case KeyZone.MergeFreeing when value.Length == Disk.SizeOf<LogMergeFreeing>():
                var freeing = Disk.Ref<LogMergeFreeing>(value.AsSpan());
                var tree = new Tree(Numbered("log_merge freeing", freeing.Seq)) { FreedBefore = freeing.Key };
                return freeing.Seq > _at.StartSeq ? new(true) : TreeAsync(freeing.Root, tree);
            case KeyZone.MergeStatus when value.Length == Disk.SizeOf<LogMergeStatus>():
            case KeyZone.MergeRange when value.Length == Disk.SizeOf<LogMergeRange>():
                return new(true);
            default:
                return InvalidItemAsync("I81", "log_merge", key, value);
        }
    }

    // A list has no keys to resume at, so it is read in one piece.
    private async ValueTask<bool> ListAsync(AllocListHead head, string structure)
    {
        var seen = new HashSet<ulong>();
        ulong total = 0;
        for (var next = head.Ref; !next.IsNone;)
        {
            ulong blkno = next.Blkno;
            var outcome = await ReadAsync(next, BlockMagic.AllocList, structure);
            if (outcome != Outcome.Valid)
                return outcome == Outcome.Corrupt;
            var list = Disk.Ref<AllocListBlock>(_reader.Block);
            total += list.Nr;
            next = list.Next;
            _blocks++;
            if (!seen.Add(blkno) || (ulong)list.Start.Value + list.Nr > FormatConstants.ListBlockEntries)
                _error.Set("I51", "The entries exceed the block, or the list has a cycle.");
            else if ((seen.Count == 1 && list.Nr != head.FirstNr) || (next.IsNone && total != head.TotalNr))
                _error.Set("I52", "The list's head does not have the same number of entries as its blocks.");
            else if (!AreEntriesInside(list))
                _error.Set("I53", "An entry is outside the volume.");
            if (await ReportErrorAsync(structure, blkno))
                break;
        }

        return true;
    }

    private bool AreEntriesInside(in AllocListBlock list)
    {
        var entries = Disk.Slice<Le64>(_reader.Block, Disk.SizeOf<AllocListBlock>(), FormatConstants.ListBlockEntries);
        ulong total = _reader.Super.TotalMetaBlocks;
        foreach (ulong blkno in entries.Slice((int)list.Start.Value, (int)list.Nr.Value))
        {
            if (blkno < FormatConstants.FirstMetaBlkno || blkno >= total)
                return false;
        }

        return true;
    }

    private async ValueTask<bool> BloomAsync(BlockRef blockRef, string structure)
    {
        if (blockRef.IsNone)
            return true;
        var outcome = await ReadAsync(blockRef, BlockMagic.Bloom, structure);
        if (outcome != Outcome.Valid)
            return outcome == Outcome.Corrupt;
        _blocks++;
        if (LogTreesCheck.CountBits(_reader.Block) != Disk.Ref<BloomBlockHeader>(_reader.Block).TotalSet)
            _error.Set("I88", "total_set is not the number of bits that are set.");
        _ = await ReportErrorAsync(structure, blockRef.Blkno);
        return true;
    }

    private async ValueTask<Outcome> ReadAsync(
        BlockRef blockRef, BlockMagic magic, string structure, Tree? tree = null, (ItemKey, ItemKey)? range = null)
    {
        var (fault, isProven) = await _reader.ReadAsync(blockRef, magic, _cancellationToken);
        if (!fault.IsFound)
            return Outcome.Valid;
        if (!isProven)
            return Outcome.MaybeReused;
        var (invariant, what) = CheckContext.Describe(fault);
        _error.Set(invariant, what);
        _ = await ReportErrorAsync(structure, blockRef.Blkno, tree, range);
        return Outcome.Corrupt;
    }

    private async ValueTask<bool> InvalidItemAsync(string invariant, string structure, ItemKey key, byte[] value)
    {
        _error.Set(invariant, $"The item, with a value of {value.Length} bytes, is not valid in this tree.");
        _ = await ReportErrorAsync($"{structure} item {key}", 0);
        return true;
    }

    // Reports the error that the checks of the current block found, and returns whether there is one.
    private async ValueTask<bool> ReportErrorAsync(
        string structure, ulong blkno, Tree? tree = null, (ItemKey, ItemKey)? range = null)
    {
        if (_error.Take() is not var (invariant, what))
            return false;
        await ReportAsync(new CorruptBlock(invariant, structure, blkno, what)
        {
            Range = range,
            HasFileItems = tree is { HasFileItems: true },
        });
        return true;
    }

    // A parent is read again on each way back to the position.
    private ValueTask ReportAsync(CorruptBlock block)
    {
        if (_reported.Count == MaxReported)
            _reported.Clear();
        return _reported.Add((block.Structure, block.Blkno))
            ? _observer.OnFindingAsync(block, _cancellationToken)
            : ValueTask.CompletedTask;
    }

    private ValueTask AdvanceAsync()
    {
        _observer.OnProgress(_at, _blocks);
        _blocks = 0;
        _restarts = 0;
        return _throttle.PaceAsync(_cancellationToken);
    }

    private void MoveToOwner(in ItemKey key)
    {
        _at.Owner = key;
        MoveToPart(0);
    }

    private void MoveToPart(int part)
    {
        _at.Part = (byte)part;
        _at.Key = ItemKey.Min;
        _at.SrchBlock = 0;
    }

    private static string Numbered(string kind, ulong number) =>
        string.Create(CultureInfo.InvariantCulture, $"{kind} {number}");

    private enum Outcome
    {
        Valid,
        Corrupt,
        MaybeReused,
    }

    // Keeps the first error of a block, because the others usually follow from it.
    private sealed class FirstError : IFindingSink
    {
        private (string Invariant, string What)? _first;

        public void Set(string invariant, string what) => _first ??= (invariant, what);

        public (string Invariant, string What)? Take()
        {
            var first = _first;
            _first = null;
            return first;
        }

        public void Report(string invariant, string structure, string where, string what, FindingSeverity severity)
        {
            if (severity == FindingSeverity.Error)
                Set(invariant, what);
        }
    }
}

using System;
using System.Collections.Generic;
using System.Runtime.InteropServices;
using System.Threading.Tasks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Repair.Sorting;
using ScoutFs.Volume.Offline.Repair.Source;

namespace ScoutFs.Volume.Offline.Repair.Rebuild;

/// <summary>What a <see cref="DataClaim"/> says.</summary>
internal enum ClaimKind : byte
{
    /// <summary>An allocator lists the blocks as free.</summary>
    Free,

    /// <summary>Their data is lost, or they are beyond the end of the device.</summary>
    Lost,

    /// <summary>A file had them once, or they were free once (inode 0). Any earlier owner has lost them.</summary>
    Former,

    /// <summary>Like <see cref="Doubtful"/>, of a file that may have changed. If one of its extents is contested, it
    /// has changed, and it loses them all.</summary>
    Unverified,

    /// <summary>A file keeps them, unless they are free or had a later owner.</summary>
    Doubtful,

    /// <summary>A file has them.</summary>
    Certain,
}

/// <summary>A statement about a range of the data device.</summary>
/// <param name="Blkno">Its first block.</param>
/// <param name="Count">Its length in blocks.</param>
/// <param name="Kind">What is stated.</param>
/// <param name="Ino">The file.</param>
/// <param name="First">The file block at the start of the range.</param>
/// <param name="Seq">The seq of the extent item.</param>
/// <param name="Flags">The flags of the extent.</param>
internal readonly record struct DataClaim(
    ulong Blkno, ulong Count, ClaimKind Kind, ulong Ino = 0, ulong First = 0, ulong Seq = 0, byte Flags = 0)
{
    /// <summary>The key that sorts claims by location.</summary>
    public static ItemKey KeyOf(ulong blkno) => new(0, blkno, 0);
}

/// <summary>Gives every block of the data device to at most one file, and lists the rest as free.</summary>
internal sealed class DataSweep(RepairContext context, RebuildRecords records)
{
    private readonly List<DataClaim> _active = [];
    private readonly HashSet<ulong> _changed = [];
    private bool _isTrial;
    private ulong _usedEnd = FormatConstants.FirstDataBlkno;

    /// <summary>The items of the new data_alloc.</summary>
    public RecordSorter FreeItems { get; } = new(records.Scratch);

    /// <summary>The number of free blocks.</summary>
    public ulong FreeBlocks { get; private set; }

    /// <summary>The size of the volume's data in blocks.</summary>
    public ulong TotalBlocks { get; private set; }

    /// <summary>Resolves all claims.</summary>
    /// <param name="source">Provides the free extents.</param>
    /// <param name="damage">Provides the lost blocks.</param>
    /// <param name="recordedBlocks">The size of the volume's data according to a super block.</param>
    /// <param name="deviceBlocks">The size to use if that is too large, or files lie beyond it.</param>
    public async ValueTask RunAsync(SourceVolume source, DataDamage damage, ulong recordedBlocks, ulong deviceBlocks)
    {
        foreach (var (first, end) in damage.Lost)
        {
            records.Claims.AddStruct(DataClaim.KeyOf(first), new DataClaim(first, end - first, ClaimKind.Lost));
            await records.Claims.SpillAsync();
        }

        foreach (var root in source.Survey.FreeDataTrees)
        {
            var cursor = new LeafCursor(source.Blocks, root);
            while (await cursor.MoveNextAsync())
            {
                if (cursor.IsAtLeaf)
                    AddFreeClaims(cursor.Block, Math.Max(recordedBlocks, deviceBlocks));
                await records.Claims.SpillAsync();
            }
        }

        // The first sweep only finds the unverified files that have changed.
        _isTrial = !source.Survey.Gaps.IsEmpty;
        if (_isTrial)
            await SweepAsync();
        _isTrial = false;
        using (records.Claims)
            await SweepAsync();
        TotalBlocks = _usedEnd > recordedBlocks ? deviceBlocks : Math.Min(recordedBlocks, deviceBlocks);
        Use(TotalBlocks, TotalBlocks);
    }

    /// <summary>Saves or loads the result of <see cref="RunAsync"/>.</summary>
    public ValueTask SaveOrLoadAsync(SavedState state)
    {
        (FreeBlocks, TotalBlocks) = (state.SaveOrLoad(FreeBlocks), state.SaveOrLoad(TotalBlocks));
        return FreeItems.SaveOrLoadAsync(state);
    }

    private void AddFreeClaims(BtreeBlock leaf, ulong dataBlocks)
    {
        for (int at = leaf.First(); at != 0 && leaf.Item(at).Key.Zone == KeyZone.FreeByLocation; at = leaf.Next(at))
        {
            (ulong last, ulong count) = (leaf.Item(at).Key.First, leaf.Item(at).Key.Second);
            ulong first = last - count + 1;
            if (last < dataBlocks && count > 0 && count <= last)
                records.Claims.AddStruct(DataClaim.KeyOf(first), new DataClaim(first, count, ClaimKind.Free));
        }
    }

    private async ValueTask SweepAsync()
    {
        using var claims = await RecordReader.OpenAsync(records.Scratch, records.Claims);
        for (ulong start = 0, steps = 0; claims.HasRecord || _active.Count > 0; steps++)
        {
            if (steps % 4096 == 0)
                context.Progress("checking extents", claims.Position, records.Claims.Count);
            if (_active.Count == 0)
                start = claims.Key.First;

            // Many versions of a leaf repeat the same claim.
            for (; claims.IsAt(start); await claims.AdvanceAsync())
            {
                var claim = claims.Head<DataClaim>();
                if (claim is { Kind: ClaimKind.Former, Ino: 0 })
                    AddFormerlyFree(claim);
                else if (claim.Kind != ClaimKind.Former || !_active.Contains(claim))
                    _active.Add(claim);
            }

            start = Resolve(start, claims.HasRecord ? claims.Key.First.Value : ulong.MaxValue);
            await records.Extents.SpillAsync();
            await records.Facts.SpillAsync();
            await FreeItems.SpillAsync();
        }
    }

    // Each commit leaves another version of a large free extent. Only one that is later or longer says more.
    private void AddFormerlyFree(in DataClaim claim)
    {
        for (int i = _active.Count - 1; i >= 0; i--)
        {
            if (_active[i] is not { Kind: ClaimKind.Former, Ino: 0 } other)
                continue;
            if (Covers(other, claim))
                return;
            if (Covers(claim, other))
                _active.RemoveAt(i);
        }

        _active.Add(claim);

        static bool Covers(in DataClaim one, in DataClaim other) =>
            one.Seq >= other.Seq && one.Blkno + one.Count >= other.Blkno + other.Count;
    }

    // Decides about the blocks up to the next one at which a claim starts or ends, and returns that block.
    private ulong Resolve(ulong start, ulong end)
    {
        var active = CollectionsMarshal.AsSpan(_active);
        int owner = -1;
        bool isLost = false;
        for (int i = 0; i < active.Length; i++)
        {
            end = Math.Min(end, active[i].Blkno + active[i].Count);
            isLost |= active[i].Kind == ClaimKind.Lost;
            if (active[i].Kind >= ClaimKind.Unverified && (owner < 0 || Outranks(active[i], active[owner])))
                owner = i;
        }

        if (owner >= 0 && active.Length > 1 && IsContested(active, owner))
        {
            if (active[owner].Kind != ClaimKind.Certain)
                owner = -1;
            else if (!_isTrial)
                records.AddFact(active[owner].Ino, new InodeFact { Damage = FileDamage.Unverified });
        }

        int kept = 0;
        for (int i = 0; i < active.Length; i++)
        {
            bool isUnverified = active[i].Kind == ClaimKind.Unverified;
            if (_isTrial && isUnverified && i != owner && active[i].Flags == 0)
                _ = _changed.Add(active[i].Ino);
            bool isKept = i == owner && !isLost && !(isUnverified && _changed.Contains(active[i].Ino));
            if (!_isTrial && active[i].Kind >= ClaimKind.Unverified)
                Emit(active[i], start, end, isKept);
            if (active[i].Blkno + active[i].Count > end)
                active[kept++] = active[i];
        }

        CollectionsMarshal.SetCount(_active, kept);
        return end;
    }

    private static bool Outranks(in DataClaim claim, in DataClaim other) =>
        (claim.Kind == ClaimKind.Certain, claim.Seq).CompareTo((other.Kind == ClaimKind.Certain, other.Seq)) > 0;

    private static bool IsContested(ReadOnlySpan<DataClaim> active, int index)
    {
        var owner = active[index];
        for (int i = 0; i < active.Length; i++)
        {
            var other = active[i];
            bool isSameMapping = other.Ino == owner.Ino && other.Blkno - other.First == owner.Blkno - owner.First;
            if (i != index && other.Kind != ClaimKind.Lost && (other.Kind is ClaimKind.Free or ClaimKind.Certain
                || (owner.Kind != ClaimKind.Certain && other.Seq >= owner.Seq && !isSameMapping)))
            {
                return true;
            }
        }

        return false;
    }

    private void Emit(in DataClaim claim, ulong start, ulong end, bool isOwner)
    {
        (ulong first, ulong count) = (claim.First + (start - claim.Blkno), end - start);
        var key = Keys.DataExtent(claim.Ino, first + count - 1, count);
        if (isOwner)
        {
            Use(start, end);
            records.Extents.AddStruct(key, new DataExtentItem { Blkno = start, Flags = claim.Flags });
        }
        else if ((claim.Flags & DataExtentItem.FlagOffline) != 0)
        {
            records.Extents.AddStruct(key, new DataExtentItem { Flags = DataExtentItem.FlagOffline });
        }
        else
        {
            var cut = new InodeFact { CutFirst = first, CutCount = count, CutFlags = claim.Flags };
            records.AddFact(claim.Ino, cut with { Damage = FileDamage.Recovered });
        }
    }

    private void Use(ulong start, ulong end)
    {
        if (start > _usedEnd)
        {
            FreeItems.Add(Keys.FreeByLocation(start - 1, start - _usedEnd));
            FreeItems.Add(Keys.FreeBySize(start - 1, start - _usedEnd));
            FreeBlocks += start - _usedEnd;
        }

        _usedEnd = end;
    }
}

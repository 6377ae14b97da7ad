using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Check;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Srch;

namespace ScoutFs.Volume.Offline.Metadump;

/// <summary>Encodes the srch files that are in use again, with the hashes of the invented xattr names.</summary>
/// <remarks>New hashes change the order of a sorted file, so its entries are redistributed over its leaves, which are
/// kept in memory. A compaction in progress starts over. Not thread-safe.</remarks>
/// <param name="names">The invented names.</param>
internal sealed class SrchFiles(XattrNames names)
{
    private readonly Dictionary<ulong, byte[]> _leaves = [];
    private readonly Dictionary<(ulong Blkno, ulong Seq), SrchFile> _files = [];

    /// <summary>Reads the files that a super block leads to. Corrupt parts are skipped.</summary>
    /// <exception cref="VolumeException">The entries of a file no longer fit in its leaves.</exception>
    public async ValueTask LoadAsync(IBlockDevice meta, SuperBlock super, CancellationToken cancellationToken)
    {
        super.TotalMetaBlocks = Math.Min(
            super.TotalMetaBlocks, (ulong)(meta.SizeBytes / FormatConstants.LargeBlockBytes));
        var options = new CheckOptions { CacheBytes = 4 << 20 };
        using var context = new CheckContext(
            meta, super, NullFindingSink.Instance, options, new MetaAccounting(super.TotalMetaBlocks), 1, null);
        var logs = new LogTreesCheck(context);
        await logs.CheckItemsAsync(cancellationToken);
        var files = new List<(SrchFile File, Kind Kind)>();
        foreach (var log in logs.Logs)
            files.Add((log.SrchFile, Kind.Log));
        using (var walk = new CheckedTreeWalk(context, "srch_root", super.SrchRoot))
            await walk.ForEachAsync(at => Collect(at.Item.Key, at.Value, files), cancellationToken);
        foreach (var (file, kind) in files)
        {
            if (file.Height == 0 || !SrchRadix.HasValidShape(file) || _files.ContainsKey(KeyOf(file)))
                continue;
            var leaves = new List<BlockHeader>();
            var entries = new List<SrchEntry>();
            await ReadAsync(context, file.Ref, file.Height - 1, leaves, entries, cancellationToken);
            Encode(file, kind, leaves, entries);
        }
    }

    /// <summary>Replaces the contents of a leaf, apart from the checksum.</summary>
    /// <returns>False if the leaf is not in use or is corrupt.</returns>
    public bool TryRewriteLeaf(ulong blkno, Span<byte> block)
    {
        if (!_leaves.TryGetValue(blkno, out byte[]? leaf))
            return false;
        block.Clear();
        leaf.CopyTo(block);
        return true;
    }

    /// <summary>Replaces the bounds of a file, which contain hashes.</summary>
    public void Rewrite(ref SrchFile file)
    {
        bool isKnown = _files.TryGetValue(KeyOf(file), out var known);
        (file.First, file.Last) = (known.First, known.Last);
        if (isKnown)
            file.Entries = known.Entries;
    }

    /// <summary>Replaces the bounds of the files of a compaction, and resets its progress.</summary>
    public void Rewrite(ref SrchCompact compaction)
    {
        Rewrite(ref compaction.Out);
        foreach (ref var input in compaction.Inputs)
        {
            Rewrite(ref input.File);
            if ((compaction.Flags & SrchCompact.FlagDelete) == 0)
                input.Blk = input.Pos = 0;
        }
    }

    private static (ulong, ulong) KeyOf(in SrchFile file) => (file.Ref.Blkno, file.Ref.Seq);

    // Files sort before compactions, so a file that is also named by a compaction is found as a file first.
    private static void Collect(in ItemKey key, ReadOnlySpan<byte> value, List<(SrchFile, Kind)> files)
    {
        if (value.Length == Disk.SizeOf<SrchFile>())
            files.Add((Disk.Ref<SrchFile>(value), key.Type == KeyType.SrchSorted ? Kind.Sorted : Kind.Log));
        if (value.Length != Disk.SizeOf<SrchCompact>())
            return;
        var compaction = Disk.Ref<SrchCompact>(value);
        if ((compaction.Flags & SrchCompact.FlagDelete) == 0)
        {
            files.Add((compaction.Out, Kind.Blank));
            return;
        }

        foreach (var input in compaction.Inputs)
            files.Add((input.File, Kind.Blank));
    }

    private async ValueTask ReadAsync(
        CheckContext context,
        BlockRef blockRef,
        int level,
        List<BlockHeader> leaves,
        List<SrchEntry> entries,
        CancellationToken cancellationToken)
    {
        if (blockRef.IsNone || blockRef.Blkno >= context.Accounting.TotalBlocks)
            return;
        BlockRef[] children = [];
        var lease = await context.ReadAsync(blockRef, SrchRadix.MagicAt(level), string.Empty, cancellationToken);
        if (!lease.IsHeld)
            return;
        if (context.Accounting.TryEnter(blockRef.Blkno))
        {
            if (level > 0)
                children = SrchRadix.Refs(lease.Bytes).ToArray();
            else if (TryDecode(lease.Bytes, entries))
                leaves.Add(Disk.Ref<BlockHeader>(lease.Bytes));
        }

        lease.Dispose();
        foreach (var child in children)
            await ReadAsync(context, child, level - 1, leaves, entries, cancellationToken);
    }

    private bool TryDecode(ReadOnlySpan<byte> leaf, List<SrchEntry> entries)
    {
        int before = entries.Count;
        int at = 0;
        var entry = default(SrchEntry);
        for (uint left = Disk.Ref<SrchLeafHeader>(leaf).EntryNr; left > 0; left--)
        {
            var previous = entry;
            int bytes = at > FormatConstants.SrchLastEntryStart
                ? 0
                : SrchEntryCodec.Decode(SrchRadix.Encoded(leaf)[at..], previous, out entry);
            if (bytes == 0)
            {
                entries.RemoveRange(before, entries.Count - before);
                return false;
            }

            at += bytes;
            entries.Add(new SrchEntry(names.MapSrchHash(entry.Hash), entry.Ino, entry.Id));
        }

        return true;
    }

    private void Encode(SrchFile file, Kind kind, List<BlockHeader> leaves, List<SrchEntry> entries)
    {
        if (kind == Kind.Blank)
        {
            // Equal entries cancel out.
            entries = [.. new SrchEntry[2 * leaves.Count]];
            file.Entries = (ulong)entries.Count;
        }

        if (kind == Kind.Sorted)
            entries.Sort(static (left, right) => SrchEntry.Compare(left, right));
        byte[] leaf = new byte[FormatConstants.LargeBlockBytes];
        (file.First, file.Last) = (entries.Count > 0 ? entries[0] : default, default);
        int next = 0;
        for (int i = 0; i < leaves.Count; i++)
        {
            ref var header = ref Disk.Ref<SrchLeafHeader>(leaf.AsSpan());
            header = new SrchLeafHeader { Header = leaves[i] };
            int at = 0;

            // Leave entries for the remaining leaves, because an empty one causes a warning.
            int end = entries.Count - (2 * (leaves.Count - 1 - i));
            for (; next < end && at <= FormatConstants.SrchLastEntryStart; next++)
            {
                var entry = entries[next];
                at += SrchEntryCodec.Encode(SrchRadix.Encoded(leaf.AsSpan())[at..], header.Tail, entry);
                header.First = header.EntryNr == 0U ? entry : Min(header.First, entry);
                (header.Last, header.Tail) = (Max(header.Last, entry), entry);
                (file.First, file.Last) = (Min(file.First, entry), Max(file.Last, entry));
                header.EntryNr = header.EntryNr + 1;
            }

            header.EntryBytes = (uint)at;
            _leaves[leaves[i].Blkno] = leaf[..(Disk.SizeOf<SrchLeafHeader>() + at)];
        }

        if (next < entries.Count)
        {
            throw new VolumeException(
                FsError.NoSpace,
                $"The invented names do not fit in srch file {file.Ref.Blkno.Value}. Run the command again, which "
                + "invents other names.");
        }

        _files[KeyOf(file)] = file;
    }

    private static SrchEntry Min(in SrchEntry left, in SrchEntry right) =>
        SrchEntry.Compare(left, right) < 0 ? left : right;

    private static SrchEntry Max(in SrchEntry left, in SrchEntry right) =>
        SrchEntry.Compare(left, right) > 0 ? left : right;

    private enum Kind
    {
        Log,
        Sorted,

        // The entries do not count: they are copies, or are being deleted.
        Blank,
    }
}

using System;
using System.Collections.Generic;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Repair.Sorting;
using ScoutFs.Volume.Offline.Repair.Source;

namespace ScoutFs.Volume.Offline.Repair.Rebuild;

/// <summary>Makes one directory entry from whichever of its three items survive, and keeps names unique.</summary>
internal sealed class EntrySalvage(RepairContext context, RebuildRecords records, ForestGaps gaps, NameTree tree)
{
    // More names with one 64-bit hash occur only in a crafted volume.
    private const int MaxEqualHashes = 64;

    private readonly List<Entry> _group = [];
    private int _groupCount;

    // The deletion items at the current position.
    private readonly List<LinkRecord> _deletions = [];

    /// <summary>Consumes <see cref="RebuildRecords.EntryItems"/>.</summary>
    /// <param name="byTarget">Receives a <see cref="LinkRecord"/> with the key of each entry's back reference.</param>
    public async ValueTask RunAsync(RecordSorter byTarget)
    {
        using var byName = new RecordSorter(records.Scratch);
        using (records.EntryItems)
            await CombineAsync(byName);
        using var entries = await RecordReader.OpenAsync(records.Scratch, byName);
        while (entries.HasRecord)
        {
            var key = entries.Key;
            for (; entries.IsAt(key.First) && entries.Key.Second == key.Second && _groupCount < MaxEqualHashes;
                await entries.AdvanceAsync())
            {
                if (entries.Position % 8192 == 0)
                    context.Progress("checking names", entries.Position, byName.Count);
                AddToGroup(entries);
            }

            for (int i = 0; i < _groupCount; i++)
            {
                var entry = _group[i];
                byTarget.AddStruct(
                    Keys.LinkBackref(entry.Link.Ino, key.First, entry.Pos),
                    entry.Link with { Ino = key.First },
                    entry.Name);
            }

            _groupCount = 0;
            await byTarget.SpillAsync();
            await records.Facts.SpillAsync();
        }
    }

    private static int BitOf(byte itemType) => 1 << (itemType / 4);

    private async ValueTask CombineAsync(RecordSorter byName)
    {
        using var items = await RecordReader.OpenAsync(records.Scratch, records.EntryItems);
        using var inodes = await RecordReader.OpenAsync(records.Scratch, records.Inodes);
        var best = new Entry();
        while (items.HasRecord)
        {
            ulong ino = items.Key.First;
            InodeRecord directory = default;
            for (; inodes.HasRecord && inodes.Key.First <= ino; await inodes.AdvanceAsync())
                directory = inodes.IsAt(ino) ? inodes.Head<InodeRecord>() : default;
            while (items.IsAt(ino))
            {
                if (await VoteAsync(items, best) && IsCredible(ino, best) && Accepts(ino, ref directory, best))
                {
                    byName.AddStruct(Keys.Dirent(ino, NameHash.Compute(best.Name), best.Pos), best.Link, best.Name);
                    await byName.SpillAsync();
                }

                await records.InventedDirectories.SpillAsync();
                await records.Facts.SpillAsync();
            }
        }
    }

    // Reads the items of one entry. Returns false if all are deletions.
    private async ValueTask<bool> VoteAsync(RecordReader items, Entry best)
    {
        var key = items.Key;
        (best.Votes, best.ItemTypes) = (0, 0);
        _deletions.Clear();
        for (; items.HasRecord && items.Key == key; await items.AdvanceAsync())
        {
            if (items.Position % 8192 == 0)
                context.Progress("combining entries", items.Position, records.EntryItems.Count);
            Vote(items, best);
        }

        return best.Votes > 0;
    }

    private void Vote(RecordReader items, Entry best)
    {
        var link = items.Head<LinkRecord>();
        var name = items.Tail<LinkRecord>();
        if (link.IsDeleted)
        {
            _deletions.Add(link);
            return;
        }

        int rank = best.Votes == 0 ? 1 : link.Rank(best.Link);
        if (best.Votes > 0 && link.Ino == best.Link.Ino && name.SequenceEqual(best.Name))
        {
            best.Votes++;
            best.ItemTypes |= BitOf(link.ItemType);
            best.Link = rank > 0 ? link : best.Link;
        }
        else if (best.Votes == 0 || (link.IsCertain && best.Link.IsCertain ? best.Votes == 1 : rank > 0))
        {
            best.Set(items.Key.Second, link, name);
            (best.Votes, best.ItemTypes) = (1, BitOf(link.ItemType));
        }
    }

    // An entry that may be stale is deleted if any of its items is missing from a place where nothing is lost.
    private bool IsCredible(ulong directory, Entry entry)
    {
        return entry.Link.IsCertain || (!IsDeleted(entry)
            && IsExplained(Keys.Dirent(directory, NameHash.Compute(entry.Name), entry.Pos))
            && IsExplained(Keys.Readdir(directory, entry.Pos))
            && IsExplained(Keys.LinkBackref(entry.Link.Ino, directory, entry.Pos)));

        bool IsExplained(in ItemKey key) =>
            (entry.ItemTypes & BitOf(key.Type)) != 0 || gaps.Admits(key, entry.Link.Seq);
    }

    // A rename that keeps the position deletes the back reference of the replaced inode, and the dirent of another
    // spelling. Those deletions do not concern the new entry.
    private bool IsDeleted(Entry entry)
    {
        foreach (var deletion in _deletions)
        {
            ulong own = deletion.ItemType == KeyType.Dirent ? NameHash.Compute(entry.Name) : entry.Link.Ino;
            if (deletion.Seq >= entry.Link.Seq && (deletion.ItemType == KeyType.Readdir || deletion.Ino == own))
                return true;
        }

        return false;
    }

    private bool Accepts(ulong ino, ref InodeRecord directory, Entry entry)
    {
        if (!directory.Exists && (entry.Link.IsCertain || !directory.IsDeleted))
        {
            directory = InodeRecord.Invent(FileMode.Directory, context.Options.Now);
            records.InventedDirectories.AddStruct(new ItemKey(KeyZone.Fs, ino, RebuildRecords.InodeType), directory);
        }

        if (!directory.IsDirectory)
            return false;

        // A directory with entries must stay, whatever its own items suggested.
        if (directory.Inode.Nlink == 0 || directory.IsDisposable)
        {
            if (!entry.Link.IsCertain)
                return false;
            (directory.Inode.Nlink, directory.IsDisposable) = (2, false);
            records.InventedDirectories.AddStruct(new ItemKey(KeyZone.Fs, ino, RebuildRecords.InodeType), directory);
        }

        if (ino == FormatConstants.RootIno)
            tree.SeeRootEntry(entry.Pos, entry.Name);
        if (!entry.Link.IsCertain && (directory.Damage & ~(FileDamage.Recovered | FileDamage.XattrsLost)) == 0)
            records.AddFact(ino, new InodeFact { Damage = FileDamage.EntriesLost });
        return true;
    }

    private void AddToGroup(RecordReader entries)
    {
        var link = entries.Head<LinkRecord>();
        var name = entries.Tail<LinkRecord>();
        for (int i = 0; i < _groupCount; i++)
        {
            if (!name.SequenceEqual(_group[i].Name))
                continue;
            records.AddFact(entries.Key.First, new InodeFact { Damage = FileDamage.EntriesLost });
            if (link.Rank(_group[i].Link) >= 0)
                _group[i].Set(entries.Key.Third, link, name);
            return;
        }

        if (_groupCount == _group.Count)
            _group.Add(new Entry());
        _group[_groupCount++].Set(entries.Key.Third, link, name);
    }

    private sealed class Entry
    {
        private readonly byte[] _name = new byte[FormatConstants.MaxNameBytes];
        private int _nameBytes;

        public ulong Pos { get; private set; }

        public LinkRecord Link { get; set; }

        public ReadOnlySpan<byte> Name => _name.AsSpan(0, _nameBytes);

        public int Votes { get; set; }

        public int ItemTypes { get; set; }

        public void Set(ulong pos, in LinkRecord link, ReadOnlySpan<byte> name)
        {
            (Pos, Link, _nameBytes) = (pos, link, name.Length);
            name.CopyTo(_name);
        }
    }
}

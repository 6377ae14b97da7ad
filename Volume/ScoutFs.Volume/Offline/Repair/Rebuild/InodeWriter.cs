using System;
using System.Threading.Tasks;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Repair.Sorting;
using ScoutFs.Volume.Offline.Repair.Target;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Repair.Rebuild;

/// <summary>Writes each inode with its derived fields and its items, derives the index items, and reports the files
/// that are affected.</summary>
/// <param name="context">The repair.</param>
/// <param name="records">The results of the earlier steps.</param>
/// <param name="names">Provides paths.</param>
/// <param name="tree">The new fs root.</param>
/// <param name="seq">The meta_seq of inodes that change, so that the change feed lists them.</param>
/// <param name="formatVersion">The volume's format version.</param>
internal sealed class InodeWriter(
    RepairContext context, RebuildRecords records, NameTree names, TreeWriter tree, ulong seq, ulong formatVersion)
{
    // An XattrHeader without a value, and the name.
    private static readonly byte[] MarkValue =
        [0, 0, (byte)DamageMark.Name.Length, 0, 0, 0, 0, 0, .. DamageMark.Name];

    private RecordReader _reader = null!;
    private ulong _ino;
    private InodeRecord _file;
    private InodeFact _sums;

    // The holes below this block become offline.
    private ulong _recallBlocks;
    private ItemKey? _mark;
    private (ulong Directory, byte[] Name)? _link;

    // The last extent, which the next may continue.
    private (ulong First, ulong Count, DataExtentItem Item) _extent;

    /// <summary>The srch entries, with hash, inode and ID as the parts of their keys.</summary>
    public RecordSorter SrchEntries { get; } = new(records.Scratch);

    /// <summary>Whether any block of the data device may have wrong data.</summary>
    public bool IsDataUnverified { get; init; }

    /// <summary>The number of inodes written.</summary>
    public long Inodes { get; private set; }

    /// <summary>Writes all items of the fs root.</summary>
    public async ValueTask RunAsync()
    {
        RecordSorter[] inputs =
        [
            records.Inodes, records.InventedDirectories, records.Facts, records.Attached, records.Links,
            records.Extents,
        ];
        using (_reader = await RecordReader.OpenAsync(records.Scratch, inputs))
        {
            long total = 0;
            Array.ForEach(inputs, input => total += input.Count);
            for (long reported = -1; _reader.HasRecord;)
            {
                if (reported != _reader.Position / 8192)
                    context.Progress("writing inodes", _reader.Position, total);
                reported = _reader.Position / 8192;
                await WriteInodeAsync();
            }
        }

        Array.ForEach(inputs, static input => input.Dispose());
        await tree.EndLeafAsync();
        using (records.Indexes)
            await WriteIndexesAsync();
    }

    private async ValueTask WriteInodeAsync()
    {
        (_ino, _file, _sums, _extent) = (_reader.Key.First, default, default, default);
        (_recallBlocks, _mark, _link) = (0, null, null);
        bool isUnreported = false;
        for (; _reader.IsAt(_ino) && _reader.Key.Type < KeyType.Inode; await _reader.AdvanceAsync())
        {
            if (_reader.Key.Type == RebuildRecords.FactType)
            {
                AddFact(_reader.Head<InodeFact>());
            }
            else if (_reader.Key.Type == RebuildRecords.LostNameType)
            {
                var type = (DirentType)_reader.Head<LinkRecord>().Type;
                byte[] path = await names.PathOfAsync(_reader.Key.Second, _reader.Tail<LinkRecord>().ToArray());
                context.Report(new AffectedFile(_ino, type <= DirentType.Socket ? type : null, path, FileDamage.Lost));
                isUnreported = false;
            }
            else
            {
                _file = _reader.Head<InodeRecord>();
                isUnreported = !_file.Exists && !_file.IsDeleted;
            }
        }

        if (isUnreported)
            context.Report(new AffectedFile(_ino, null, null, FileDamage.Lost));
        if (_file.Exists)
        {
            await WriteItemsAsync();
            return;
        }

        while (_reader.IsAt(_ino))
            await _reader.AdvanceAsync();
    }

    private void AddFact(in InodeFact fact)
    {
        _file.Damage |= fact.Damage;
        _sums.NameBytes += fact.NameBytes;
        _sums.Subdirectories += fact.Subdirectories;
        _sums.NextPos = Math.Max(_sums.NextPos, fact.NextPos);
        if (fact.SetsLinks)
            (_sums.SetsLinks, _sums.Links) = (true, fact.Links);
        BlockCounts cut = default;
        cut.Add(fact.CutFirst, fact.CutCount, fact.CutFlags, _file.Inode.Size);
        _file.Blocks.Online -= cut.Online;
        _file.Blocks.Covered -= cut.Covered;
    }

    private async ValueTask WriteItemsAsync()
    {
        await WriteInodeItemAsync();
        for (; _reader.IsAt(_ino); await _reader.AdvanceAsync())
        {
            if (_mark is { } mark && mark < _reader.Key)
                await WriteMarkAsync(mark);
            if (_reader.Key.Type == KeyType.DataExtent)
            {
                ulong count = _reader.Key.Third;
                await FillAsync(_reader.Key.Second - count + 1);
                await AddExtentAsync(_reader.Key.Second - count + 1, count, _reader.Head<DataExtentItem>());
                continue;
            }

            if (_reader.Key.Type == KeyType.LinkBackref && _file.Damage != FileDamage.None)
                _link ??= (_reader.Key.Second, _reader.Tail<DirentHeader>().ToArray());
            await tree.AddAsync(_reader.Key, _reader.Value);
            if (_reader.Key.Type == KeyType.Xattr && _reader.Key.Fourth == 0)
                await DeriveAsync(_reader.Key, _reader.Value);
        }

        if (_mark is { } last)
            await WriteMarkAsync(last);
        await FillAsync(ulong.MaxValue);
        await FlushExtentAsync();
        await records.Indexes.SpillAsync();
        if (_file.Damage == FileDamage.None)
            return;
        byte[] path = _link is var (directory, name) ? await names.PathOfAsync(directory, name) : [(byte)'/'];
        context.Report(new AffectedFile(_ino, (DirentType)_file.Type, path, _file.Damage));
        if (_ino == FormatConstants.RootIno
            && (_file.Damage & (FileDamage.XattrsLost | FileDamage.AttributesLost)) != 0)
        {
            context.Note(
                "The root directory may have lost its xattrs. Review the volume settings, such as the revoked hosts, "
                + "fencing and the ID mapping. An archiver may report a rollback; it then starts a new catalogue. To "
                + "restore files, add --from with the earlier number that it names.");
        }
    }

    private ValueTask WriteInodeItemAsync()
    {
        ref var inode = ref _file.Inode;
        var found = inode;
        bool isLinked = _ino == FormatConstants.RootIno || (_sums.SetsLinks ? _sums.Links > 0 : inode.Nlink > 0);
        if (_file.IsDirectory)
            FinishDirectory(isLinked);
        else if (_sums.SetsLinks)
            inode.Nlink = _sums.Links;
        if (!isLinked)
            _file.Damage = FileDamage.None;
        if (_file.Type == (byte)DirentType.Regular && isLinked)
            FinishRegular();
        else if (isLinked)
            (inode.OnlineBlocks, inode.OfflineBlocks) = (0, 0);
        if (_file.Damage != FileDamage.Recovered)
            _file.Damage &= ~FileDamage.Recovered;
        if (_file.Damage is not (FileDamage.None or FileDamage.Recovered) || inode.MetaSeq > seq
            || !Disk.Bytes(in found).SequenceEqual(Disk.Bytes(in inode)))
        {
            (inode.MetaSeq, inode.Version) = (seq, inode.Version + 1);
        }

        inode.DataSeq = Math.Min(inode.DataSeq, seq);
        records.Indexes.Add(Keys.MetaSeqIndex(inode.MetaSeq, _ino));
        if (_file.Type == (byte)DirentType.Regular)
            records.Indexes.Add(Keys.DataSeqIndex(inode.DataSeq, _ino));
        if (!isLinked)
            records.Indexes.Add(Keys.Orphan(_ino));
        Inodes++;
        return tree.AddAsync(
            Keys.Inode(_ino),
            Disk.Bytes(in inode)[..(formatVersion >= 2 ? InodeItem.Version2Bytes : InodeItem.Version1Bytes)]);
    }

    private void FinishDirectory(bool isLinked)
    {
        ref var inode = ref _file.Inode;
        ulong nameBytes = _sums.NameBytes - (_ino == FormatConstants.RootIno ? names.AddedRootBytes : 0);
        if (nameBytes < inode.Size || (nameBytes > inode.Size && _file.IsFromDamagedVolume))
            _file.Damage |= FileDamage.EntriesLost;
        inode.Size = _sums.NameBytes;
        inode.Nlink = isLinked ? (uint)(2 + _sums.Subdirectories) : 0;
        inode.NextReaddirPos = Math.Max(Math.Max(inode.NextReaddirPos, _sums.NextPos), 2);
    }

    private void FinishRegular()
    {
        ref var inode = ref _file.Inode;
        var blocks = _file.Blocks;
        ulong holes = BlockCounts.BlocksOf(inode.Size) - blocks.Covered;
        if (blocks.Online < inode.OnlineBlocks || blocks.Offline < inode.OfflineBlocks)
        {
            bool isRecalled = _file.CanRecall && holes > 0;
            _file.Damage |= isRecalled ? FileDamage.Offline : FileDamage.DataLost;
            _recallBlocks = isRecalled ? BlockCounts.BlocksOf(inode.Size) : 0;
            blocks.Offline += isRecalled ? holes : 0;
        }
        else if (_file.IsFromDamagedVolume
            && (blocks.Online != inode.OnlineBlocks || blocks.Offline != inode.OfflineBlocks))
        {
            _file.Damage |= FileDamage.Unverified;
        }

        if (IsDataUnverified && blocks.Online > 0)
            _file.Damage |= FileDamage.DataUnverified;
        (inode.OnlineBlocks, inode.OfflineBlocks) = (blocks.Online, blocks.Offline);
        if ((_file.Damage & DamageMark.Kinds) == 0)
            return;

        // Offline data is staged by its version.
        if (blocks.Offline == 0)
            (inode.DataVersion, inode.DataSeq) = (inode.DataVersion + DamagedVersion.VersionStep, seq);
        if (_file.HasMark)
            return;
        _mark = Keys.Xattr(_ino, XattrName.Hash(DamageMark.Name), inode.NextXattrId, 0);
        inode.NextXattrId++;
    }

    private async ValueTask WriteMarkAsync(ItemKey key)
    {
        _mark = null;
        await tree.AddAsync(key, MarkValue);
        await DeriveAsync(key, MarkValue);
    }

    // The first part holds the name, and the whole value of a total.
    private ValueTask DeriveAsync(in ItemKey key, ReadOnlySpan<byte> part)
    {
        var name = part.Slice(Disk.SizeOf<XattrHeader>(), Disk.Ref<XattrHeader>(part).NameLen);
        var tags = XattrName.TagsOf(name);
        if ((tags & XattrTags.Indx) != 0 && XattrName.TryParseIndex(name, out byte major, out ulong minor))
            records.Indexes.Add(Keys.XattrIndex(major, minor, _ino, key.Third));
        if ((tags & XattrTags.Totl) != 0 && XattrName.TryParseTotal(name, out ulong a, out ulong b, out ulong c)
            && XattrName.TryParseNumber(part[(Disk.SizeOf<XattrHeader>() + name.Length)..], out ulong number))
        {
            records.Indexes.AddStruct(Keys.XattrTotal(a, b, c), new XattrTotalItem { Total = number, Count = 1 });
        }

        if ((tags & XattrTags.Srch) == 0)
            return records.Indexes.SpillAsync();
        SrchEntries.Add(new ItemKey(0, XattrName.SrchHash(name), 0, _ino, key.Third));
        return SrchEntries.SpillAsync();
    }

    private ValueTask FillAsync(ulong nextBlock)
    {
        ulong first = _extent.First + _extent.Count;
        ulong end = Math.Min(nextBlock, _recallBlocks);
        return first < end
            ? AddExtentAsync(first, end - first, new DataExtentItem { Flags = DataExtentItem.FlagOffline })
            : default;
    }

    private ValueTask AddExtentAsync(ulong first, ulong count, DataExtentItem item)
    {
        var (lastFirst, lastCount, last) = _extent;
        if (lastCount > 0 && first == lastFirst + lastCount && item.Flags == last.Flags
            && item.Blkno.Value == (last.Blkno.Value == 0 ? 0 : last.Blkno.Value + lastCount))
        {
            _extent.Count += count;
            return default;
        }

        var flushed = FlushExtentAsync();
        _extent = (first, count, item);
        return flushed;
    }

    private ValueTask FlushExtentAsync() => _extent.Count == 0
        ? default
        : tree.AddAsync(
            Keys.DataExtent(_ino, _extent.First + _extent.Count - 1, _extent.Count), Disk.Bytes(in _extent.Item));

    private async ValueTask WriteIndexesAsync()
    {
        using var reader = await RecordReader.OpenAsync(records.Scratch, records.Indexes);
        while (reader.HasRecord)
        {
            if (reader.Position % 8192 == 0)
                context.Progress("writing indexes", reader.Position, records.Indexes.Count);
            var key = reader.Key;
            if (key.Zone != KeyZone.XattrTotal)
            {
                await tree.AddAsync(key, reader.Value);
                await reader.AdvanceAsync();
                continue;
            }

            XattrTotalItem sum = default;
            for (; reader.HasRecord && reader.Key == key; await reader.AdvanceAsync())
                (sum.Total, sum.Count) = (sum.Total + reader.Head<XattrTotalItem>().Total, sum.Count + 1);
            await tree.AddAsync(key, Disk.Bytes(in sum));
        }
    }
}

using System;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Check.Items;
using ScoutFs.Volume.Offline.Repair.Sorting;
using ScoutFs.Volume.Offline.Repair.Source;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Repair.Rebuild;

/// <summary>Reads the salvaged items once, decides about each inode from its own items, and distributes them to the
/// sorters. Derived items are dropped.</summary>
#pragma warning disable CA1001 // RunAsync disposes of the fields; a repair that fails drops all scratch space.
internal sealed class InodeSalvage
#pragma warning restore CA1001
{
    private const int MaxWaitingExtents = 1024;
    private const int MetaSeqOffset = 8;
    private const int BlockBytes = FormatConstants.SmallBlockBytes;

    private readonly RepairContext _context;
    private readonly SourceVolume _source;
    private readonly RebuildRecords _records;
    private readonly ForestGaps _gaps;
    private readonly bool _isDamaged;
    private readonly ulong _formatVersion;
    private readonly IndexEvidence _index;
    private readonly LeafWitnesses _witnesses;
    private readonly XattrSalvage _xattrs;
    private readonly ExtentSalvage _extents;
    private readonly byte[] _target = new byte[FormatConstants.MaxSymlinkBytes];
    private byte[] _lastRule = [];
    private bool _hasRoot;
    private long _newestSec;

    // The inode whose items are being read; 0 before the first.
    private ulong _ino;
    private InodeRecord _file;
    private Seen _seen;

    /// <summary>Prepares the pass.</summary>
    /// <param name="context">The repair.</param>
    /// <param name="source">The corrupt device.</param>
    /// <param name="records">Receives the results.</param>
    /// <param name="formatVersion">The volume's format version.</param>
    /// <param name="damage">What the data device has lost.</param>
    /// <param name="dataBlocks">No extent lies beyond this block.</param>
    public InodeSalvage(
        RepairContext context,
        SourceVolume source,
        RebuildRecords records,
        ulong formatVersion,
        DataDamage damage,
        ulong dataBlocks)
    {
        (_context, _source, _records, _formatVersion) = (context, source, records, formatVersion);
        (_gaps, _isDamaged) = (source.Survey.Gaps, source.IsDamaged);
        _index = new IndexEvidence(records.Scratch, _gaps);
        _witnesses = new LeafWitnesses(records.Scratch);
        _xattrs = new XattrSalvage(records.Attached);
        _extents = new ExtentSalvage(records, damage, dataBlocks, context.Options.KeepUnproven);
    }

    /// <summary>Whether inodes and the index disagree where nothing seemed to be lost.</summary>
    public bool HasContradiction { get; private set; }

    // Nothing that belongs to an inode changes without the inode item, except while the inode is being deleted.
    private ulong SettledSeq =>
        _file.Exists && _seen.Currency == Currency.Current && _file.Inode.Nlink > 0 ? _seen.InodeSeq : ulong.MaxValue;

    /// <summary>Runs the pass.</summary>
    public async ValueTask RunAsync()
    {
        using var index = _index;
        using var witnesses = _witnesses;
        using var found = new RecordSorter(_records.Scratch);
        if (_source.Search is { } search)
            await search.LoadAsync(_context, _records.Scratch, found, witnesses, _extents);
        using var foundItems = await RecordReader.OpenAsync(_records.Scratch, found);
        var items = await SalvagedItems.OpenAsync(_source.Blocks, _source.Survey, foundItems);
        for (int step = 0; await items.MoveNextAsync(); step++)
        {
            if (step % 64 == 0)
                await SpillAsync();
            if (step % 8192 == 0)
                _context.Progress("reading items", items.Position, _source.Survey.Items + found.Count);
            if (items.Key.Zone == KeyZone.Fs && RebuildRecords.IsValidIno(items.Key.First))
            {
                if (items.Key.First != _ino)
                    await MoveToAsync(items.Key.First);
                if (!IsUncommitted(items) || items.TryFallBack())
                    Add(items.Key, items.Version, items.Value);
            }
            else if (items.Key.Zone == KeyZone.InodeIndex && _isDamaged)
            {
                await _index.AddAsync(items.Key, items.Version);
            }
            else if (items.Key.Zone == KeyZone.Quota && !items.Version.IsDeleted)
            {
                AddQuotaRule(items.Key, items.Value);
            }
        }

        await MoveToAsync(ulong.MaxValue);
        _records.NewestChange = _newestSec > 0 ? DateTimeOffset.FromUnixTimeSeconds(_newestSec) : null;
        if (!_hasRoot)
            Emit(FormatConstants.RootIno, InodeRecord.Invent(FileMode.Directory, _context.Options.Now));
        var rules = new KeyRange(new ItemKey(KeyZone.Quota, 0, 0), new ItemKey(KeyZone.XattrTotal, 0, 0).Previous());
        if (_formatVersion >= 2 && _gaps.MayHide(rules))
            _context.Note("Quota rules may be missing or outdated. Review them with \"scoutfs quota-list\".");
    }

    private async ValueTask SpillAsync()
    {
        await _records.Inodes.SpillAsync();
        await _records.Attached.SpillAsync();
        await _records.EntryItems.SpillAsync();
        await _records.Claims.SpillAsync();
        await _records.Indexes.SpillAsync();
    }

    private async ValueTask MoveToAsync(ulong ino)
    {
        if (_ino != 0)
            End();
        (_ino, _file, _seen) = (ino, default, default);
        _xattrs.Begin();
        _extents.Begin(ino);
        if (!_isDamaged)
            return;
        await _witnesses.MoveToAsync(Keys.Inode(ino));
        await _index.FinishAsync();
        while (_index.NextIno < ino)
        {
            ulong indexed = _index.NextIno;
            await _index.LoadAsync(indexed);
            if (_index.ProvesExistence)
                Emit(indexed, default);
            HasContradiction |= IsMissingForNoReason(indexed) || _index.IsAmbiguous;
            await _records.Inodes.SpillAsync();
        }

        await _index.LoadAsync(ino);
        HasContradiction |= _index.IsAmbiguous;
    }

    private void AddQuotaRule(in ItemKey key, ReadOnlySpan<byte> value)
    {
        if (_formatVersion < 2 || value.Length != Disk.SizeOf<QuotaRuleItem>()
            || key != Keys.QuotaRule(Fnv1a.Hash64(value), key.Third)
            || ItemsQuota.FaultOf(Disk.Ref<QuotaRuleItem>(value)) is not null)
        {
            _context.Note("An invalid quota rule was removed. Review the rules with \"scoutfs quota-list\".");
        }
        else if (!value.SequenceEqual(_lastRule))
        {
            _records.Indexes.Add(key, value);
            _lastRule = value.ToArray();
        }
    }

    // A crash leaves blocks with changes that never happened. Nothing marks them, but the index may contradict them.
    private bool IsUncommitted(SalvagedItems items)
    {
        if (items.Version.IsCommitted)
            return false;
        if (items.Key.Type != KeyType.Inode)
            return items.Version.Seq > SettledSeq;
        var committed = items.CommittedValue;
        if (committed.Length < InodeItem.Version1Bytes)
            return false;

        // Only an inode item replaces a committed inode without the support of the index.
        var currency = _index.Judge(KeyType.MetaSeq, Disk.Ref<Le64>(committed, MetaSeqOffset), needsProof: false);
        InodeRecord newer = default;
        items.Value[..Math.Min(items.Value.Length, InodeItem.Version2Bytes)].CopyTo(Disk.MutableBytes(ref newer.Inode));
        return currency == Currency.Current || (currency == Currency.Unknown && !newer.Exists);
    }

    private void Add(in ItemKey key, ItemVersion version, ReadOnlySpan<byte> value)
    {
        if (key.Type == KeyType.Inode)
        {
            if (!_file.Exists)
                AddInode(version, value);
            return;
        }

        if (_seen.IsContradicted && version.Origin == ItemOrigin.Found)
            (version.IsCertain, version.Origin) = (false, ItemOrigin.Unaccounted);
        if (!version.IsCertain && SettledSeq is not ulong.MaxValue and ulong settled)
        {
            var range = new KeyRange(key, key);
            version.IsCertain = version.Seq == settled || (version.IsCommitted && !_gaps.Fs.Overlaps(range)
                && _gaps.LostLogSeq(range, settled) <= version.Seq);
        }

        if (key.Type is KeyType.Dirent or KeyType.Readdir or KeyType.LinkBackref)
            AddEntryItem(key, version, value);
        _seen.HasLaterDeletion |= version.IsDeleted && version.Seq > _seen.InodeSeq;
        if (version.IsDeleted)
            return;
        _seen.HasItems = true;
        _seen.HasCertainItems |= version.IsCertain;
        _seen.HasCommittedItems |= version.IsCommitted;
        if (key.Type == KeyType.Xattr)
            _xattrs.Add(key, version, value);
        else if (key.Type == KeyType.Symlink)
            AddTargetPart(key, value);
        else if (key.Type == KeyType.DataExtent)
            AddExtent(key, version, value);
    }

    private void AddInode(in ItemVersion version, ReadOnlySpan<byte> value)
    {
        _seen.IsDeleted = version.IsDeleted;
        if (value.Length is not (InodeItem.Version1Bytes or InodeItem.Version2Bytes))
            return;
        ref var inode = ref _file.Inode;
        value.CopyTo(Disk.MutableBytes(ref inode));
        inode.Mode &= FileMode.TypeMask | FileMode.PermissionMask;
        inode.Flags &= InodeItem.FlagTruncate | (_formatVersion >= 2 ? InodeItem.FlagRetention : 0);
        if (_ino == FormatConstants.RootIno && !_file.IsDirectory)
            _file = default;
        if (inode.Ctime.Sec > _newestSec && _context.IsPlausible(inode.Ctime))
            _newestSec = inode.Ctime.Sec;
        _seen.InodeSeq = version.Seq;
        _seen.IsRecovered = !version.IsCertain;
        _seen.Currency = version.IsCertain && version.Origin == ItemOrigin.Reachable
            ? Currency.Current
            : _index.Judge(KeyType.MetaSeq, inode.MetaSeq, needsProof: version.IsCertain);
        if (_seen.Currency == Currency.Unknown && version.IsCertain)
            _seen.Currency = Currency.Current;
        if (_seen.Currency == Currency.Unknown && !version.IsCommitted && _witnesses.ShowsDeletion(version))
            (_seen.Currency, _seen.IsShownDeleted) = (Currency.Outdated, true);

        // Either its leaf or the index is not what it seemed to be, so the inode is neither trusted nor deleted.
        _seen.IsContradicted = version.IsCertain && _seen.Currency == Currency.Outdated;

        // A reachable item that no lost log tree can have replaced needed no recovery.
        if (_seen.Currency == Currency.Current && version.IsCommitted)
            _seen.IsRecovered = false;
    }

    private void AddEntryItem(in ItemKey key, in ItemVersion version, ReadOnlySpan<byte> value)
    {
        bool isBackref = key.Type == KeyType.LinkBackref;
        ulong directory = isBackref ? key.Second : key.First;
        ulong pos = key.Type == KeyType.Readdir ? key.Second : key.Third;
        var link = new LinkRecord
        {
            Ino = isBackref ? key.First : key.Second,
            Seq = version.Seq,
            ItemType = key.Type,
            IsCertain = version.IsCertain,
            IsDeleted = version.IsDeleted,
        };
        var name = value[Math.Min(value.Length, Disk.SizeOf<DirentHeader>())..];
        if (!RebuildRecords.IsValidIno(directory) || pos is < 2 or >= long.MaxValue
            || (version.IsDeleted
                ? _gaps.IsEmpty
                : name.Length is 0 or > FormatConstants.MaxNameBytes || !ItemsDirectories.IsNameAllowed(name)))
        {
            return;
        }

        if (!version.IsDeleted)
        {
            var header = Disk.Ref<DirentHeader>(value);
            (link.Ino, link.Type) = (isBackref ? key.First : header.Ino, header.Type);
            if (!RebuildRecords.IsValidIno(link.Ino))
                return;
            _seen.HasEntries |= !isBackref;
            _seen.HasName |= isBackref;
            _seen.IsNamedDirectory |= isBackref && link.Type == (byte)DirentType.Directory;
            _records.See(Math.Max(directory, link.Ino));
        }

        _records.EntryItems.AddStruct(new ItemKey(KeyZone.Fs, directory, 0, pos), link, name);
    }

    private void AddTargetPart(in ItemKey key, ReadOnlySpan<byte> value)
    {
        int at = _seen.TargetBytes;
        if (key.Second >= 5 || (int)key.Second.Value * FormatConstants.MaxValueBytes != at
            || at + value.Length > _target.Length)
        {
            return;
        }

        value.CopyTo(_target.AsSpan(at));
        _seen.TargetBytes += value.Length;
    }

    private void AddExtent(in ItemKey key, in ItemVersion version, ReadOnlySpan<byte> value)
    {
        _extents.Add(key, version, value);
        if (_extents.Count == MaxWaitingExtents && _file.Type == (byte)DirentType.Regular
            && _seen.Currency == Currency.Current
            && !_gaps.MayHide(KeyRange.OfInode(_ino, KeyType.DataExtent, KeyType.DataExtent), SettledSeq))
        {
            _extents.Drain(ref _file);
        }
    }

    private void End()
    {
        _xattrs.End();
        bool isInvented = !_file.Exists;
        HasContradiction |= _seen.IsContradicted || (isInvented && _isDamaged && IsMissingForNoReason(_ino));
        bool isDeleted = _ino != FormatConstants.RootIno && IsDeleted();
        if (isDeleted)
            _file = default;
        else if (isInvented)
            Invent();
        else
            Assess();
        if (_file.Type == (byte)DirentType.Symlink)
            EndSymlink();
        if (_file.Type == (byte)DirentType.Regular)
            EndRegular(isInvented);
        else
            _extents.Reject();
        _records.See(_ino);
        _file.IsDeleted = isDeleted;
        _file.HasMark = _xattrs.HasMark;
        _file.Inode.NextXattrId = Math.Max(Math.Min(_file.Inode.NextXattrId, long.MaxValue), _xattrs.NextId);
        if (!isDeleted || _seen.HasItems || _isDamaged)
            Emit(_ino, _file);
    }

    private bool IsMissingForNoReason(ulong ino) =>
        _index.ProvesExistence && !_gaps.MayHide(KeyRange.OfInode(ino, KeyType.Inode, KeyType.Inode));

    private bool IsDeleted()
    {
        if (_seen.IsContradicted)
            return false;
        if (_file.Exists)
            return _seen.Currency == Currency.Outdated && _index.IsComplete && !_index.SuggestsExistence;
        if (_seen.HasCertainItems || (_isDamaged && _index.ProvesExistence))
            return false;
        return _seen.IsDeleted || _index.IsComplete || !_seen.HasCommittedItems;
    }

    private void Assess()
    {
        ref var inode = ref _file.Inode;

        // Without a name, it is not an unchanged file whose items have all survived.
        if (_seen.Currency == Currency.Unknown && !_seen.HasName && _seen.HasLaterDeletion)
            _seen.Currency = Currency.Outdated;
        if (_seen.Currency != Currency.Current)
        {
            _file.Damage = _seen.Currency == Currency.Outdated ? FileDamage.Outdated : FileDamage.Unverified;
            _file.IsDisposable = _seen.Currency == Currency.Outdated && !_file.IsDirectory
                && (_seen.IsShownDeleted || !_index.SuggestsExistence);
        }
        else if (_isDamaged)
        {
            var all = KeyRange.OfInode(_ino, KeyType.Xattr, KeyType.DataExtent);
            if (_seen.IsRecovered || _gaps.MayHide(all, SettledSeq)
                || _gaps.IsCorrected(all with { First = Keys.Inode(_ino) }))
            {
                _file.Damage = FileDamage.Recovered;
            }

            var xattrs = KeyRange.OfInode(_ino, KeyType.Xattr, KeyType.Xattr);
            if (inode.NextXattrId > 0 && _gaps.MayHide(xattrs, SettledSeq))
                _file.Damage |= FileDamage.XattrsLost;
        }

        _file.IsFromDamagedVolume = _isDamaged;
        if (_xattrs.HasDropped)
            _file.Damage |= FileDamage.XattrsLost;

        // Linux scoutfs leaks a new inode when two mounts create the same name. It is deleted like an orphan.
        if (_gaps.IsEmpty && !_seen.HasName && !_seen.HasEntries && _extents.Count == 0 && _xattrs.NextId == 0
            && inode.Size == 0)
        {
            _file.IsDisposable = true;
        }
    }

    // An empty file or a device without its number would only hide the loss.
    private void Invent()
    {
        var copy = _xattrs.FindCopy();
        bool isDirectory = _ino == FormatConstants.RootIno || _seen.HasEntries || _seen.IsNamedDirectory;
        uint typeBits = isDirectory ? FileMode.Directory
            : _seen.TargetBytes > 0 ? FileMode.Symlink
            : _extents.WrittenEnd > 0 || copy is not null ? FileMode.Regular
            : 0;
        _file = typeBits == 0 ? default : InodeRecord.Invent(typeBits, _context.Options.Now);
        if (typeBits != FileMode.Regular)
            return;
        ref var inode = ref _file.Inode;
        ulong blocks = _extents.WrittenEnd;
        inode.Size = Math.Min(blocks, long.MaxValue / BlockBytes) * BlockBytes;
        inode.OnlineBlocks = blocks;
        if (copy is not { } archived)
            return;
        if (blocks == 0 || blocks == BlockCounts.BlocksOf(archived.SizeBytes))
            inode.Size = archived.SizeBytes;
        inode.DataVersion = archived.Version;
        inode.OfflineBlocks = blocks == 0 ? BlockCounts.BlocksOf(archived.SizeBytes) : 0;
    }

    private void EndSymlink()
    {
        var target = _target.AsSpan(0, _seen.TargetBytes);
        if (target.IsEmpty || target.IndexOf((byte)0) != target.Length - 1)
        {
            _file = default;
            return;
        }

        _file.Inode.Size = (ulong)target.Length;
        for (int part = 0; !target.IsEmpty; part++)
        {
            int length = Math.Min(target.Length, FormatConstants.MaxValueBytes);
            _records.Attached.Add(Keys.Symlink(_ino, (ulong)part), target[..length]);
            target = target[length..];
        }
    }

    private void EndRegular(bool isInvented)
    {
        ref var inode = ref _file.Inode;
        var dataCurrency = isInvented || _seen.Currency == Currency.Current
            ? Currency.Current
            : _index.Judge(KeyType.DataSeq, inode.DataSeq, needsProof: true);
        bool isDataUnchanged = !isInvented && _seen.Currency != Currency.Unknown && !_extents.AreAllCertain
            && _xattrs.FindCopy() is null && dataCurrency == Currency.Current;
        _extents.End(
            ref _file,
            new ExtentEvidence(isInvented ? null : _seen.Currency, _seen.InodeSeq, isDataUnchanged, dataCurrency));
        if (_extents.HasNewerData)
            return;
        _file.CanRecall = inode.OfflineBlocks > 0;

        // Parsing the tag is slow, and only a file that may lose an extent needs it.
        if (!_file.CanRecall && !isInvented && (_extents.HasDoubtful || _file.Blocks.Online < inode.OnlineBlocks))
            _file.CanRecall = _xattrs.FindCopy() == new ArchivedCopy(inode.DataVersion, inode.Size);
    }

    private void Emit(ulong ino, in InodeRecord file)
    {
        _hasRoot |= ino == FormatConstants.RootIno && file.Exists;
        _records.See(ino);
        _records.Inodes.AddStruct(
            new ItemKey(KeyZone.Fs, ino, file.Exists ? RebuildRecords.InodeType : RebuildRecords.GoneType), file);
    }

    // What the items of the current inode have shown so far.
    private struct Seen
    {
        public ulong InodeSeq;
        public Currency Currency;
        public int TargetBytes;
        public bool IsDeleted;
        public bool IsShownDeleted;
        public bool IsRecovered;
        public bool IsContradicted;
        public bool HasLaterDeletion;
        public bool HasItems;
        public bool HasCertainItems;
        public bool HasCommittedItems;
        public bool HasEntries;
        public bool HasName;
        public bool IsNamedDirectory;
    }
}

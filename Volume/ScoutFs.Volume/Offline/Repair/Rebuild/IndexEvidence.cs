using System;
using System.Collections.Generic;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Repair.Sorting;
using ScoutFs.Volume.Offline.Repair.Source;

namespace ScoutFs.Volume.Offline.Repair.Rebuild;

/// <summary>Whether a version of an inode is its last.</summary>
internal enum Currency
{
    /// <summary>There is no telling.</summary>
    Unknown,

    /// <summary>It is.</summary>
    Current,

    /// <summary>The inode was changed or deleted later.</summary>
    Outdated,
}

/// <summary>Uses the meta_seq and data_seq indexes as a second record of which inodes exist and when they last
/// changed. Their items are in other leaves than the inodes, so they usually survive.</summary>
internal sealed class IndexEvidence(ScratchSpace scratch, ForestGaps gaps) : IDisposable
{
    private readonly RecordSorter _byIno = new(scratch);
    private readonly List<(byte Type, ulong Seq, ItemVersion Version)> _items = [];
    private RecordReader? _reader;
    private ulong _ino;

    /// <summary>Whether no item of the meta_seq index can be lost.</summary>
    public bool IsComplete { get; } =
        !gaps.Overlaps(new KeyRange(Keys.MetaSeqIndex(0, 0), Keys.MetaSeqIndex(ulong.MaxValue, ulong.MaxValue)));

    /// <summary>Whether the index proves that the loaded inode exists.</summary>
    public bool ProvesExistence => Has(certainOnly: true);

    /// <summary>Whether the index has any sign that the loaded inode exists.</summary>
    public bool SuggestsExistence => Has(certainOnly: false);

    /// <summary>Whether an index has the loaded inode twice, although no deletion of either item seems to be lost.
    /// </summary>
    public bool IsAmbiguous { get; private set; }

    /// <summary>The least inode above the loaded one that has an index item.</summary>
    public ulong NextIno => _reader is { HasRecord: true } ? _reader.Key.First.Value : ulong.MaxValue;

    /// <summary>Adds an index item.</summary>
    public ValueTask AddAsync(in ItemKey key, in ItemVersion version)
    {
        if (RebuildRecords.IsValidIno(key.Third))
            _byIno.AddStruct(new ItemKey(KeyZone.Fs, key.Third, key.Type, key.Second), version);
        return _byIno.SpillAsync();
    }

    /// <summary>Ends the input.</summary>
    public async ValueTask FinishAsync() => _reader ??= await RecordReader.OpenAsync(scratch, _byIno);

    /// <summary>Loads the items of an inode, which is at most <see cref="NextIno"/>.</summary>
    public async ValueTask LoadAsync(ulong ino)
    {
        (_ino, IsAmbiguous) = (ino, false);
        _items.Clear();
        for (byte? liveType = null; _reader!.IsAt(ino); await _reader.AdvanceAsync())
        {
            var version = _reader.Head<ItemVersion>();
            _items.Add((_reader.Key.Type, _reader.Key.Second, version));
            if (!version.IsCertain || version.IsDeleted)
                continue;
            IsAmbiguous |= liveType == _reader.Key.Type;
            liveType = _reader.Key.Type;
        }
    }

    /// <summary>Judges a seq of the loaded inode.</summary>
    /// <param name="type">The key type of the index.</param>
    /// <param name="seq">The inode's meta_seq or data_seq.</param>
    /// <param name="needsProof">Ignore items that may be stale or uncommitted.</param>
    public Currency Judge(byte type, ulong seq, bool needsProof)
    {
        bool isListed = false;
        bool isReplaced = false;
        ulong? liveSeq = null;
        foreach (var (itemType, itemSeq, version) in _items)
        {
            if (itemType != type)
                continue;
            bool isLive = version.IsCertain && !version.IsDeleted;
            if (isLive)
                liveSeq = itemSeq;
            isListed |= itemSeq == seq && !version.IsDeleted;
            if (version.IsCertain || !needsProof)
                isReplaced |= itemSeq == seq ? version.IsDeleted : itemSeq > seq || isLive;
        }

        // The items ascend, so of two the later one decides.
        if (liveSeq == seq)
            return Currency.Current;
        var key = new ItemKey(KeyZone.InodeIndex, 0, type, seq, _ino);
        isReplaced |= !isListed && !gaps.MayHide(new KeyRange(key, key));
        return isReplaced ? Currency.Outdated : Currency.Unknown;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _reader?.Dispose();
        _byIno.Dispose();
    }

    private bool Has(bool certainOnly)
    {
        foreach (var (type, _, version) in _items)
        {
            if (type == KeyType.MetaSeq && !version.IsDeleted && (version.IsCertain || !certainOnly))
                return true;
        }

        return false;
    }
}

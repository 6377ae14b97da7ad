using System;
using System.Buffers;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Repair.Sorting;
using ScoutFs.Volume.Offline.Repair.Source;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Repair.Rebuild;

/// <summary>Assembles the xattrs of one inode at a time, and passes on those that are whole and valid.</summary>
internal sealed class XattrSalvage(RecordSorter into)
{
    private const int PartBytes = FormatConstants.MaxValueBytes;
    private const int HeaderBytes = 8;

    private readonly ArrayBufferWriter<byte> _tag = new();
    private Xattr _current = new();

    // Held back, because a later xattr with the same name replaces it.
    private Xattr _previous = new();

    /// <summary>One more than the greatest ID.</summary>
    public ulong NextId { get; private set; }

    /// <summary>Whether an xattr was dropped.</summary>
    public bool HasDropped { get; private set; }

    /// <summary>Whether the inode has the <see cref="DamageMark"/>.</summary>
    public bool HasMark { get; private set; }

    /// <summary>Parses the archiver's tag; null if there is none.</summary>
    public ArchivedCopy? FindCopy() => _tag.WrittenCount == 0 ? null : ArchivedCopy.TryParse(_tag.WrittenMemory);

    /// <summary>Starts the next inode.</summary>
    public void Begin()
    {
        (NextId, HasDropped, HasMark) = (0, false, false);
        _tag.ResetWrittenCount();
    }

    /// <summary>Takes a part.</summary>
    public void Add(in ItemKey key, in ItemVersion version, ReadOnlySpan<byte> value)
    {
        var xattr = _current;
        if (key.Fourth == 0)
        {
            HasDropped |= xattr.Length > 0;
            (xattr.Key, xattr.Version, xattr.Length) = (key, version, 0);
        }
        else if (xattr.Length != key.Fourth * PartBytes || key with { Fourth = 0 } != xattr.Key
            || (version.Seq != xattr.Version.Seq && !(version.IsCertain && xattr.Version.IsCertain)))
        {
            // Without proof, only parts that were written together belong to one value.
            HasDropped |= version.IsCertain || xattr.Length > 0;
            xattr.Length = 0;
            return;
        }

        value.CopyTo(xattr.Bytes.AsSpan(xattr.Length));
        xattr.Length += value.Length;
        if (value.Length == PartBytes && xattr.Length < xattr.TotalBytes)
            return;
        if (!IsValid(xattr))
        {
            (HasDropped, xattr.Length) = (true, 0);
            return;
        }

        if (_previous.Length > 0 && _previous.Name.SequenceEqual(xattr.Name))
            (HasDropped, _previous.Length) = (true, 0);
        Flush();
        (_previous, _current) = (xattr, _previous);
    }

    /// <summary>Passes on the last xattr of the inode.</summary>
    public void End()
    {
        HasDropped |= _current.Length > 0;
        _current.Length = 0;
        Flush();
    }

    private static bool IsValid(Xattr xattr)
    {
        if (xattr.Length <= HeaderBytes || xattr.Length != xattr.TotalBytes || xattr.Name.IsEmpty
            || XattrName.Hash(xattr.Name) != xattr.Key.Second || xattr.Key.Third >= long.MaxValue)
        {
            return false;
        }

        xattr.Header.Pad = default;
        var tags = XattrName.TagsOf(xattr.Name);
        if ((tags & XattrTags.Indx) != 0 && !(xattr.Value.IsEmpty && XattrName.TryParseIndex(xattr.Name, out _, out _)))
            return false;
        if ((tags & XattrTags.Totl) == 0)
            return true;

        // Linux scoutfs ignores a final newline, and everything from a NUL on (format §10.9).
        var number = xattr.Value;
        number = number.IndexOf((byte)0) is >= 0 and int end ? number[..end] : number;
        number = number.EndsWith((byte)'\n') ? number[..^1] : number;
        xattr.Header.ValLen = (ushort)number.Length;
        xattr.Length = xattr.TotalBytes;
        return XattrName.TryParseTotal(xattr.Name, out _, out _, out _) && XattrName.TryParseNumber(number, out _);
    }

    private void Flush()
    {
        var xattr = _previous;
        if (xattr.Length == 0)
            return;
        var key = xattr.Key;
        for (int at = 0; at < xattr.Length; at += PartBytes, key.Fourth++)
            into.Add(key, xattr.Bytes.AsSpan(at, Math.Min(PartBytes, xattr.Length - at)));
        NextId = Math.Max(NextId, key.Third + 1);
        HasMark |= xattr.Name.SequenceEqual(DamageMark.Name);
        if (xattr.Name.SequenceEqual(ArchivedCopy.TagName))
            _tag.Write(xattr.Value);
        xattr.Length = 0;
    }

    private sealed class Xattr
    {
        public byte[] Bytes { get; } = new byte[74 * PartBytes];

        public ItemKey Key { get; set; }

        public ItemVersion Version { get; set; }

        public int Length { get; set; }

        public ref XattrHeader Header => ref Disk.Ref<XattrHeader>(Bytes.AsSpan());

        public int TotalBytes => HeaderBytes + Header.NameLen + Header.ValLen.Value;

        public ReadOnlySpan<byte> Name => Bytes.AsSpan(HeaderBytes, Header.NameLen);

        public ReadOnlySpan<byte> Value => Bytes.AsSpan(HeaderBytes + Header.NameLen, Header.ValLen.Value);
    }
}

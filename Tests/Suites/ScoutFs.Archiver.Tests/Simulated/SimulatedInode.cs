using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Globalization;
using System.Linq;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Tests.Simulated;

/// <summary>An inode of a <see cref="SimulatedVolume"/>.</summary>
internal sealed record SimulatedInode
{
    private const int Block = 4096;

    public required ulong Ino { get; init; }

    public required string Name { get; init; }

    public ulong Directory { get; init; } = SimulatedVolume.RootIno;

    public ulong Seq { get; init; }

    public ulong Version { get; init; }

    public ulong DataSeq { get; init; }

    public long Mtime { get; init; }

    public long Atime { get; init; }

    public uint Mode { get; init; } = 0x81a4;

    public byte[] Contents { get; init; } = [];

    public HashSet<int> Offline { get; init; } = [];

    public byte[]? Tag { get; init; }

    public bool IsPinned { get; init; }

    public string[] Notes { get; init; } = [];

    public string[] Index { get; init; } = [];

    public ImmutableDictionary<string, string> Derived { get; init; } = ImmutableDictionary<string, string>.Empty;

    public CopyRecord[] Released { get; init; } = [];

    public int CountBlocks => (Contents.Length + Block - 1) / Block;

    public IEnumerable<IndexedFile> IndexEntries =>
        from name in Index
        let words = name.Split('.')
        select new IndexedFile(
            int.Parse(words[^2], CultureInfo.InvariantCulture),
            ulong.Parse(words[^1], CultureInfo.InvariantCulture),
            Ino);

    public SimulatedInode With(XattrChange change) => this with
    {
        Derived = change.Value is null ? Derived.Remove(change.Name) : Derived.SetItem(change.Name, change.Value),
    };

    public ReadOnlySpan<byte> BytesOf(int block) =>
        Contents.AsSpan(block * Block, Math.Min(Block, Contents.Length - (block * Block)));

    public IReadOnlyList<FileExtent> ListExtents(ulong offset, ulong length)
    {
        var extents = new List<FileExtent>();
        for (int block = (int)(offset / Block); block < CountBlocks; block++)
        {
            ulong at = (ulong)block * Block;
            bool isHole = !BytesOf(block).ContainsAnyExcept((byte)0);
            if (at < offset + length && (Offline.Contains(block) || !isHole))
                extents.Add(new FileExtent(at, Block, Offline.Contains(block)));
        }

        return extents;
    }

    public InodeState ToState() => new()
    {
        Ino = Ino,
        Mode = Mode,
        Size = (ulong)Contents.Length,
        MetaSeq = Seq,
        DataSeq = DataSeq,
        DataVersion = Version,
        OnlineBlocks = (ulong)(CountBlocks - Offline.Count),
        OfflineBlocks = (ulong)Offline.Count,
        Mtime = new RecordTime(Mtime, 0),
        Atime = new RecordTime(Atime, 0),
    };
}

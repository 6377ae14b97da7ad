using System;
using System.Collections.Immutable;
using System.Linq;
using System.Numerics;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Testing.Archive;

/// <summary>An inode of a <see cref="VolumeModel"/>.</summary>
internal sealed record SimInode(InodeState State)
{
    public ulong Ino => State.Ino;

    public ImmutableArray<(ulong Directory, string Name)> Links { get; init; } = [];

    /// <summary>It is being restored, and has no name yet.</summary>
    public bool IsUnnamed => Links.IsEmpty && !State.IsDirectory;

    /// <summary>What an application must read, even while it is offline; null: no data.</summary>
    public Content? Content { get; init; }

    /// <summary>A bit for each online block.</summary>
    public BigInteger Online { get; init; }

    /// <summary>A bit for each offline block.</summary>
    public BigInteger Offline { get; init; }

    /// <summary>A bit for each online block that is preallocated, and so is not listed as data.</summary>
    public BigInteger Unwritten { get; init; }

    public string? Target { get; init; }

    public long Ctime { get; init; }

    public ImmutableSortedDictionary<string, byte[]> Xattrs { get; init; } =
        ImmutableSortedDictionary.Create<string, byte[]>(StringComparer.Ordinal);

    public FileTag? Tag { get; init; }

    public ImmutableArray<FileTag> ReleaseNotes { get; init; } = [];

    /// <summary>The names of its "indx" xattrs.</summary>
    public ImmutableArray<string> Indexed { get; init; } = [];

    /// <summary>The archiver's derived xattrs.</summary>
    public ImmutableSortedDictionary<string, string> Derived { get; init; } =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    /// <summary>Only on the root directory.</summary>
    public ImmutableArray<(string Archive, string Text)> Notes { get; init; } = [];

    public FileTag? FindReleaseNote(ulong version) =>
        ReleaseNotes.Where(note => note.Copy!.Version <= version).MaxBy(note => note.Copy!.Version);

    /// <summary>A bit for each block of its data that a range touches.</summary>
    public BigInteger MaskOf(ulong offset, ulong length) => Content?.MaskOf(offset, length) ?? 0;

    /// <summary>Frees the online blocks after some first ones.</summary>
    public SimInode Release(ulong keptBlocks = 0)
    {
        var freed = Online >> (int)keptBlocks << (int)keptBlocks;
        return this with { Online = Online & ~freed, Unwritten = Unwritten & ~freed, Offline = Offline | freed };
    }
}

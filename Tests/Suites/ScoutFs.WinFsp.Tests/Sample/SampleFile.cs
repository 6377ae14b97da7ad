using System;
using System.Collections.Generic;
using Fsp;
using Fsp.Interop;

namespace ScoutFs.WinFsp.Sample;

/// <summary>A file, directory or stream in memory.</summary>
internal sealed class SampleFile(StringComparer names)
{
    private const uint DirectoryAttribute = 0x10;
    private const uint NormalAttribute = 0x80;
    private const ulong BlockSize = 4096;

    public string Name { get; set; } = "";

    public SampleFile? Parent { get; set; }

    /// <summary>The file whose stream this is.</summary>
    public SampleFile? Main { get; init; }

    public bool IsDirectory { get; init; }

    public uint Attributes { get; set; }

    public byte[] Data { get; set; } = [];

    public ulong AllocationSize { get; set; }

    public byte[] Security { get; set; } = [];

    public byte[]? Reparse { get; set; }

    public ulong Index { get; init; }

    public ulong Created { get; set; }

    public ulong Accessed { get; set; }

    public ulong Written { get; set; }

    public ulong Changed { get; set; }

    public SortedDictionary<string, SampleFile> Children { get; } = new(names);

    public SortedDictionary<string, SampleFile> Streams { get; } = new(names);

    public SortedDictionary<string, (byte[] Value, bool IsNeeded)> Eas { get; } = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>The file itself, or the one that this stream belongs to.</summary>
    public SampleFile Owner => Main ?? this;

    public string Path => Main is not null ? Main.Path + ":" + Name
        : Parent is null ? "\\"
        : Parent.Parent is null ? "\\" + Name
        : Parent.Path + "\\" + Name;

    /// <summary>What callbacks say of it.</summary>
    public FileInfo Info()
    {
        uint attributes = Main is null ? Attributes : Main.Attributes & ~DirectoryAttribute;
        ulong size = (ulong)Data.Length;
        var info = new FileInfo
        {
            FileAttributes = attributes == 0 ? NormalAttribute : attributes,
            ReparseTag = Reparse is null ? 0 : FileSystemBase.GetReparseTag(Reparse),
            FileSize = size,
            AllocationSize = IsDirectory ? 0 : Math.Max(Round(size), AllocationSize),
            CreationTime = Owner.Created,
            LastAccessTime = Owner.Accessed,
            LastWriteTime = Owner.Written,
            ChangeTime = Owner.Changed,
            IndexNumber = Owner.Index,
        };
        foreach ((string name, var ea) in Eas)
            info.EaSize += FileSystemBase.GetEaEntrySize(name, ea.Value, ea.IsNeeded);
        return info;
    }

    public static ulong Round(ulong size) => (size + BlockSize - 1) / BlockSize * BlockSize;

    /// <summary>Cuts the contents, or adds zeros.</summary>
    public void Resize(ulong size)
    {
        byte[] data = Data;
        Array.Resize(ref data, checked((int)size));
        Data = data;
    }
}

using System.Collections.Generic;
using ScoutFs.WinFsp.Host.Security;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>One successful open, with what the file system gave for it.</summary>
internal sealed class OpenFile(KernelNode node, object? fileNode, object? fileDesc)
{
    public KernelNode Node { get; } = node;

    public object? FileNode { get; } = fileNode;

    public object? FileDesc { get; } = fileDesc;

    public Caller Caller { get; init; } = new();

    public uint GrantedAccess { get; init; }

    public uint ShareAccess { get; init; }

    public uint Options { get; init; }

    /// <summary>The open of the file whose stream this is.</summary>
    public OpenFile? Main { get; init; }

    /// <summary>Its reads and writes go past the cache.</summary>
    public bool IsUncached { get; init; }

    /// <summary>Deleted with its last handle, as asked when it was opened.</summary>
    public bool DeletesOnClose { get; init; }

    /// <summary>This handle's close deletes, whoever else has the file open.</summary>
    public bool DeletesAtOnce { get; set; }

    /// <summary>Its oplock; during a break, the level that it will keep.</summary>
    public OplockLevel Oplock { get; set; }

    /// <summary>It is the main file's open for a stream that does not share deletion.</summary>
    public bool DeniesDeletion { get; set; }

    public bool HasWritten { get; set; }

    public bool HasChangedSecurity { get; set; }

    public bool HasChangedAttributes { get; set; }

    public bool HasSetAttributes { get; set; }

    public bool HasSetAccessTime { get; set; }

    public bool HasSetWriteTime { get; set; }

    public bool HasSetChangeTime { get; set; }

    /// <summary>Where reads and writes without an offset go on.</summary>
    public long Position { get; set; }

    /// <summary>How far this handle has listed its directory.</summary>
    public DirectoryScan Scan { get; } = new();

    /// <summary>How many extended attributes it was given one by one.</summary>
    public int EaPosition { get; set; }

    /// <summary>This open, and that of the main file if it is a stream's.</summary>
    public IEnumerable<OpenFile> WithMain()
    {
        for (OpenFile? file = this; file is not null; file = file.Main)
            yield return file;
    }
}

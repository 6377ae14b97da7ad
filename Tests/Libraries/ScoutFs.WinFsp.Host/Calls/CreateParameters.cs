using ScoutFs.WinFsp.Host.Kernel;
using ScoutFs.WinFsp.Host.Security;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Calls;

/// <summary>The many parameters of NtCreateFile beside the name.</summary>
public sealed record CreateParameters
{
    public uint Access { get; init; } = Rights.AllRead;

    /// <summary>What others may do meanwhile: 1 read, 2 write, 4 delete.</summary>
    public uint Share { get; init; } = 7;

    public Disposition Disposition { get; init; } = Disposition.Open;

    public uint Options { get; init; } = FILE_SYNCHRONOUS_IO_NONALERT;

    public uint Attributes { get; init; }

    public ulong AllocationSize { get; init; }

    public byte[]? ExtendedAttributes { get; init; }

    public SecurityDescriptor? Security { get; init; }

    /// <summary>The directory that the name is relative to.</summary>
    public NtFile? Root { get; init; }
}

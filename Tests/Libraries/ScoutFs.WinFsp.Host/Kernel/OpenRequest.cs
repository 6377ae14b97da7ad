using System;
using ScoutFs.WinFsp.Host.Security;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>A request to open or create a path of the volume.</summary>
internal sealed record OpenRequest
{
    /// <summary>Begins with a backslash and does not end with one.</summary>
    public required string Path { get; init; }

    /// <summary>For an open relative to a handle, returns the path from that handle's current one.</summary>
    public Func<string>? JoinPath { get; init; }

    public required Caller Caller { get; init; }

    /// <summary>Without generic rights.</summary>
    public uint Access { get; init; }

    public uint Share { get; init; } = 7;

    public Disposition Disposition { get; init; } = Disposition.Open;

    public uint Options { get; init; }

    public uint Attributes { get; init; }

    public ulong AllocationSize { get; init; }

    public byte[]? ExtendedAttributes { get; init; }

    public SecurityDescriptor? Security { get; init; }

    /// <summary>The name ended with a backslash: only a directory will do.</summary>
    public bool HasBackslash { get; init; }

    /// <summary>A rename asks for the directory of its target.</summary>
    public bool WantsDirectoryOfTarget { get; init; }

    public bool Has(uint option) => (Options & option) != 0;

    /// <summary>True for dispositions that replace the contents of what exists.</summary>
    public bool Overwrites
        => Disposition is Disposition.Supersede or Disposition.Overwrite or Disposition.OverwriteIf;

    /// <summary>True for dispositions that make what does not exist.</summary>
    public bool Creates => Disposition is not (Disposition.Open or Disposition.Overwrite);

    /// <summary>Options as callbacks get them, the disposition in the top byte.</summary>
    public uint CallbackOptions => Options | ((uint)Disposition << 24);

    public static ulong Round(ulong size, uint unit) => unchecked((size + unit - 1) / unit * unit);
}

using System;
using System.Text;

namespace ScoutFs.Platform.Text;

/// <summary>The xattrs that pin a file, so that the archiver keeps its data online.</summary>
public static class PinNames
{
    /// <summary>The pin state, which Windows shows and changes.</summary>
    public const string State = "scoutfs.hide.pin";

    /// <summary>The searchable xattr that the archiver adds.</summary>
    public const string Search = "scoutfs.hide.srch.archiver-pin";

    /// <summary>Whether an xattr is one of them.</summary>
    public static bool Includes(ReadOnlySpan<byte> name) => Ascii.Equals(name, State) || Ascii.Equals(name, Search);
}

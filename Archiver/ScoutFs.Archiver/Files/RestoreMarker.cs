using System;
using System.Collections.Generic;
using System.Globalization;
using System.Text;
using ScoutFs.Archiver.Volumes;
using static ScoutFs.AdminApi.ModeBits;

namespace ScoutFs.Archiver.Files;

/// <summary>The xattr of the top directory of a tree that <c>restore</c> has not finished.</summary>
/// <remarks>It lets the same command resume. The catalogue records it, so a partial tree is not taken for the newest
/// state of its path.</remarks>
/// <param name="Ino">The directory that is being restored, by its number in the catalogue.</param>
/// <param name="Request">The catalogue and options of the command.</param>
internal sealed record RestoreMarker(ulong Ino, string Request)
{
    /// <summary>Name of the xattr.</summary>
    public const string Xattr = "scoutfs.hide.archiver-restoring";

    // The end of the value, by phase.
    private static readonly string[] Suffixes = ["", " opening", " open"];

    /// <summary>How far the command has got.</summary>
    public RestorePhase Phase { get; init; }

    /// <summary>The marker among the xattrs of an inode; null: there is none.</summary>
    public static RestoreMarker? Of(IReadOnlyDictionary<string, byte[]>? xattrs) =>
        xattrs?.GetValueOrDefault(Xattr) is { } value
        && Encoding.UTF8.GetString(value).Split(' ', 2) is [var number, var request]
        && ulong.TryParse(number, CultureInfo.InvariantCulture, out ulong ino)
        && Array.FindLastIndex(Suffixes, suffix => request.EndsWith(suffix, StringComparison.Ordinal)) is var phase
            ? new RestoreMarker(ino, request[..^Suffixes[phase].Length]) { Phase = (RestorePhase)phase }
            : null;

    /// <summary>Whether an inode is as <see cref="IArchiveVolume.CreateAsync"/> leaves it: empty, and for root
    /// only. A restore that is killed before it sets the marker leaves such an inode.</summary>
    public static bool IsBlank(uint mode, uint uid, ulong size)
    {
        const uint PrivateFile = 0x8180;
        const uint PrivateDirectory = 0x41c0;
        return mode is PrivateFile or PrivateDirectory && uid == 0 && size == 0;
    }

    /// <summary>Whether the directory that has this marker is still closed to all but root.</summary>
    public bool IsClosed(InodeState directory) =>
        Phase != RestorePhase.Open && directory.Uid == 0 && (directory.Mode & OthersAccess) == 0;

    /// <summary>Value of the xattr.</summary>
    public byte[] ToBytes() => Encoding.UTF8.GetBytes($"{Ino} {Request}{Suffixes[(int)Phase]}");
}

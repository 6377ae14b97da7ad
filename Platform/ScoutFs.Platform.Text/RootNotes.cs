using System;

namespace ScoutFs.Platform.Text;

/// <summary>The names of the root directory's xattrs that hold the archiver's notes. No catalogue records them.
/// </summary>
public static class RootNotes
{
    /// <summary>Is followed by the ID of an archive, or the FSID for all archives, then by a dot and the note.
    /// </summary>
    public const string Prefix = "scoutfs.hide.archiver.reached.";

    /// <summary>Begins the note that the volume is a copy of another, and is followed by its seq at that time.
    /// </summary>
    public const string Copy = "copy.";

    /// <summary>The xattr with that note.</summary>
    public static string OfCopy(ulong fsid, ulong seq) =>
        FormattableString.Invariant($"{Prefix}{fsid:x16}.{Copy}{seq}");
}

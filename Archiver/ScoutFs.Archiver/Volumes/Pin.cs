using System.Collections.Generic;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Volumes;

/// <summary>The xattrs of a pinned inode. The catalogue records them like a user's, so a rebuild restores them.
/// </summary>
internal static class Pin
{
    /// <summary>The pin, which Windows shows and changes: "1" is pinned; "2", like none, is not.</summary>
    public const string Xattr = PinNames.State;

    /// <summary>The only xattr that earlier archivers read. They store it empty, and then it is a pin. With
    /// <see cref="Pinned"/> it accompanies <see cref="Xattr"/> for them and for searches, and means nothing itself.
    /// </summary>
    public const string SearchXattr = PinNames.Search;

    /// <summary>The one byte of both values.</summary>
    public const byte Pinned = (byte)'1';

    /// <summary>Whether the xattrs of an inode pin it.</summary>
    public static bool IsSet(IReadOnlyDictionary<string, byte[]> xattrs) =>
        xattrs.GetValueOrDefault(Xattr) is [Pinned] || xattrs.GetValueOrDefault(SearchXattr) is [];

    /// <summary>Whether <see cref="IArchiveVolume.SetPinsAsync"/> has nothing to change.</summary>
    public static bool IsStored(IReadOnlyDictionary<string, byte[]> xattrs, bool isPinned) => isPinned
        ? xattrs.GetValueOrDefault(Xattr) is [Pinned] && xattrs.GetValueOrDefault(SearchXattr) is [Pinned]
        : !IsSet(xattrs) && !xattrs.ContainsKey(SearchXattr);
}

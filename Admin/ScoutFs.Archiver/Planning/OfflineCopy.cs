using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Planning;

/// <summary>Decides which copy has the offline blocks of a file, also after a manual release.</summary>
/// <remarks>
/// <para>Only fallocate changes the data_version of a file that has offline blocks: it grows the file, and changes
/// neither data nor data_seq. Every other change needs the file online. A copy of an earlier version is therefore used
/// only for a file that has merely grown; otherwise a user rewrote the file and released it by hand.</para>
/// <para>Stateless and thread-safe.</para>
/// </remarks>
internal static class OfflineCopy
{
    private const ulong BlockBytes = 4096;

    /// <summary>The copy; null when this archive does not have the blocks.</summary>
    public static CopyRecord? Of(InodeDescription file)
    {
        var (inode, tag, released) = (file.Inode, file.Tag, file.Released);

        // A delayed mover can replace the tag with an older one, but not the release note.
        bool isTagged = tag?.Copy is { } tagged && tagged.Version <= inode.DataVersion
            && tagged.Version >= (released?.Version ?? 0);
        if ((isTagged ? tag!.Copy : released) is not { } copy)
            return null;
        if (copy.Version == inode.DataVersion || (isTagged && tag!.DataSeq != 0 && tag.DataSeq == inode.DataSeq))
            return copy;

        // The file was empty or excluded after that release.
        if (tag is { Copy: null })
            return null;

        // It was online when the archiver last saw it, and its data has changed since.
        if (file.IsIndexed && tag is { DataSeq: not 0 })
            return null;

        // data_seq is unknown, or ftruncate to the same size has changed it. A new release would include the new end.
        ulong blocks = BlocksOf(copy.Size);
        return BlocksOf(inode.Size) > blocks && inode.OnlineBlocks + inode.OfflineBlocks <= blocks ? copy : null;
    }

    private static ulong BlocksOf(ulong bytes) => (bytes + BlockBytes - 1) / BlockBytes;
}

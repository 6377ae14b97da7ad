using ScoutFs.Archiver.Format;

namespace ScoutFs.Archiver.Volumes;

/// <summary>Decides which copy has the offline blocks of a file, also after a manual release.</summary>
/// <remarks>
/// <para>Only fallocate changes the data_version of a file that has offline blocks: it grows the file, and changes
/// neither data nor data_seq. Every other change needs the file online. A copy of an earlier version is therefore used
/// only if the data_seq proves that. Sizes and block counts prove nothing, because a user can rewrite a file and
/// release any part of it by hand.</para>
/// <para>Stateless and thread-safe.</para>
/// </remarks>
internal static class OfflineCopy
{
    /// <summary>The copy; null when this archive does not have the blocks, or the file's xattrs do not prove that it
    /// has.</summary>
    public static CopyRecord? Of(InodeDescription file)
    {
        var (inode, tag, released) = (file.Inode, file.Tag, file.Released);

        // A delayed mover can replace the tag with an older one, but not the release note.
        bool isTagged = tag?.Copy is { } tagged && tagged.Version <= inode.DataVersion
            && tagged.Version >= (released?.Version ?? 0);
        if ((isTagged ? tag!.Copy : released) is not { } copy)
            return null;
        return copy.Version == inode.DataVersion
            || (isTagged && tag!.DataSeq != 0 && HasOnlyGrown(inode, copy, tag.DataSeq))
                ? copy
                : null;
    }

    /// <summary>Whether nothing but fallocate has changed a file since a copy was made.</summary>
    /// <param name="inode">The file.</param>
    /// <param name="copy">The copy.</param>
    /// <param name="seq">A transaction at whose end the copy was current.</param>
    public static bool HasOnlyGrown(InodeState inode, CopyRecord copy, ulong seq) =>
        seq != FileTag.OpenDataSeq && inode.DataSeq <= seq
        && copy.Version < inode.DataVersion && copy.Size <= inode.Size;
}

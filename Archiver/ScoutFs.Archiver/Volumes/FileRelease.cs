using ScoutFs.Archiver.Format;

namespace ScoutFs.Archiver.Volumes;

/// <summary>A file whose blocks are to be freed.</summary>
/// <param name="Inode">The file's state when it was checked. The release fails if its data has changed since.</param>
/// <param name="Copy">The copy that the data can be recalled from.</param>
/// <param name="Earlier">The copy in the file's existing release note, or null.</param>
/// <param name="Indexed">The file's xattr in the release index.</param>
/// <param name="KeptBlocks">How many 4 KiB blocks at the start of the file are not released.</param>
internal sealed record FileRelease(
    InodeState Inode, CopyRecord Copy, CopyRecord? Earlier, string Indexed, ulong KeptBlocks = 0)
{
    /// <summary>The placement in its tag.</summary>
    public Placement? Placement { get; init; }

    /// <summary>The blocks that become free; more if the kept range has holes.</summary>
    public ulong FreedBlocks => Inode.OnlineBlocks - KeptBlocks;
}

using ScoutFs.Archiver.Catalogue;

namespace ScoutFs.Archiver.Volumes;

/// <summary>A file whose blocks are to be freed.</summary>
/// <param name="Inode">The file's state when it was checked. The release fails if its data has changed since.</param>
/// <param name="Copy">The copy that the data can be recalled from.</param>
/// <param name="Earlier">The copy in the file's existing release note, or null.</param>
/// <param name="Indexed">The file's xattr in the release index.</param>
internal sealed record FileRelease(InodeState Inode, CopyRecord Copy, CopyRecord? Earlier, string Indexed);

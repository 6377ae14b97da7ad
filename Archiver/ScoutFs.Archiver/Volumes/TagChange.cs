using ScoutFs.Archiver.Format;

namespace ScoutFs.Archiver.Volumes;

/// <summary>An update of a file's tag and release index entry.</summary>
/// <param name="Ino">The file.</param>
/// <param name="Tag">The new tag, as <see cref="IArchiveVolume.FindTagAsync"/> will return it.</param>
/// <param name="Indexed">The release index xattr to set, or null.</param>
/// <param name="Unindexed">The release index xattr to remove if present, or null.</param>
internal sealed record TagChange(ulong Ino, FileTag Tag, string? Indexed, string? Unindexed);

using System.Collections.Generic;

namespace ScoutFs.Client;

/// <summary>All metadata of a file.</summary>
/// <param name="State">Its inode attributes.</param>
/// <param name="Names">Its directory entries.</param>
/// <param name="Xattrs">Its extended attributes by full name, including hidden ones.</param>
public sealed record FileDescription(
    FileState State, IReadOnlyList<FileName> Names, IReadOnlyDictionary<string, byte[]> Xattrs);

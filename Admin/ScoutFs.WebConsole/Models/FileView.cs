using System.Collections.Generic;

namespace ScoutFs.WebConsole.Models;

/// <summary>A file, or a part of a folder, as the daemon describes it.</summary>
/// <param name="File">Its attributes; null: nothing has that path now.</param>
/// <param name="Path">The folders from the root to it, and itself.</param>
/// <param name="Entries">Some entries of a folder.</param>
/// <param name="Next">The position of the following entries; null: there are none.</param>
public sealed record FileView(
    FolderEntry? File, IReadOnlyList<(ulong Ino, string Name)> Path, IReadOnlyList<FolderEntry> Entries, ulong? Next);

/// <summary>A name and its inode. The state is "folder", "link", "special", or one of the command <c>state</c>.
/// </summary>
public sealed record FolderEntry(ulong Ino, string Name, string State, long Size, long Modified, uint LinkCount)
{
    public bool IsFolder => State == "folder";

    public bool IsFile => State is "online" or "offline" or "partial";
}

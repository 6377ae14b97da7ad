namespace ScoutFs.PowerShell.Archive;

/// <summary>An extended attribute that listxattr(2) omits.</summary>
/// <param name="name">Its name.</param>
/// <param name="fullName">Path of its file; null: the file is named by number.</param>
/// <param name="ino">Inode number of the file.</param>
public sealed class HiddenXattr(string name, string? fullName, ulong ino)
{
    /// <summary>Its name.</summary>
    public string Name { get; } = name;

    /// <summary>Path of its file; null: the file is named by number.</summary>
    public string? FullName { get; } = fullName;

    /// <summary>Inode number of the file.</summary>
    public ulong Ino { get; } = ino;
}

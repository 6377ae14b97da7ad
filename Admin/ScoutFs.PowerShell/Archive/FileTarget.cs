namespace ScoutFs.PowerShell.Archive;

/// <summary>A file that a cmdlet works on, by path or by number.</summary>
/// <param name="fullName">Its path; null: it is named by number.</param>
/// <param name="volume">Where the volume is mounted; null: it follows from the path, or is the only one.</param>
/// <param name="ino">Its inode number.</param>
public sealed class FileTarget(string? fullName, string? volume, ulong ino)
{
    /// <summary>Its path; null: it is named by number.</summary>
    public string? FullName { get; } = fullName;

    /// <summary>Where the volume is mounted; null: it follows from the path, or is the only one.</summary>
    public string? Volume { get; } = volume;

    /// <summary>Its inode number, when it is named by that.</summary>
    public ulong Ino { get; } = ino;

    /// <summary>The path that messages show for a file that is named by number.</summary>
    internal string? Label { get; set; }

    /// <inheritdoc/>
    public override string ToString() => FullName ?? Label ?? $"inode {Ino}";
}

namespace ScoutFs.Archiver.Volumes;

/// <summary>A process that waits for a recall.</summary>
/// <param name="Ino">The file's inode number.</param>
/// <param name="Offset">First byte that it needs.</param>
/// <param name="Program">Its name; empty when it is not known.</param>
/// <param name="SinceMs">When the wait began, in milliseconds since 1970.</param>
internal readonly record struct WaitingProgram(ulong Ino, ulong Offset, string Program, long SinceMs)
{
    /// <summary>Its UID or SID; null when that is not known.</summary>
    public string? User { get; init; }

    /// <summary>It writes, and needs the whole file online at once.</summary>
    public bool IsWrite { get; init; }

    /// <summary>It truncates or extends the file, and needs all data that remains online at once.</summary>
    public bool IsResize { get; init; }

    /// <summary>It needs more than the data at its offset.</summary>
    public bool IsChange => IsWrite || IsResize;
}

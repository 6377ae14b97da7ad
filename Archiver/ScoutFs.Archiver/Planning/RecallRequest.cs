using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Planning;

/// <summary>A request to recall the piece of a file that a process waits for.</summary>
/// <param name="Ino">The file's inode number.</param>
/// <param name="Piece">The index of the piece that contains the first byte needed.</param>
/// <param name="Program">Name of the program; empty when it is not known.</param>
/// <param name="SinceMs">When the wait began, in milliseconds since 1970.</param>
internal sealed record RecallRequest(ulong Ino, ulong Piece, string Program, long SinceMs)
{
    /// <summary>In place of a piece: all data that a write or a size change needs.</summary>
    public const ulong ForChange = ulong.MaxValue;

    /// <summary>The process's UID or SID; empty when it is not known.</summary>
    public string User { get; init; } = "";

    /// <summary>On whose behalf it is made.</summary>
    public Actor Actor => new(User, Program);
}

using System;

namespace ScoutFs.Client;

/// <summary>What somebody does who waits for the archive.</summary>
public enum WaitingOperation
{
    /// <summary>Something that this version of the library has no name for.</summary>
    Other = 0,

    /// <summary>Reads.</summary>
    Read = 1,

    /// <summary>Writes a part of a block.</summary>
    Write = 2,

    /// <summary>Truncates the file, or makes it longer.</summary>
    ChangeSize = 4,
}

/// <summary>Somebody who waits for contents that are in the archive alone.</summary>
/// <remarks>He goes on when <see cref="ScoutFsVolume.StageAsync"/> has brought them, or gets an error by
/// <see cref="ScoutFsVolume.FailWaitingAsync"/>. A program that reads a long range may wait for one part of it after
/// the other, each time with a new <see cref="Id"/>.</remarks>
public sealed class WaitingReader
{
    /// <summary>Number of this wait; greater ones began later.</summary>
    public required ulong Id { get; init; }

    /// <summary>Inode number of the file.</summary>
    public required ulong Ino { get; init; }

    /// <summary>First byte that is missing.</summary>
    public required long Offset { get; init; }

    /// <summary>What he does.</summary>
    public required WaitingOperation Operation { get; init; }

    /// <summary>Since when.</summary>
    public required DateTimeOffset Since { get; init; }

    /// <summary>His process; 0: the system does not tell.</summary>
    public required int ProcessId { get; init; }

    /// <summary>Name of his program; empty: the system does not tell.</summary>
    public required string Program { get; init; }

    /// <summary>First byte of all that he has asked for.</summary>
    public required long RequestOffset { get; init; }

    /// <summary>Bytes of all that he has asked for; 0: unknown.</summary>
    public required long RequestLength { get; init; }

    /// <summary>Why it takes long, from <see cref="ScoutFsVolume.ExplainWaitingAsync"/>; empty: unknown.</summary>
    public string Reason { get; init; } = "";
}

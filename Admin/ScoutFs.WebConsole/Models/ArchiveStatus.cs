using System.Collections.Generic;

namespace ScoutFs.WebConsole.Models;

/// <summary>The output of <c>scoutfs-archiver status --json</c>.</summary>
public sealed record ArchiveStatus(
    long OpenChanges,
    long UncopiedBytes,
    bool UncopiedIsPartial,
    long OldestChangeSeconds,
    IReadOnlyList<string> Movers,
    IReadOnlyList<FailedFile> Failed,
    IReadOnlyList<StoreStatus> Stores,
    IReadOnlyList<Problem> ProblemDetails);

public sealed record FailedFile(ulong Ino, string Path, string Cause);

public sealed record StoreStatus(
    string Name,
    string Location,
    string? Fault,
    string? Caveat,
    long PendingParts,
    long? TotalBytes,
    long? FreeBytes,
    TapeStatus? Tape);

public sealed record TapeStatus(string? Mover, long QueuedBytes, IReadOnlyList<string> Wanted);

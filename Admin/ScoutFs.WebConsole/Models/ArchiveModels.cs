using System;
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

/// <summary>Something that an administrator must attend to.</summary>
public sealed record Problem(string Code, string Subject, string Message);

/// <summary>The output of <c>usage --json</c>.</summary>
public sealed record Usage(string? Note, int Depth, IReadOnlyList<UsageRow> Rows);

public sealed record UsageRow(
    string Name,
    long Files,
    long Bytes,
    long OnlineBytes,
    long PartialBytes,
    long ReleasedBytes,
    long ExcludedBytes,
    long UncopiedBytes);

/// <summary>A line of <c>history --json</c>.</summary>
public sealed record JournalEntry(
    long Time, string Event, string Node, string User, string Program, string Path, long Bytes, string Text);

/// <summary>A line of <c>history --by KEY --json</c>.</summary>
public sealed record JournalSum(string Name, long RecalledBytes, long ReleasedBytes, long RestoredBytes);

/// <summary>The output of <c>explain --json</c>.</summary>
public sealed record Explanation(IReadOnlyList<Fact> Facts);

public sealed record Fact(string Name, string Text);

/// <summary>A line of <c>versions --json</c>.</summary>
public sealed record ArchivedVersion(
    string Path,
    string Version,
    string Type,
    string State,
    bool Restorable,
    long Size,
    string Archived,
    string? Deleted);

/// <summary>A line of <c>tape drives --json</c>.</summary>
public sealed record TapeDrive(
    string Store, string Drive, string State, string? Barcode, string? Activity, string? Note);

/// <summary>A line of <c>tape list --json</c>.</summary>
public sealed record Cartridge(
    string Store, string Barcode, string State, string Location, long Bytes, string? Note, string? Verified);

using System.Collections.Generic;
using System.Linq;
using ScoutFs.Archiver.Files;

namespace ScoutFs.Archiver.Explorer;

/// <summary>A path that need not exist, as names below the directories of a request's tickets.</summary>
/// <param name="Path">As the user has typed it, for messages only.</param>
/// <param name="Names">For each ticket. Each leads to the path, but the last of a restore leads to its target.</param>
internal sealed record HistoryQuery(string Path, IReadOnlyList<IReadOnlyList<string>> Names)
{
    private const int MaxWays = 3;
    private const int MaxPathChars = 4096;

    /// <summary>The options of a restore.</summary>
    public RestoreRequest? Restore { get; init; }

    /// <summary>Only the versions of deleted files are listed.</summary>
    public bool OnlyDeleted { get; init; }

    /// <summary>The notes on where the history begins are omitted.</summary>
    public bool IsQuiet { get; init; }

    /// <summary>Whether it is well-formed.</summary>
    public bool IsValid(int ticketCount, bool isRestore) => Path?.Length <= MaxPathChars
        && ticketCount <= MaxWays && Names?.Count == ticketCount
        && Names.All(names => names?.All(IsName) == true)
        && (!isRestore || (ticketCount > 1 && Restore is { From: null }
            && (Names[^1].Count == 1 || (Names[^1].Count == 0 && Restore.IsFilling))));

    private static bool IsName(string? name) =>
        name is not (null or "" or "." or "..") && !name.Any(c => c is '/' or '\0');
}

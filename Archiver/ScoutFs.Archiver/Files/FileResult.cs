using System.Collections.Generic;
using System.Text.Json.Serialization;

namespace ScoutFs.Archiver.Files;

/// <summary>The result of an operation for one file.</summary>
/// <param name="Outcome">What was done.</param>
/// <param name="Message">Why it was skipped or failed.</param>
internal readonly record struct FileResult(FileOutcome Outcome, string? Message = null)
{
    /// <summary>What an ordinary user gets in place of the message; null: the same.</summary>
    [JsonIgnore]
    public string? UserMessage { get; init; }

    /// <summary>As text, it is printed although it is no failure.</summary>
    public bool IsShown { get; init; }

    /// <summary>The answer of <c>state</c>.</summary>
    public ArchiveState? State { get; init; }

    /// <summary>The answer of <c>versions</c>.</summary>
    public IReadOnlyList<VersionRow>? Versions { get; init; }

    /// <summary>The file is now in the requested state.</summary>
    public static FileResult Done => new(FileOutcome.Done);

    /// <summary>It was in that state already.</summary>
    public static FileResult Unchanged => new(FileOutcome.Unchanged);

    /// <summary>The file was deleted after it had been listed.</summary>
    public static FileResult Deleted => Skipped("It was deleted.");

    /// <summary>The file is exempt.</summary>
    public static FileResult Skipped(string reason) => new(FileOutcome.Skipped, reason);

    /// <summary>The operation failed.</summary>
    public static FileResult Failed(string reason) => new(FileOutcome.Failed, reason);
}

using System.Collections.Generic;
using System.Text.Json.Serialization;

namespace ScoutFs.Archiver.TapeStores;

/// <summary>A command's request to the mover.</summary>
/// <param name="Verb">The name of the command.</param>
/// <param name="Subjects">Its barcodes, drives or jobs.</param>
/// <param name="HasFlag">It has its one flag: --force, --evict or --partial.</param>
/// <param name="EraseStore">The ID of a store whose labels may be overwritten.</param>
internal sealed record TapeJob(
    string Verb, IReadOnlyList<string> Subjects, bool HasFlag = false, string? EraseStore = null)
{
    /// <summary>Folder of the requests.</summary>
    public const string Folder = "tape/jobs/";

    /// <summary>A service finishes it without its command. Jobs that erase never outlive their commands.</summary>
    [JsonIgnore]
    public bool IsLong => Verb is "verify" or "repack" or "scan";

    /// <summary>For a test: the drives; null or empty: all.</summary>
    public IReadOnlyList<string>? Drives { get; init; }

    /// <summary>For a test: how much each drive writes.</summary>
    public long Bytes { get; init; }

    /// <summary>For a flush: a mover that ends with its command first reads the data that was requested.</summary>
    public bool ServesRequests { get; init; }

    /// <summary>Grows while the command waits. The job of a command that was killed must not run later.</summary>
    public long Beat { get; init; }
}

using System.Collections.Generic;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Format;

/// <summary>A failure of a command, as a note on the volume has it.</summary>
/// <param name="Command">The command, such as "clean".</param>
/// <param name="Time">When it failed, in seconds since 1970.</param>
/// <param name="Cause">The error message.</param>
internal sealed record FailureRecord(string Command, long Time, string Cause)
{
    /// <summary>The name of the store that has failed, or null.</summary>
    public string? Store { get; init; }

    /// <summary>What that store was asked.</summary>
    public StoreRequest? Request { get; init; }

    /// <summary>The files that were not archived, by inode number, with their data_version; or null.</summary>
    public Dictionary<ulong, ulong>? Files { get; init; }
}

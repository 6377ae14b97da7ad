using System.Collections.Generic;

namespace ScoutFs.Archiver.TapeStores;

/// <summary>The mover's answer to a <see cref="TapeJob"/>.</summary>
/// <param name="Results">The results so far.</param>
/// <param name="Progress">What the mover does.</param>
/// <param name="IsDone">The job has ended.</param>
internal sealed record TapeJobReply(IReadOnlyList<TapeJobReply.Result> Results, string Progress, bool IsDone)
{
    /// <summary>Folder of the answers.</summary>
    public const string Folder = "tape/replies/";

    /// <summary>The result for one cartridge or drive, or with an empty subject, for the store.</summary>
    internal sealed record Result(string Subject, bool IsOk, string Message);
}

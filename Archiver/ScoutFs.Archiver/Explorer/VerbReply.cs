using System.Collections.Generic;
using ScoutFs.Archiver.Files;

namespace ScoutFs.Archiver.Explorer;

/// <summary>One of the archiver's messages on a connection.</summary>
/// <param name="Files">The files that were finished since the previous reply.</param>
/// <param name="Phase">What the archiver is doing; null: nothing to show.</param>
/// <param name="IsLast">The request is finished.</param>
/// <param name="Error">Why the remaining files were not processed.</param>
internal sealed record VerbReply(IReadOnlyList<VerbReply.Entry> Files, string? Phase, bool IsLast, string? Error)
{
    /// <summary>The archiver has checked the tickets, and waits for the next message.</summary>
    public bool WantsMore { get; init; }

    /// <summary>Messages that are no failures.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The result for a file.</summary>
    internal sealed record Entry(ulong Ino, ulong Size, FileResult Result)
    {
        /// <summary>Only for a <see cref="HistoryQuery"/>: the file's path, which begins with that of the query.
        /// </summary>
        public string Path { get; init; } = "";
    }
}

using System.Collections.Generic;
using ScoutFs.Archiver.Files;

namespace ScoutFs.Archiver.Explorer;

/// <summary>The only message that a user's process sends on a connection. It contains no paths.</summary>
/// <param name="Verb">What to do.</param>
/// <param name="Tickets">A <see cref="FileTicket"/> for each file.</param>
/// <param name="ListsVersions">The status includes the versions. Only for one file: it reads the catalogue.</param>
internal sealed record VerbRequest(Verb Verb, IReadOnlyList<byte[]> Tickets, bool ListsVersions = false)
{
    /// <summary>So many tickets fit into a message.</summary>
    public const int MaxTickets = 500;
}

/// <summary>An entry of Explorer's context menu.</summary>
internal enum Verb
{
    /// <summary>Recall.</summary>
    Recall,

    /// <summary>Free up space: unpins and releases.</summary>
    Release,

    /// <summary>Always keep online.</summary>
    Pin,

    /// <summary>Archive status and versions.</summary>
    Status,
}

/// <summary>One of the archiver's messages on a connection.</summary>
/// <param name="Files">The files that were finished since the previous reply.</param>
/// <param name="Phase">What the archiver is doing; null: nothing to show.</param>
/// <param name="IsLast">The request is finished.</param>
/// <param name="Error">Why the remaining files were not processed.</param>
internal sealed record VerbReply(IReadOnlyList<VerbReply.Entry> Files, string? Phase, bool IsLast, string? Error)
{
    /// <summary>The result for a file.</summary>
    internal sealed record Entry(ulong Ino, ulong Size, FileResult Result);
}

using System;
using System.Collections.Generic;
using System.Linq;

namespace ScoutFs.Archiver.Explorer;

/// <summary>A message of a user's process. It contains no path that the archiver resolves.</summary>
/// <param name="Verb">What to do.</param>
/// <param name="Tickets">A <see cref="FileTicket"/> for each file.</param>
/// <param name="ListsVersions">The status includes the versions. Only for one file: it reads the catalogue.</param>
internal sealed record VerbRequest(Verb Verb, IReadOnlyList<byte[]> Tickets, bool ListsVersions = false)
{
    /// <summary>So many tickets fit into a message.</summary>
    public const int MaxTickets = 500;

    /// <summary>So many files are one request, which is recalled in the store's order.</summary>
    public const int MaxFiles = 250_000;

    /// <summary>A message with further tickets follows after <see cref="VerbReply.WantsMore"/>.</summary>
    public bool HasMore { get; init; }

    /// <summary>The last reply comes when the recall is accepted. It continues without the connection.</summary>
    public bool IsDetached { get; init; }

    /// <summary>For <see cref="Verb.History"/> and <see cref="Verb.Restore"/>.</summary>
    public HistoryQuery? Query { get; init; }

    /// <summary>Whether it is well-formed.</summary>
    /// <param name="first">The first message of its connection; null: this one.</param>
    public bool IsValid(VerbRequest? first) => Tickets is { Count: <= MaxTickets }
        && (Tickets.Count > 0 || (first is not null && !HasMore))
        && Enum.IsDefined(Verb) && Verb == (first?.Verb ?? Verb)
        && Tickets.All(ticket => ticket is { Length: FileTicket.Bytes })
        && (!ListsVersions || (Tickets.Count == 1 && !HasMore))
        && (!IsDetached || Verb == Verb.Recall)
        && (Verb is Verb.History or Verb.Restore
            ? !HasMore && Query?.IsValid(Tickets.Count, Verb == Verb.Restore) == true
            : Query is null);
}

using System.Collections.Generic;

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

using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Archiver.Primitives;

/// <summary>Creates the options of a parallel loop.</summary>
internal static class Concurrency
{
    /// <summary>At most so many items are in progress.</summary>
    public static ParallelOptions Of(int count, CancellationToken cancellationToken) =>
        new() { MaxDegreeOfParallelism = count, CancellationToken = cancellationToken };
}

using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Volume.Transactions;

/// <summary>Lets an operation that would fail with ENOSPC wait for space that is about to be freed.</summary>
public interface IPendingFrees
{
    /// <summary>The number of times that space may have been freed so far. Thread-safe.</summary>
    long Count { get; }

    /// <summary>Waits until space may have been freed since an earlier point. The caller must hold neither the mount
    /// lock nor any other resource.</summary>
    /// <param name="count">The value of <see cref="Count"/> at that point.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>False if no space was freed and none is expected, or if the wait was aborted.</returns>
    ValueTask<bool> WaitAsync(long count, CancellationToken cancellationToken);
}

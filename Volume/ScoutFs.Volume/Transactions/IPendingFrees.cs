using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Volume.Transactions;

/// <summary>Finds space that is about to become free. Port of this layer, for operations that find no space.</summary>
public interface IPendingFrees
{
    /// <summary>Times that space may have come back so far; any thread.</summary>
    long Count { get; }

    /// <summary>Waits until space may have come back since some moment; without the gate, and with nothing
    /// held.</summary>
    /// <param name="count">What <see cref="Count"/> was then.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>False: none came back, and none is expected; or the wait was given up.</returns>
    ValueTask<bool> WaitAsync(long count, CancellationToken cancellationToken);
}

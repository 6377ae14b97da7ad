using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Transactions;

/// <summary>The file data writeback that a commit must wait for. Implemented by the Data layer.</summary>
public interface IDataWriteback
{
    /// <summary>The memory used by file data that is not durable yet or has only just become durable.</summary>
    long MemoryBytes { get; }

    /// <summary>Writes back and flushes all file data that was written before the call.</summary>
    /// <returns>None; Isolated if data was lost; otherwise the first error, after which the call may be
    /// retried.</returns>
    ValueTask<FsError> FlushAsync(CancellationToken cancellationToken);
}

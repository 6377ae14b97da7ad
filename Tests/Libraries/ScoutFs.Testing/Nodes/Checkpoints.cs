using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Testing.Nodes;

/// <summary>Makes a mount use checkpoints at chosen moments.</summary>
public static class Checkpoints
{
    /// <summary>Commits beside a writer, so that the next fsync with changes is a checkpoint.</summary>
    public static async Task ArmAsync(Mount mount)
    {
        Task<FsError> commit;
        lock (mount.Gate)
        {
            commit = mount.Transaction.CommitAsync(CancellationToken.None).AsTask();
            Invariant.Require(mount.Transaction.TryHold(isAllocating: false) == HoldResult.Again);
        }

        Invariant.Require(await commit == FsError.None);
    }

    /// <summary>Starts an fsync beside a writer, and returns it once a checkpoint has frozen the changes.</summary>
    public static async Task<Task<FsError>> BeginAsync(Mount mount)
    {
        var transaction = mount.Transaction;
        Task<FsError> sync;
        ulong generation;
        lock (mount.Gate)
        {
            generation = transaction.Generation;
            sync = mount.FileSystem.SyncFileAsync(CancellationToken.None).AsTask();
            Invariant.Require(transaction.TryHold(isAllocating: false) == HoldResult.Held);
        }

        while (transaction.Generation == generation)
            await Task.Yield();
        Invariant.Require(transaction.HasCheckpoint);
        return sync;
    }

    /// <summary>Makes all changes durable with a checkpoint. The next fsync is one too.</summary>
    public static async Task RunAsync(Mount mount) =>
        Invariant.Require(await await BeginAsync(mount) == FsError.None);
}

using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Transactions;

/// <summary>One filesystem operation, run as a series of non-blocking attempts.</summary>
/// <remarks>
/// An attempt runs under the mount lock and first looks up everything that it needs. If something is missing, the
/// context records it and the attempt returns false without changing anything. Otherwise the attempt applies its
/// changes in memory, which cannot fail, and returns true. Operations are therefore atomic.
/// </remarks>
public interface IOperation
{
    /// <summary>The operation's result, valid after an attempt returned true. The runner reports errors from waits, and
    /// NoSpace if the transaction cannot be held.</summary>
    FsError Error { get; }

    /// <summary>Whether the operation serves writeback from the OS page cache. It then runs while the mount is
    /// suspended, because the OS drops a dirty page only after its writeback.</summary>
    bool IsWriteBack => false;

    /// <summary>Attempts the operation. Returns false if the prerequisite recorded in the context must be resolved
    /// first.</summary>
    bool Attempt(OperationContext context);
}

/// <summary>Something that an operation must wait for, such as inode numbers, free data blocks or staged
/// data.</summary>
public interface IPrerequisite
{
    /// <summary>Waits until another attempt may succeed. Called without the mount lock.</summary>
    /// <returns>None, or the error with which the operation fails.</returns>
    ValueTask<FsError> ResolveAsync(CancellationToken cancellationToken);

    /// <summary>Starts a measurement that lasts until the operation ends, however often it waits again. By default
    /// nothing is measured. Called without the mount lock.</summary>
    LatencyTimer StartTimer() => default;
}

/// <summary>A prerequisite that, once resolved, holds a resource until the operation ends.</summary>
/// <remarks>To avoid deadlock, an operation that releases its locks in order to wait also releases this resource.
/// Waiting for the mount's own devices, a commit or buffer space does not release it.</remarks>
public interface IHeldPrerequisite : IPrerequisite
{
    /// <summary>The cluster lock that the prerequisite holds for writing, or null.</summary>
    ClusterLock? Lock { get; }

    /// <summary>Releases the resource, if it is held. Called with the mount lock held.</summary>
    void Relinquish();
}

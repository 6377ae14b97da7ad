using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Context;

/// <summary>Lets other components have the voter rewrite its quorum block, and see when it last did.</summary>
/// <remarks>Such a write, a <i>pulse</i>, shows other nodes that this one runs, and shows this one that it can write.
/// Only the voter may write the block. Thread-safe.</remarks>
internal sealed class QuorumPulse
{
    private const long Never = long.MinValue;

    private bool _isRequested;
    private long _writtenAt = Never;
    private TaskCompletionSource<FsError>? _awaited;

    // Used by the voter only: those who wait for the pulse in progress.
    private TaskCompletionSource<FsError>? _taken;

    /// <summary>Wakes the voter.</summary>
    public Action Requested { get; set; } = static () => { };

    /// <summary>When the last successful pulse began; null if there was none.</summary>
    public long? WrittenAt => Volatile.Read(ref _writtenAt) is not Never and var at ? at : null;

    /// <summary>Asks for a pulse; does not wait.</summary>
    public void Trigger()
    {
        Volatile.Write(ref _isRequested, true);
        Requested();
    }

    /// <summary>Asks for a pulse that begins after this call.</summary>
    /// <returns>Its result. The task never completes if no voter runs.</returns>
    public Task<FsError> RequestAsync()
    {
        var created = new TaskCompletionSource<FsError>(TaskCreationOptions.RunContinuationsAsynchronously);
        var awaited = Interlocked.CompareExchange(ref _awaited, created, null) ?? created;
        Trigger();
        return awaited.Task;
    }

    /// <summary>Whether a pulse was requested since the last call. If so, the voter must begin one.</summary>
    public bool TakeRequest()
    {
        if (!Interlocked.Exchange(ref _isRequested, false))
            return false;
        _taken = Interlocked.Exchange(ref _awaited, null);
        return true;
    }

    /// <summary>Records the result of a pulse and the timestamp at which it began.</summary>
    public void OnEnded(FsError error, long start)
    {
        if (error == FsError.None)
            Volatile.Write(ref _writtenAt, start);
        _taken?.SetResult(error);
        _taken = null;
    }
}

using System;
using System.Threading;

namespace ScoutFs.Cluster.Nodes;

/// <summary>Lets other components have the voter rewrite its quorum block, and see when it last did.</summary>
/// <remarks>Such a write, a <i>pulse</i>, shows other nodes that this one runs, and shows this one that it can write.
/// Only the voter may write the block. Thread-safe.</remarks>
/// <param name="time">Clock.</param>
internal sealed class QuorumPulse(TimeProvider time)
{
    private const long Never = long.MinValue;

    private bool _isRequested;
    private long _writtenAt = Never;

    /// <summary>Wakes the voter.</summary>
    public Action Requested { get; set; } = static () => { };

    /// <summary>When the last successful pulse began; null if there was none.</summary>
    public long? WrittenAt => Volatile.Read(ref _writtenAt) is not Never and var at ? at : null;

    /// <summary>Whether a successful pulse began within this time.</summary>
    public bool IsYoungerThan(TimeSpan age) => WrittenAt is { } at && time.GetElapsedTime(at) < age;

    /// <summary>Asks for a pulse; does not wait.</summary>
    public void Request()
    {
        Volatile.Write(ref _isRequested, true);
        Requested();
    }

    /// <summary>Whether a pulse was requested since the last call.</summary>
    public bool TakeRequest() => Interlocked.Exchange(ref _isRequested, false);

    /// <summary>Records a successful pulse and the timestamp at which it began.</summary>
    public void OnWritten(long start) => Volatile.Write(ref _writtenAt, start);
}

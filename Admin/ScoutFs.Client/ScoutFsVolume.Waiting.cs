using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Grpc.Archive;

namespace ScoutFs.Client;

/// <content>Operations that are blocked on offline data.</content>
public sealed partial class ScoutFsVolume
{
    /// <summary>Lists the operations on this mount that are blocked on offline data.</summary>
    /// <param name="follows">True to also report new operations as soon as they block, until canceled.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public IAsyncEnumerable<WaitingReader> ListWaitingAsync(
        bool follows = false, CancellationToken cancellationToken = default) => Stub.ListAsync(
        Stub.ListWaiting,
        new WaitingRequest { Follows = follows },
        piece => piece.Waiting.Select(WaitingReader.Of),
        cancellationToken);

    /// <summary>Reports why a recall is delayed; "scoutfs recalls" shows the reason for 3 minutes.</summary>
    /// <param name="ino">Inode number; 0: all files that have no reason of their own.</param>
    /// <param name="reason">One line for the user; empty: the reason no longer applies.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task ExplainWaitingAsync(ulong ino, string reason, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(reason);
        return Stub.CallAsync(
            Stub.ExplainWaitingAsync, new ExplainWaitingRequest { Ino = ino, Reason = reason }, cancellationToken);
    }

    /// <summary>Lets Windows applications wait longer for recalls, unless the mount has the option recall_seconds.
    /// </summary>
    /// <remarks>The last call applies for 3 minutes, so repeat it. On Linux, waits have no timeout.</remarks>
    /// <param name="timeout">Counted from the start of each read or write; zero: the default applies again.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task ExtendWaitsAsync(TimeSpan timeout, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(timeout, TimeSpan.Zero);
        var request = new ExtendWaitsRequest { TimeoutSeconds = uint.CreateSaturating(timeout.TotalSeconds) };
        return Stub.CallAsync(Stub.ExtendWaitsAsync, request, cancellationToken);
    }

    /// <summary>Fails the operations that are blocked on a file, for example when the archive is unreadable.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="errno">The Linux errno that they fail with; the default is 5 (EIO).</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The number of operations that were failed.</returns>
    public async Task<int> FailWaitingAsync(ulong ino, int errno = 5, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(errno);
        var request = new FailWaitingRequest { Ino = ino, Length = WholeFile, Errno = (uint)errno };
        return (int)(await Stub.CallAsync(Stub.FailWaitingAsync, request, cancellationToken)).Count;
    }
}

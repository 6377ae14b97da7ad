using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi.Archive;
using NodeOperation = ScoutFs.AdminApi.Archive.WaitingOperation;

namespace ScoutFs.Client;

/// <content>The queue of those who wait for the archive.</content>
public sealed partial class ScoutFsVolume
{
    /// <summary>Who waits for contents that are in the archive alone, on this machine.</summary>
    /// <param name="follows">Go on with those who begin to wait later, at once, until it is cancelled.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public IAsyncEnumerable<WaitingReader> ListWaitingAsync(
        bool follows = false, CancellationToken cancellationToken = default) => ListAsync(
        _node.Archive.ListWaitingAsync(follows, cancellationToken),
        static waiting => new WaitingReader
        {
            Id = waiting.Id,
            Ino = waiting.Ino,
            Offset = (long)waiting.Offset,
            Operation = waiting.Operation switch
            {
                NodeOperation.Read => WaitingOperation.Read,
                NodeOperation.Write => WaitingOperation.Write,
                NodeOperation.ChangeSize => WaitingOperation.ChangeSize,
                _ => WaitingOperation.Other,
            },
            Since = DateTimeOffset.FromUnixTimeMilliseconds(waiting.SinceMs),
            ProcessId = (int)waiting.ProcessId,
            Program = waiting.Program,
            RequestOffset = (long)waiting.RequestOffset,
            RequestLength = (long)waiting.RequestLength,
            Reason = waiting.Reason,
        },
        cancellationToken);

    /// <summary>Says why the waits for a file take long; "scoutfs recalls" shows it for 3 minutes.</summary>
    /// <param name="ino">Inode number; 0: all files that have no reason of their own.</param>
    /// <param name="reason">One line for the user; empty: the reason no longer applies.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task ExplainWaitingAsync(ulong ino, string reason, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(reason);
        return RunAsync(_node.Archive.ExplainWaitingAsync(ino, reason, cancellationToken));
    }

    /// <summary>Ends the waits for a file with an error, as when the archive cannot be read.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="errno">What those programs get: a number of Linux, 5 for EIO ("Input/output error").</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>How many there were.</returns>
    public Task<int> FailWaitingAsync(ulong ino, int errno = 5, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(errno);
        var request = new FailWaitingRequest { Ino = ino, Length = WholeFile, Errno = (uint)errno };
        return RunAsync(_node.Archive.FailWaitingAsync(request, cancellationToken));
    }
}

using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Driver.Fuse.Operations;
using ScoutFs.Driver.Fuse.Primitives;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.Transport;

/// <summary>State that the transports share: the FUSE device, the operations, and the count of active work.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed partial class FuseConnection : IDisposable
{
    private readonly FuseOperations _operations;
    private readonly TaskCompletionSource _completion = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<Func<ulong, FuseRequest?>> _finders = [];
    private readonly List<Func<FuseRequest[]>> _listers = [];

    // Interlocked. Counts worker threads, pending requests, and the code that sets up the connection.
    private int _active = 1;
    private int _isEnding;

    /// <summary>Creates a connection, with one reference that the creator must drop with <c>Leave</c>.</summary>
    public FuseConnection(SafeFileHandle device, FuseOperations operations, ILogger log)
    {
        Device = device;
        Log = log;
        _operations = operations;
        _operations.Interrupted = new FuseInterruptions(Find, operations.AreWritersWaiting).Add;
        _operations.Deferred.Watchers = (Enter, Leave);
        _operations.ChangesLost = (ino, offset, bytes, error) =>
            LogLost(log, bytes, offset, ino, FsErrorTable.TextOf(error));
        _operations.PageWithheld = ino => LogWithheld(log, ino);
        _operations.RecallRefused = ino => LogRefused(log, ino);
        _operations.CallRefused = (ino, holder) => LogInUse(log, ino, holder.Describe());
    }

    /// <summary>The open /dev/fuse.</summary>
    public SafeFileHandle Device { get; }

    /// <summary>Receives errors.</summary>
    public ILogger Log { get; }

    /// <summary>The latencies of the requests.</summary>
    public RequestStatistics Requests { get; } = new(TimeProvider.System, CallerProcessName.Find);

    /// <summary>The features negotiated with the kernel; 0 before INIT.</summary>
    public FuseFlags Flags => _operations.Flags;

    /// <summary>Completes when the kernel has closed the connection and no work is in flight.</summary>
    public Task Completion => _completion.Task;

    /// <summary>Forcibly unmounts the filesystem. Set before the first request.</summary>
    public Action Cut { get; set; } = () => { };

    /// <summary>Aborts the connection when requests can no longer be served, so that no caller hangs.</summary>
    /// <param name="reason">The reason to log.</param>
    public void End(string reason)
    {
        if (Interlocked.Exchange(ref _isEnding, 1) != 0)
            return;
        LogEnding(Log, reason);
        _ = Task.Run(() =>
        {
            try
            {
                Cut();
            }
            catch (Exception failure)
            {
                LogNotEnded(Log, failure.Message);
            }
        });
    }

    /// <summary>Cancels background work after the kernel has closed the connection.</summary>
    public void EndWaits()
    {
        _operations.Deferred.Abandon();
        _operations.AtimeRefresher.End();
    }

    /// <summary>Adds a reference for active work.</summary>
    public void Enter() => Interlocked.Increment(ref _active);

    /// <summary>Drops a reference.</summary>
    public void Leave()
    {
        if (Interlocked.Decrement(ref _active) == 0)
            _completion.SetResult();
    }

    /// <summary>Registers a transport, before its first request.</summary>
    /// <param name="find">Finds an in-flight request by its unique ID; must be thread-safe.</param>
    /// <param name="list">Lists requests, including all in flight; must be thread-safe.</param>
    public void AddTransport(Func<ulong, FuseRequest?> find, Func<FuseRequest[]> list)
    {
        _finders.Add(find);
        _listers.Add(list);
    }

    /// <summary>Lists the pending application requests on the given files. Thread-safe.</summary>
    public List<ProgramRequest> ListRequests(IReadOnlySet<ulong> inos)
    {
        var found = new List<ProgramRequest>();
        foreach (var list in _listers)
        {
            foreach (var request in list())
            {
                if (request.TryDescribe(out var described) && inos.Contains(described.Ino))
                    found.Add(CallerProcessName.Name(described));
            }
        }

        return found;
    }

    /// <summary>Cancels every READ that is waiting. Thread-safe.</summary>
    public void InterruptReads()
    {
        foreach (var list in _listers)
        {
            foreach (var request in list())
            {
                var header = request.Header;
                if (header.Opcode == FuseOpcode.Read)
                    _ = request.Interrupt(header.Unique);
            }
        }
    }

    /// <summary>Handles a request. Never throws: any failure becomes an error reply.</summary>
    public ValueTask HandleAsync(FuseRequest request)
    {
        var timer = new FuseRequestTimer(Requests, request);
        try
        {
            var task = _operations.HandleAsync(request);
            if (!task.IsCompletedSuccessfully)
                return GuardAsync(task, request, timer);
        }
        catch (Exception failure)
        {
            OnBroken(request, failure);
        }

        timer.Stop(Requests, request);
        return default;
    }

    /// <summary>Called when the kernel did not accept a reply.</summary>
    public void OnUndelivered(FuseRequest request) => _operations.OnUndelivered(request);

    /// <inheritdoc/>
    public void Dispose() => Device.Dispose();

    private async ValueTask GuardAsync(ValueTask task, FuseRequest request, FuseRequestTimer timer)
    {
        bool isLimited = _operations.Deadline.LimitSec != 0;
        if (isLimited)
            _operations.Deadline.Add(request);
        try
        {
            await task;
        }
        catch (Exception failure)
        {
            OnBroken(request, failure);
        }

        if (isLimited)
            _operations.Deadline.Remove(request);
        timer.Stop(Requests, request);
    }

    private void OnBroken(FuseRequest request, Exception failure)
    {
        if (InvariantException.IsOfEngine(failure))
        {
            LogBroken(Log, failure, request.Header.Opcode, request.Header.Node);
            _operations.OnBroken(request, failure);
            return;
        }

        LogFailed(Log, failure, request.Header.Opcode, request.Header.Node);
        request.Fail(ErrnoMap.Io);
    }

    private FuseRequest? Find(ulong unique)
    {
        foreach (var find in _finders)
        {
            if (find(unique) is { } request)
                return request;
        }

        return null;
    }

    [LoggerMessage(1, LogLevel.Critical, "FUSE requests can no longer be served: {Reason}. Aborting the mount.")]
    private static partial void LogEnding(ILogger log, string reason);

    [LoggerMessage(5, LogLevel.Critical, "Cannot abort the mount, so applications hang: {Reason} Kill scoutfsd.")]
    private static partial void LogNotEnded(ILogger log, string reason);

    [LoggerMessage(7, LogLevel.Error, "{Opcode} of inode {Ino} failed; its caller gets an I/O error.")]
    private static partial void LogFailed(ILogger log, Exception failure, FuseOpcode opcode, ulong ino);

    [LoggerMessage(8, LogLevel.Error,
        "Lost {Bytes} bytes at offset {Offset} of inode {Ino} that were written through mmap: {Reason}.")]
    private static partial void LogLost(ILogger log, int bytes, ulong offset, ulong ino, string reason);

    [LoggerMessage(10, LogLevel.Information,
        "Inode {Ino} is offline and is not recalled for the process that accessed it, because of the mount option "
        + "recall or never_recall.")]
    private static partial void LogRefused(ILogger log, ulong ino);

    [LoggerMessage(13, LogLevel.Warning,
        "A read of inode {Ino} has failed, because a stalled change of its size could have put zeros in the result. "
        + "The file is intact. Repeat the read.")]
    private static partial void LogWithheld(ILogger log, ulong ino);

    [LoggerMessage(14, LogLevel.Warning,
        "A call on inode {Ino} has failed with ETXTBSY, because {Node} runs the file, writes it, or has it open on "
        + "Windows. Close it there, and repeat the call.")]
    private static partial void LogInUse(ILogger log, ulong ino, string node);

    [LoggerMessage(3, LogLevel.Critical, "Internal error in {Opcode} of inode {Ino}; the mount is isolated.")]
    private static partial void LogBroken(ILogger log, Exception failure, FuseOpcode opcode, ulong ino);
}

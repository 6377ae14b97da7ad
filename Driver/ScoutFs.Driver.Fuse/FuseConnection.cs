using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse;

/// <summary>What the ways to the kernel share: its device, the operations, and who is still at work.</summary>
/// <remarks>Any thread.</remarks>
internal sealed partial class FuseConnection : IDisposable
{
    private readonly FuseOperations _operations;
    private readonly TaskCompletionSource _completion = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<Func<ulong, FuseRequest?>> _finders = [];
    private readonly List<Func<FuseRequest[]>> _listers = [];

    // Interlocked: threads that serve, requests that wait, and whoever sets the connection up.
    private int _active = 1;
    private int _isEnding;

    /// <summary>Creates a connection; whoever does has entered it.</summary>
    public FuseConnection(SafeFileHandle device, FuseOperations operations, ILogger log)
    {
        Device = device;
        Log = log;
        _operations = operations;
        _operations.Interrupted = new FuseInterruptions(Find).Add;
        _operations.Parked.Watchers = (Enter, Leave);
        _operations.ChangesLost = (ino, offset, bytes, error) =>
            LogLost(log, bytes, offset, ino, FsErrorTable.TextOf(error));
        _operations.RecallRefused = ino => LogRefused(log, ino);
    }

    /// <summary>The kernel's end, an open /dev/fuse.</summary>
    public SafeFileHandle Device { get; }

    /// <summary>Where to tell what goes wrong.</summary>
    public ILogger Log { get; }

    /// <summary>What kernel and front end agreed on; 0 before INIT.</summary>
    public FuseFlags Flags => _operations.Flags;

    /// <summary>Completes when the kernel has ended the connection and nothing is at work any more.</summary>
    public Task Completion => _completion.Task;

    /// <summary>Takes the filesystem from the kernel, whoever uses it; set before the first request.</summary>
    public Action Cut { get; set; } = () => { };

    /// <summary>Requests cannot be served any more: ends the connection, so that nobody waits for ever.</summary>
    /// <param name="reason">For people.</param>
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

    /// <summary>The kernel has ended the connection: nobody brings what is waited for any more.</summary>
    public void EndWaits()
    {
        _operations.Parked.GiveUp();
        _operations.AtimeRefresher.End();
    }

    /// <summary>One more at work.</summary>
    public void Enter() => Interlocked.Increment(ref _active);

    /// <summary>One less at work.</summary>
    public void Leave()
    {
        if (Interlocked.Decrement(ref _active) == 0)
            _completion.SetResult();
    }

    /// <summary>Adds a way by which requests come, before the first of them does.</summary>
    /// <param name="find">Finds the request of a number that is at work; any thread.</param>
    /// <param name="list">Lists requests, those at work among them; any thread.</param>
    public void AddTransport(Func<ulong, FuseRequest?> find, Func<FuseRequest[]> list)
    {
        _finders.Add(find);
        _listers.Add(list);
    }

    /// <summary>Lists what programs wait for of some files. Any thread.</summary>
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

    /// <summary>Handles a request. Never fails: whatever goes wrong becomes the reply.</summary>
    public ValueTask HandleAsync(FuseRequest request)
    {
        try
        {
            var task = _operations.HandleAsync(request);
            if (!task.IsCompletedSuccessfully)
                return GuardAsync(task, request);
        }
        catch (Exception failure)
        {
            OnBroken(request, failure);
        }

        return default;
    }

    /// <summary>A reply was not taken.</summary>
    public void OnUndelivered(FuseRequest request) => _operations.OnUndelivered(request);

    /// <inheritdoc/>
    public void Dispose() => Device.Dispose();

    private async ValueTask GuardAsync(ValueTask task, FuseRequest request)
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

    [LoggerMessage(1, LogLevel.Critical, "The kernel's requests cannot be served any more: {Reason}. The mount ends.")]
    private static partial void LogEnding(ILogger log, string reason);

    [LoggerMessage(5, LogLevel.Critical, "The mount cannot be ended, and its users wait: {Reason} End this program.")]
    private static partial void LogNotEnded(ILogger log, string reason);

    [LoggerMessage(7, LogLevel.Error, "{Opcode} of inode {Ino} failed; its caller gets an I/O error.")]
    private static partial void LogFailed(ILogger log, Exception failure, FuseOpcode opcode, ulong ino);

    [LoggerMessage(8, LogLevel.Error,
        "{Bytes} bytes at {Offset} of inode {Ino}, which a program has changed through a mapping, are lost: {Reason}.")]
    private static partial void LogLost(ILogger log, int bytes, ulong offset, ulong ino, string reason);

    [LoggerMessage(10, LogLevel.Information,
        "Inode {Ino} is in the archive and is not brought for the program that wants to read or change it: the options "
        + "recall and never_recall keep it from that.")]
    private static partial void LogRefused(ILogger log, ulong ino);

    [LoggerMessage(3, LogLevel.Critical, "{Opcode} of inode {Ino} met a broken invariant; the mount is isolated.")]
    private static partial void LogBroken(ILogger log, Exception failure, FuseOpcode opcode, ulong ino);
}

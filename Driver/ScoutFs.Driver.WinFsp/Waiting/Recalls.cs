using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using System.Threading;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Volume.Data;

namespace ScoutFs.Driver.WinFsp.Waiting;

/// <summary>Decides which requests may recall offline data, and how long they wait for it.</summary>
internal sealed class Recalls(WinFspOptions options, OpenFiles open, RecallWaiters recalls, WinFspEvents events)
{
    // A writeback carries acknowledged data, so only the unmount ends it.
    private static readonly RecallRequester Writeback = new([], Timeout.InfiniteTimeSpan);

    private volatile WinFspOptions _options = options;

    /// <summary>Whether the waits of any program have a long timeout.</summary>
    public bool HasLongWaits => IsLimitLong || !_options.AlwaysRecallPrograms.IsEmpty;

    private bool IsLimitLong => _options.RecallLimit > RecallWaiters.MaxShortWait
        || (!_options.IsRecallLimitExplicit && recalls.ExtendedLimit > RecallWaiters.MaxShortWait);

    /// <summary>Whether an open may recall data, and its waits have a long timeout.</summary>
    public bool WaitsLong(OpenFile file) => _options.RecallsFiles && !file.NeverRecalls
        && (IsLimitLong || IsAmong(_options.AlwaysRecallPrograms, file.ProcessId))
        && !IsAmong(_options.NeverRecallingPrograms, file.ProcessId);

    /// <summary>Finds on whose behalf a request may recall data; null, which is logged, if it may not.</summary>
    /// <param name="file">The open of the request.</param>
    /// <param name="readsPages">It may be a page fault, of any program that has mapped the file.</param>
    /// <param name="isWriteback">It writes modified pages.</param>
    public RecallRequester? FindRequester(OpenFile file, bool readsPages = false, bool isWriteback = false)
    {
        if (isWriteback && _options.RecallsFiles)
            return Writeback;
        IEnumerable<int> users = file.NeverRecalls ? [] : [file.ProcessId];
        bool mayBePaging = readsPages && (file.HasQueriedSize || file.HasNoHandle);
        if (mayBePaging)
        {
            users = users.Union(file.Mappers).Union(open.ListOf(file.Ino)
                .Where(other => other.Key == file.Key && other is { MayMap: true, NeverRecalls: false })
                .Select(static other => other.ProcessId));
        }

        int[] allowed = [.. users.Where(user => !IsAmong(_options.NeverRecallingPrograms, user))];
        int[] running = mayBePaging ? Array.FindAll(allowed, user => recalls.IsRunning(user)) : allowed;

        // If all have exited, a process that has inherited the section is asking.
        bool isInherited = allowed.Length > 0 && !users.Any(recalls.IsRunning) && !file.NeverRecalls;
        if (!_options.RecallsFiles || (running.Length == 0 && !isInherited))
        {
            events.RecallRefused(file.Path);
            return null;
        }

        bool isPatient = Array.Exists(running, user => IsAmong(_options.AlwaysRecallPrograms, user));
        var limit = isPatient ? Timeout.InfiniteTimeSpan : _options.RecallLimit;
        return new RecallRequester(running, limit, IsExtensible: !_options.IsRecallLimitExplicit);
    }

    /// <summary>Extends the default timeout of current and future waits, for the next 3 minutes.</summary>
    public void ExtendWaits(TimeSpan limit) => recalls.ExtendedLimit = limit;

    /// <summary>Lists the application requests that are waiting for recalls of the given inodes.</summary>
    public IEnumerable<ProgramRequest> ListRequests(IReadOnlySet<ulong> inos) =>
        from wait in recalls.All
        where inos.Contains(wait.File.Ino) && wait.Range.Length != 0
        let op = wait.Range.Length is null ? DataWaitOp.Write : DataWaitOp.Read
        let id = wait.Requester.ProcessIds.FirstOrDefault()
        select new ProgramRequest(wait.File.Ino, wait.Range.Offset, wait.Range.Length ?? 1, op, id, ProgramOf(id))
        {
            User = ProcessNames.FindUser(id),
        };

    /// <summary>Returns the name of a process; "" if it has exited.</summary>
    public Func<int, string> ProgramOf { get; set; } = static _ => "";

    /// <summary>Changes which applications may trigger recalls.</summary>
    /// <param name="recallsFiles">Whether accessing offline data triggers a recall at all.</param>
    /// <param name="neverRecalling">Names of processes that never trigger one, without ".exe".</param>
    public void SetRecalls(bool recallsFiles, ImmutableArray<string> neverRecalling) =>
        _options = _options with { RecallsFiles = recallsFiles, NeverRecallingPrograms = neverRecalling };

    private bool IsAmong(ImmutableArray<string> programs, int processId) =>
        processId != 0 && !programs.IsEmpty && ProcessNames.IsAmong(ProgramOf(processId), programs);
}

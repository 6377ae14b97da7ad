using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Waiting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Contents;

/// <summary>Decides which requests may recall offline data, and how long they wait for it.</summary>
internal sealed class Recalls(WinFspOptions options, OpenFiles open, RecallWaiters recalls, WinFspEvents events)
{
    private static readonly RecallRequester Writeback = new([], Timeout.InfiniteTimeSpan, IsWriteback: true);

    private readonly OpenFiles _open = open;
    private readonly RecallWaiters _recalls = recalls;
    private readonly WinFspEvents _events = events;
    private volatile WinFspOptions _options = options;

    /// <summary>Runs a step that may wait for a recall, within the caller's time limit.</summary>
    public async ValueTask<(FsError Error, T Value)> RecallAsync<T>(
        OpenFile file,
        RecallRequester requester,
        ulong offset,
        bool needsAll,
        Func<CancellationToken, ValueTask<(FsError Error, T Value)>> step,
        CancellationToken cancellationToken = default)
    {
        file.HasMetOffline = true;
        if (_recalls.AgeOf(file.Ino) is null)
            _events.RecallBegun(file.Path);
        var result = await _recalls.RunAsync(file, requester, offset, needsAll, step, cancellationToken);
        if (result.Error == FsError.Offline)
            _events.RecallTimedOut(file.Path);
        return result;
    }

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
            users = users.Union(file.Mappers).Union(_open.ListOf(file.Ino)
                .Where(other => other.Key == file.Key && other is { MayMap: true, NeverRecalls: false })
                .Select(static other => other.ProcessId));
        }

        int[] allowed = [.. users.Where(user => !IsAmong(_options.NeverRecallingPrograms, user))];
        int[] running = mayBePaging ? Array.FindAll(allowed, user => _recalls.IsRunning(user)) : allowed;

        // If all have exited, a process that has inherited the section is asking.
        bool isInherited = allowed.Length > 0 && !users.Any(_recalls.IsRunning) && !file.NeverRecalls;
        if (!_options.RecallsFiles || (running.Length == 0 && !isInherited))
        {
            _events.RecallRefused(file.Path);
            return null;
        }

        bool isPatient = Array.Exists(running, user => IsAmong(_options.AlwaysRecallPrograms, user));
        var limit = isPatient ? Timeout.InfiniteTimeSpan : _options.RecallLimit;
        return new RecallRequester(running, limit, IsExtensible: !_options.IsRecallLimitExplicit);
    }

    /// <inheritdoc cref="RecallWaiters.Extend"/>
    public void ExtendWaits(TimeSpan limit) => _recalls.Extend(limit);

    /// <summary>Lists the application requests that are waiting for recalls of the given inodes.</summary>
    public IEnumerable<ProgramRequest> ListRequests(IReadOnlySet<ulong> inos) => _recalls.List()
        .Where(request => inos.Contains(request.Ino))
        .Select(request => request with { Program = ProgramOf(request.ProcessId) });

    /// <summary>Returns the name of a process; "" if it has exited.</summary>
    public Func<int, string> ProgramOf { get; set; } = static _ => "";

    /// <summary>Changes which applications may trigger recalls.</summary>
    /// <param name="recallsFiles">Whether accessing offline data triggers a recall at all.</param>
    /// <param name="neverRecalling">Names of processes that never trigger one, without ".exe".</param>
    public void SetRecalls(bool recallsFiles, ImmutableArray<string> neverRecalling) => _options = _options with
    {
        RecallsFiles = recallsFiles,
        NeverRecallingPrograms = neverRecalling,
    };

    private bool IsAmong(ImmutableArray<string> programs, int processId)
    {
        if (processId == 0 || programs.IsEmpty)
            return false;
        string program = ProgramOf(processId);
        foreach (string one in programs)
        {
            if (program.Equals(one, StringComparison.OrdinalIgnoreCase))
                return true;
        }

        return false;
    }
}

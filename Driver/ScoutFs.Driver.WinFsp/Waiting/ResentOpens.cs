using System;
using System.Collections.Generic;
using System.Threading;
using ScoutFs.Driver.WinFsp.Names;

namespace ScoutFs.Driver.WinFsp.Waiting;

/// <summary>The opens that were recently answered with a reparse, so that Windows sends them again. Thread-safe.
/// </summary>
/// <param name="lifetime">When to forget one. Windows can also fail an open instead of sending it again.</param>
/// <param name="time">The clock.</param>
internal sealed class ResentOpens(TimeSpan lifetime, TimeProvider time)
{
    private readonly Lock _mutex = new();
    private readonly List<Open> _opens = [];
    private volatile bool _hasOpens;

    /// <summary>Whether there may be any.</summary>
    public bool HasOpens => _hasOpens;

    /// <summary>Notes that an open will be sent again, with a number that its arrival gets.</summary>
    public void Add(string path, int processId, ulong tag = 0)
    {
        lock (_mutex)
        {
            _opens.Add(new Open(PathAlias.Strip(path), processId, tag, time.GetTimestamp()));
            RemoveExpired();
        }
    }

    /// <summary>Notes that an open has arrived.</summary>
    /// <returns>Its number; 0 if it was not sent before.</returns>
    public ulong Remove(string path, int processId)
    {
        path = PathAlias.Strip(path);
        lock (_mutex)
        {
            RemoveExpired();
            var found = _opens.Find(open => open.ProcessId == processId && open.Path == path && IsAwaited(open));
            found?.HasArrived = true;
            return found?.Tag ?? 0;
        }
    }

    /// <summary>Lists the processes whose opens are for a stream of a path, or for a path below it.</summary>
    public List<int> ListCallersBelow(string root)
    {
        lock (_mutex)
        {
            RemoveExpired();
            return _opens.FindAll(open => IsAwaited(open) && IsBelow(open.Path, root))
                .ConvertAll(static open => open.ProcessId);
        }
    }

    /// <summary>Notes that a handle loses its path. Recent opens below it may be relative to it, and still on their
    /// way.</summary>
    public void Suspect(string root, Func<int, bool> mayOwnHandle)
    {
        lock (_mutex)
        {
            foreach (var open in _opens)
            {
                if (IsRecent(open.SentAt) && IsBelow(open.Path, root) && mayOwnHandle(open.ProcessId))
                    open.SuspectedAt = time.GetTimestamp();
            }
        }
    }

    /// <summary>Whether an open may be relative to a handle that has lost its path since it was first sent.</summary>
    public bool IsSuspect(string path, int processId)
    {
        lock (_mutex)
        {
            RemoveExpired();
            foreach (var open in _opens)
            {
                if (open.ProcessId == processId && IsRecent(open.SuspectedAt)
                    && path.AsSpan(PathAlias.LengthIn(path)).SequenceEqual(open.Path))
                    return true;
            }

            return false;
        }
    }

    private static bool IsBelow(string path, string root) =>
        path.StartsWith(root, StringComparison.OrdinalIgnoreCase) && path.AsSpan(root.Length) is ['\\' or ':', ..];

    private bool IsRecent(long? timestamp) => timestamp is { } since && time.GetElapsedTime(since) <= lifetime;

    private bool IsAwaited(Open open) => !open.HasArrived && IsRecent(open.SentAt);

    private void RemoveExpired()
    {
        _ = _opens.RemoveAll(open => !IsRecent(open.SuspectedAt ?? open.SentAt));
        _hasOpens = _opens.Count > 0;
    }

    private sealed record Open(string Path, int ProcessId, ulong Tag, long SentAt)
    {
        // The arrival may have been another thread's open of the same path, so this one can still become suspect.
        public bool HasArrived { get; set; }

        public long? SuspectedAt { get; set; }
    }
}

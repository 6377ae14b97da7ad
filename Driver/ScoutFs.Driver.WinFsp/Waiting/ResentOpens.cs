using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using ScoutFs.Driver.WinFsp.Names;

namespace ScoutFs.Driver.WinFsp.Waiting;

/// <summary>The opens that were answered with a reparse, and that Windows has not sent again yet. Thread-safe.
/// </summary>
/// <param name="lifetime">When to forget one. Windows can also fail an open instead of sending it again.</param>
/// <param name="time">The clock.</param>
internal sealed class ResentOpens(TimeSpan lifetime, TimeProvider time)
{
    private readonly Lock _mutex = new();
    private readonly List<(string Path, int ProcessId, ulong Tag, long Timestamp)> _opens = [];

    // An arrival may be another thread's open of the same path, so it does not prove that the resent one has arrived.
    private readonly Queue<(string Path, int ProcessId, long Timestamp)> _recent = [];
    private readonly Queue<(string Path, int ProcessId, long Timestamp)> _suspects = [];
    private volatile bool _hasOpens;

    /// <summary>Whether there may be any.</summary>
    public bool HasOpens => _hasOpens;

    /// <summary>Notes that an open will be sent again, with a number that its arrival gets.</summary>
    public void Add(string path, int processId, ulong tag = 0)
    {
        lock (_mutex)
        {
            path = PathAlias.Strip(path);
            _opens.Add((path, processId, tag, time.GetTimestamp()));
            _recent.Enqueue((path, processId, time.GetTimestamp()));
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
            int index = _opens.FindIndex(open => open.ProcessId == processId && open.Path == path);
            if (index < 0)
                return 0;
            ulong tag = _opens[index].Tag;
            _opens.RemoveAt(index);
            return tag;
        }
    }

    /// <summary>Lists the processes whose opens are for a stream of a path, or for a path below it.</summary>
    public List<int> ListCallersBelow(string root)
    {
        lock (_mutex)
        {
            RemoveExpired();
            return _opens.FindAll(open => IsBelow(open.Path, root)).ConvertAll(static open => open.ProcessId);
        }
    }

    /// <summary>Notes that a handle loses its path. Recent opens below it may be relative to it, and still on their
    /// way.</summary>
    public void Suspect(string root, Func<int, bool> mayOwnHandle)
    {
        lock (_mutex)
        {
            RemoveExpired();
            foreach (var open in _recent.Where(open => IsBelow(open.Path, root) && mayOwnHandle(open.ProcessId)))
                _suspects.Enqueue(open with { Timestamp = time.GetTimestamp() });
        }
    }

    /// <summary>Whether an open may be relative to a handle that has lost its path since it was first sent.</summary>
    public bool IsSuspect(string path, int processId)
    {
        lock (_mutex)
        {
            RemoveExpired();
            foreach (var open in _suspects)
            {
                if (open.ProcessId == processId && path.AsSpan(PathAlias.LengthIn(path)).SequenceEqual(open.Path))
                    return true;
            }

            return false;
        }
    }

    private static bool IsBelow(string path, string root) =>
        path.StartsWith(root, StringComparison.OrdinalIgnoreCase) && path.AsSpan(root.Length) is ['\\' or ':', ..];

    private void RemoveExpired(Queue<(string Path, int ProcessId, long Timestamp)> opens)
    {
        while (opens.TryPeek(out var oldest) && time.GetElapsedTime(oldest.Timestamp) > lifetime)
            _ = opens.Dequeue();
    }

    private void RemoveExpired()
    {
        _ = _opens.RemoveAll(open => time.GetElapsedTime(open.Timestamp) > lifetime);
        RemoveExpired(_recent);
        RemoveExpired(_suspects);
        _hasOpens = _recent.Count + _suspects.Count > 0;
    }
}

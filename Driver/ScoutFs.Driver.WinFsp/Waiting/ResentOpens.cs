using System;
using System.Collections.Generic;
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
    private volatile bool _hasOpens;

    /// <summary>Whether there may be any.</summary>
    public bool HasOpens => _hasOpens;

    /// <summary>Notes that an open will be sent again, with a number that its arrival gets.</summary>
    public void Add(string path, int processId, ulong tag = 0)
    {
        lock (_mutex)
        {
            _opens.Add((PathAlias.Strip(path), processId, tag, time.GetTimestamp()));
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
            return _opens
                .FindAll(open => open.Path.StartsWith(root, StringComparison.OrdinalIgnoreCase)
                    && open.Path.AsSpan(root.Length) is ['\\' or ':', ..])
                .ConvertAll(static open => open.ProcessId);
        }
    }

    private void RemoveExpired()
    {
        _ = _opens.RemoveAll(open => time.GetElapsedTime(open.Timestamp) > lifetime);
        _hasOpens = _opens.Count > 0;
    }
}

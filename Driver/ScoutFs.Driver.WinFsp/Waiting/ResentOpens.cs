using System;
using System.Collections.Generic;
using System.Threading;
using ScoutFs.Driver.WinFsp.Names;

namespace ScoutFs.Driver.WinFsp.Waiting;

/// <summary>The opens that were answered with a reparse, and that Windows has not sent again yet. Thread-safe.
/// </summary>
/// <remarks>A relative open comes back as a full path. Its root handle must keep that path meanwhile, because only
/// that lets the front end recognize a path that another node has given to another file.</remarks>
internal sealed class ResentOpens(TimeProvider time)
{
    // Windows can also fail an open instead of sending it again.
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(1.5);

    private readonly Lock _mutex = new();
    private readonly List<(string Path, int ProcessId, long Timestamp)> _opens = [];
    private volatile bool _hasOpens;

    /// <summary>Whether there may be any.</summary>
    public bool HasOpens => _hasOpens;

    /// <summary>Notes that an open will be sent again.</summary>
    public void Add(string path, int processId)
    {
        lock (_mutex)
        {
            _opens.Add((PathAlias.Strip(path), processId, time.GetTimestamp()));
            RemoveExpired();
        }
    }

    /// <summary>Notes that an open has arrived.</summary>
    public void Remove(string path, int processId)
    {
        path = PathAlias.Strip(path);
        lock (_mutex)
        {
            if (_opens.FindIndex(open => open.ProcessId == processId && open.Path == path) is >= 0 and var index)
                _opens.RemoveAt(index);
            RemoveExpired();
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
        _ = _opens.RemoveAll(open => time.GetElapsedTime(open.Timestamp) > Lifetime);
        _hasOpens = _opens.Count > 0;
    }
}

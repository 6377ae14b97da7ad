using System.Collections.Generic;
using Fsp.Interop;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>Collects the changes of one directory for a program that watches it.</summary>
internal sealed class Watcher(OpenFile directory, NotifyFilter filter, bool includesBelow)
{
    private readonly List<(NotifyAction Action, string Name)> _seen = [];

    public OpenFile Directory { get; } = directory;

    /// <summary>True when the handle was closed, which ends the watch.</summary>
    public bool IsClosed { get; set; }

    /// <summary>Takes what was seen since the last time.</summary>
    public List<(NotifyAction Action, string Name)> Take()
    {
        lock (_seen)
        {
            List<(NotifyAction, string)> taken = [.. _seen];
            _seen.Clear();
            return taken;
        }
    }

    /// <summary>Notes a change if it is one that this watcher wants to know of.</summary>
    public void See(PathNames names, NotifyAction action, NotifyFilter changed, string path)
    {
        string directory = Directory.Node.Path;
        int start = directory == "\\" ? 1 : directory.Length + 1;
        if ((changed & filter) == 0 || path.Length <= start || path[start - 1] != '\\' ||
            !path.StartsWith(directory, names.Comparison))
            return;
        if (!includesBelow && path.IndexOf('\\', start) >= 0)
            return;
        lock (_seen)
            _seen.Add((action, path[start..]));
    }
}

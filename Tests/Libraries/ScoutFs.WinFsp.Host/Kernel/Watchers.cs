using System.Collections.Generic;
using Fsp.Interop;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>Everybody who watches directories of a volume, and what the driver reports to them.</summary>
internal sealed class Watchers(PathNames names)
{
    private readonly List<Watcher> _watchers = [];

    public Watcher Add(OpenFile directory, NotifyFilter filter, bool includesBelow)
    {
        var watcher = new Watcher(directory, filter, includesBelow);
        lock (_watchers)
            _watchers.Add(watcher);
        return watcher;
    }

    public void Close(OpenFile directory)
    {
        lock (_watchers)
        {
            foreach (Watcher watcher in _watchers.FindAll(watcher => watcher.Directory == directory))
                watcher.IsClosed = true;
            _watchers.RemoveAll(watcher => watcher.IsClosed);
        }
    }

    /// <summary>Reports a change of a name.</summary>
    public void ReportName(KernelNode node, NotifyAction action)
        => Report(action, node.IsDirectory ? NotifyFilter.ChangeDirName : NotifyFilter.ChangeFileName, node.Path);

    /// <summary>Reports a change of what a name stands for.</summary>
    public void ReportChange(KernelNode node, NotifyFilter changed)
        => Report(NotifyAction.Modified, changed, node.Path);

    /// <summary>Reports a change as the file system tells it.</summary>
    public void ReportExactly(NotifyAction action, NotifyFilter changed, string path)
    {
        lock (_watchers)
            _watchers.ForEach(watcher => watcher.See(names, action, changed, path));
    }

    /// <summary>Streams have actions and filters of their own.</summary>
    private void Report(NotifyAction action, NotifyFilter changed, string path)
    {
        if (PathNames.MainOf(path) is not null)
        {
            (action, changed) = action switch
            {
                NotifyAction.Added => (NotifyAction.AddedStream, NotifyFilter.ChangeStreamName),
                NotifyAction.Removed => (NotifyAction.RemovedStream, NotifyFilter.ChangeStreamName),
                _ => (NotifyAction.ModifiedStream, NotifyFilter.ChangeStreamWrite | NotifyFilter.ChangeStreamSize),
            };
        }

        ReportExactly(action, changed, path);
    }
}

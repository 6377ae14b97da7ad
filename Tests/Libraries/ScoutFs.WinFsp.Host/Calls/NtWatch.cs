using System.Collections.Generic;
using Fsp.Interop;
using ScoutFs.WinFsp.Host.Kernel;

namespace ScoutFs.WinFsp.Host.Calls;

/// <summary>Somebody who watches a directory.</summary>
public sealed class NtWatch
{
    private readonly Watcher _watcher;

    internal NtWatch(Watcher watcher) => _watcher = watcher;

    /// <summary>True once the handle was closed.</summary>
    public bool IsClosed => _watcher.IsClosed;

    /// <summary>Changes since the last time, with names relative to the directory.</summary>
    public List<(NotifyAction Action, string Name)> Take() => _watcher.Take();
}

using System;
using System.Collections.Generic;
using System.Management.Automation;
using System.Threading;

namespace ScoutFs.PowerShell.Shared;

/// <summary>A pool of idle bridges. Thread-safe. The cmdlets of a pipeline run concurrently, each with its own
/// bridge.</summary>
public sealed class Bridges : IModuleAssemblyCleanup
{
    // Idle bridges are stopped, because their open executable files would block an upgrade.
    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(10);

    private static readonly Stack<(string Program, Bridge Bridge)> Waiting = new();
    private static readonly Timer Clock = new(_ => Clear());

    /// <summary>Stops all bridges when the module is removed.</summary>
    public void OnRemove(PSModuleInfo psModuleInfo) => Clear();

    /// <summary>Takes a bridge, or starts one.</summary>
    internal static Bridge Take(string program)
    {
        lock (Waiting)
        {
            if (Waiting.Count > 0 && Waiting.Peek().Program == program)
                return Waiting.Pop().Bridge;
        }

        return Bridge.Start(program);
    }

    /// <summary>Returns a bridge to the pool after its request has completed.</summary>
    internal static void Return(string program, Bridge bridge)
    {
        lock (Waiting)
        {
            Waiting.Push((program, bridge));
            _ = Clock.Change(Idle, Timeout.InfiniteTimeSpan);
        }
    }

    private static void Clear()
    {
        lock (Waiting)
        {
            while (Waiting.Count > 0)
                Waiting.Pop().Bridge.Dispose();
        }
    }
}

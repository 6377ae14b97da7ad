using System;

namespace ScoutFs.Platform.Processes;

/// <summary>Marks threads that are the only server of a queue of requests, and so must not wait for a disk.</summary>
public static class EventLoopThread
{
    /// <summary>Whether the calling thread is such a thread.</summary>
    [field: ThreadStatic]
    public static bool IsCurrent { get; set; }
}

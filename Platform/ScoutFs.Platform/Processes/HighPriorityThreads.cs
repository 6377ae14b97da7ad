using System;
using System.Threading;
using ScoutFs.Platform.Linux;

namespace ScoutFs.Platform.Processes;

/// <summary>Starts threads that do little work but must meet deadlines on a busy host.</summary>
public static class HighPriorityThreads
{
    // About ten times the CPU share of an ordinary thread.
    private const int Niceness = -10;

    // SCHED_OTHER with SCHED_RESET_ON_FORK, so that child threads do not inherit the priority.
    private const int NotInherited = 0x40000000;

    /// <summary>Starts a thread. It runs at normal priority if the OS refuses to raise it.</summary>
    public static void Start(string name, Action work) => new Thread(() =>
    {
        // .NET ignores Thread.Priority on Linux.
        int none = 0;
        if (OperatingSystem.IsLinux() && Libc.SetScheduler(0, NotInherited, ref none) == 0)
            _ = Libc.SetPriority(0, 0, Niceness);
        work();
    })
    {
        IsBackground = true,
        Name = name,
        Priority = ThreadPriority.Highest,
    }.UnsafeStart();
}

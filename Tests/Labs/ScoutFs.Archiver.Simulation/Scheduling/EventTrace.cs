using System;
using System.IO;

namespace ScoutFs.Archiver.Simulation.Scheduling;

/// <summary>Hashes the events of a run, and prints those up to a level.</summary>
internal sealed class EventTrace(TextWriter output, int level)
{
    /// <summary>Steps, command lines, their output and their exit codes.</summary>
    public const int Steps = 1;

    /// <summary>Also the changes of stores.</summary>
    public const int Changes = 2;

    /// <summary>Also every call.</summary>
    public const int Calls = 3;

    public ulong Hash { get; private set; } = 0xcbf29ce484222325;

    public void Add(int eventLevel, DateTimeOffset time, string actor, string action, string subject)
    {
        Mix(actor);
        Mix(action);
        Mix(subject);
        Hash ^= (ulong)time.UtcTicks;
        Print(eventLevel, time, actor, action, subject);
    }

    /// <summary>Prints without hashing, as for log lines, which have the real time.</summary>
    public void Print(int eventLevel, DateTimeOffset time, string actor, string action, string subject)
    {
        if (eventLevel <= level)
            output.WriteLine($"{time:MM-dd HH:mm:ss} {actor,-7} {action} {subject}");
    }

    private void Mix(string text)
    {
        foreach (char letter in text)
            Hash = (Hash ^ letter) * 0x100000001b3;
    }
}

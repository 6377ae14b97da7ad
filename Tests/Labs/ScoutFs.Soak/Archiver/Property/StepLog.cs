using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Threading;

namespace ScoutFs.Soak.Archiver.Property;

/// <summary>Records each step before it is taken, and knows how long the current one has lasted.</summary>
internal sealed class StepLog(string path)
{
    private const int TailSteps = 25;
    private const int TailWidth = 200;

    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly List<string> _steps = [];
    private long _start = Stopwatch.GetTimestamp();

    public int Count => _steps.Count;

    /// <summary>The duration of the current step. Thread-safe.</summary>
    public TimeSpan Elapsed => Stopwatch.GetElapsedTime(Volatile.Read(ref _start));

    /// <summary>The last steps, one a line.</summary>
    public string Tail =>
        string.Join('\n', _steps.TakeLast(TailSteps).Select(static step => step[..Math.Min(step.Length, TailWidth)]));

    public void Note(string step)
    {
        Volatile.Write(ref _start, Stopwatch.GetTimestamp());
        _steps.Add($"{_clock.Elapsed.TotalSeconds,7:f2} s  {step}");
        File.AppendAllLines(path, [_steps[^1]]);
    }
}

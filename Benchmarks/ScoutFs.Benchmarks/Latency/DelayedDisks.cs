using System;
using System.Globalization;
using System.IO;
using System.Text;

namespace ScoutFs.Benchmarks.Latency;

/// <summary>The control file of Benchmarks/compare/delay.c.</summary>
internal sealed class DelayedDisks(string controlPath)
{
    /// <summary>The names of the counts that <see cref="CountRequests"/> returns.</summary>
    public static string[] RequestKinds { get; } = ["reads", "writes", "flushes"];

    /// <summary>Sets the latency and bandwidth for all further requests. 0 is no limit.</summary>
    public void SetSpeed(int microseconds, int mibPerSecond)
    {
        using var control = File.OpenHandle(controlPath, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        string command = string.Create(CultureInfo.InvariantCulture, $"{microseconds} {mibPerSecond}\n");
        RandomAccess.Write(control, Encoding.ASCII.GetBytes(command), 0);
    }

    /// <summary>Returns the requests that both disks have received.</summary>
    public long[] CountRequests() => Array.ConvertAll(
        File.ReadAllText(controlPath).Split(' '), static count => long.Parse(count, CultureInfo.InvariantCulture));
}

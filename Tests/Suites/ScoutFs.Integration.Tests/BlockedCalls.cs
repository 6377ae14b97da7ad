using System;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Runtime.InteropServices;
using System.Threading.Tasks;
using NUnit.Framework;

namespace ScoutFs.Integration.Tests;

/// <summary>Waits until a thread of a Linux process sleeps in a system call.</summary>
internal static class BlockedCalls
{
    private static readonly bool IsX64 = RuntimeInformation.ProcessArchitecture == Architecture.X64;

    /// <summary>Waits for a blocked lseek(2).</summary>
    public static Task WaitForSeekAsync(int processId) => WaitAsync(processId, IsX64 ? 8 : 62);

    /// <summary>Waits for a blocked write(2).</summary>
    public static Task WaitForWriteAsync(int processId) => WaitAsync(processId, IsX64 ? 1 : 64);

    /// <summary>Waits for any call that is blocked in a FUSE request.</summary>
    public static Task WaitForFuseAsync(int processId) => WaitAsync(processId, "wchan", static function =>
        function == "request_wait_answer" || function.Contains("fuse", StringComparison.Ordinal));

    private static Task WaitAsync(int processId, int call) =>
        WaitAsync(processId, "syscall", text => text.StartsWith($"{call} ", StringComparison.Ordinal));

    private static async Task WaitAsync(int processId, string file, Func<string, bool> isBlocked)
    {
        string threads = $"/proc/{processId}/task";
        for (var waited = Stopwatch.StartNew(); !Directory.GetDirectories(threads).Any(IsBlocked); await Task.Delay(10))
            Assert.That(waited.Elapsed, Is.LessThan(TimeSpan.FromMinutes(1)), $"Process {processId} does not block.");

        bool IsBlocked(string thread)
        {
            try
            {
                return isBlocked(File.ReadAllText(Path.Combine(thread, file)));
            }
            catch (IOException)
            {
                // The thread has exited.
                return false;
            }
        }
    }
}

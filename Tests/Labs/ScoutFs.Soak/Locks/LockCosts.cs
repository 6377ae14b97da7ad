using System;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Runtime.InteropServices;
using System.Threading;
using ScoutFs.Soak.Mounted;
using ScoutFs.Testing.Syscalls;

namespace ScoutFs.Soak.Locks;

/// <summary>Measures file locks on a cluster mount.</summary>
internal static unsafe partial class LockCosts
{
    private const int Exclusive = 2, Unlock = 8;
    private const int SetLock = 6, SetOfdLock = 37;
    private const int Rounds = 15, CallsPerRound = 4000;

    /// <summary>Prints the cost of uncontended calls, and the rate of handoffs between two and three nodes.</summary>
    public static void Measure(string[] roots)
    {
        int[] files = Array.ConvertAll(roots, static root => Open(Path.Combine(root, "measured")));
        int file = files[^1];

        // The reference is a request that the daemon answers from memory. Each action makes two calls.
        (string Name, Action Calls)[] lines =
        [
            ("fgetxattr of a missing name", () => _ = GetMissingXattr(file) + GetMissingXattr(file)),
            ("flock, lock and unlock", () => Check(Libc.Flock(file, Exclusive) | Libc.Flock(file, Unlock))),
            ("F_SETLK, lock and unlock", () => Check(Set(file, SetLock, 1) | Set(file, SetLock, 2))),
            ("F_OFD_SETLK, lock and unlock", () => Check(Set(file, SetOfdLock, 1) | Set(file, SetOfdLock, 2))),
            ("close of a duplicate (FLUSH)", () => Check(Libc.Close(Libc.Dup(file)) | Libc.Close(Libc.Dup(file)))),
        ];
        double[][] rounds =
            [.. Enumerable.Range(0, Rounds).Select(_ => lines.Select(line => Time(line.Calls)).ToArray())];
        double[] medians = [.. lines.Select((_, i) => rounds.Select(round => round[i]).Order().ElementAt(Rounds / 2))];
        for (int i = 0; i < lines.Length; i++)
            Console.WriteLine($"{lines[i].Name,-30} {medians[i],7:F2} µs per call, {medians[i] / medians[0]:F2} x");
        for (int count = 2; count <= files.Length; count++)
            Console.WriteLine($"flock on {count} nodes: {CountHandoffs(files[^count..]):F0} handoffs/s");
        Array.ForEach(files, static one => Check(Libc.Close(one)));
    }

    private static double Time(Action calls)
    {
        long start = Stopwatch.GetTimestamp();
        for (int i = 0; i < CallsPerRound / 2; i++)
            calls();
        return Stopwatch.GetElapsedTime(start).TotalMicroseconds / CallsPerRound;
    }

    // Counts only the grants to another node than the previous holder's, after the JIT compiler has settled.
    private static double CountHandoffs(int[] files)
    {
        const int seconds = 4;
        var (holder, handoffs) = (0, 0L);
        var watch = Stopwatch.StartNew();
        var threads = Array.ConvertAll(files, file => new Thread(() =>
        {
            while (watch.Elapsed.TotalSeconds < 2 * seconds)
            {
                Check(Libc.Flock(file, Exclusive));
                if (Interlocked.Exchange(ref holder, file) != file && watch.Elapsed.TotalSeconds >= seconds)
                    _ = Interlocked.Increment(ref handoffs);
                Check(Libc.Flock(file, Unlock));
            }
        }));
        Array.ForEach(threads, static thread => thread.Start());
        Array.ForEach(threads, static thread => thread.Join());
        return (double)handoffs / seconds;
    }

    private static int Open(string path)
    {
        const int currentDirectory = -100;
        int file = Libc.OpenAt(currentDirectory, path, (OpenFlags.O_CREAT | OpenFlags.O_RDWR).ForKernel(), 0x1a4);
        Check(file);
        return file;
    }

    // The type is the first field of struct flock, and zeros select the whole file.
    private static int Set(int file, int command, long type)
    {
        long* range = stackalloc long[] { type, 0, 0, 0 };
        return Libc.Fcntl(file, command, range);
    }

    private static nint GetMissingXattr(int file)
    {
        fixed (byte* name = "user.missing\0"u8)
            return GetXattr(file, name, null, 0);
    }

    private static void Check(int result)
    {
        if (result < 0)
            throw new SoakFailure($"A call has failed: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    [LibraryImport("libc", EntryPoint = "fgetxattr")]
    private static partial nint GetXattr(int file, byte* name, byte* value, nuint sizeBytes);
}

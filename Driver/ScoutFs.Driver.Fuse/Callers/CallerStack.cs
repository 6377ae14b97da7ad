using System;
using System.Globalization;
using System.IO;
using System.Linq;
using ScoutFs.Platform.Linux;

namespace ScoutFs.Driver.Fuse.Callers;

/// <summary>Tells from /proc/TID/stack (proc(5)) why a thread needs the attributes of a directory, and
/// what it waits for.</summary>
/// <remarks>FUSE sends the same GETATTR for a path walk and for an operation that has locked the directory. Reading
/// the stack needs CAP_SYS_ADMIN. A stack that cannot be read counts as a path walk. Thread-safe.</remarks>
internal static class CallerStack
{
    // The kernel functions that check the search permission of a directory, and use its dentries next.
    private const string PathWalk = "link_path_walk";
    private const string SingleLookup = "lookup_one";

    // In a kernel that has renamed or inlined the function, its absence from a stack would prove nothing.
    private static readonly Lazy<bool> HasPathWalkSymbol = new(() => Try(static () =>
        File.ReadLines("/proc/kallsyms").Any(static line => line.Contains(" " + PathWalk, StringComparison.Ordinal))));

    /// <summary>Whether this process can read and interpret the kernel stacks of threads.</summary>
    public static bool IsAvailable => OperatingSystem.IsLinux()
        && Try(static () => Read((uint)Libc.CurrentThread()).Length > 0) && HasPathWalkSymbol.Value;

    /// <summary>Whether a thread that waits for a GETATTR has certainly finished its path walk.</summary>
    public static bool IsPastPathWalk(uint thread) =>
        Try(() => IsPastPathWalk(Read(thread))) && HasPathWalkSymbol.Value;

    /// <summary>Whether a stack is that of a thread that waits for FUSE outside a path walk.</summary>
    /// <param name="stack">Lines such as "[&lt;0&gt;] vfs_unlink+0x5d/0xd0".</param>
    public static bool IsPastPathWalk(string stack)
    {
        // The stack of a thread that is still running may be incomplete, so require its outermost frame.
        return Has("fuse_") && (Has("entry_SYSCALL") || Has("el0") || Has("ret_from_fork"))
            && !Has(PathWalk) && !Has(SingleLookup);

        bool Has(string prefix) => stack.Contains("] " + prefix, StringComparison.Ordinal);
    }

    /// <summary>Whether a thread certainly waits for the lock of a page. This needs no capability.</summary>
    public static bool IsLockingPage(uint thread) =>
        Try(() => Read(thread, "wchan").Contains("folio", StringComparison.Ordinal));

    private static string Read(uint thread, string file = "stack") =>
        File.ReadAllText(string.Create(CultureInfo.InvariantCulture, $"/proc/{thread}/{file}"));

    private static bool Try(Func<bool> read)
    {
        try
        {
            return read();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}

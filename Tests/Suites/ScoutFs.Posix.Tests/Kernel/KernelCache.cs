using System;
using System.IO;

namespace ScoutFs.Posix.Tests.Kernel;

/// <summary>What the kernel remembers of filesystems.</summary>
public static class KernelCache
{
    /// <summary>
    /// Makes the kernel forget names and attributes that nobody uses, so that it asks the filesystem again. Where that
    /// is not allowed, in containers for instance, tests see the cached ones and pass for less.
    /// </summary>
    public static void Forget()
    {
        try
        {
            File.WriteAllText("/proc/sys/vm/drop_caches", "2");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Nothing is lost but a harder test.
        }
    }
}

using System;

namespace ScoutFs.Platform.Linux;

/// <summary>Transparent huge pages, which the kernel pins faster for I/O and passes to a device in fewer segments.
/// </summary>
public static class HugePages
{
    /// <summary>The size of a huge page.</summary>
    public const int PageBytes = 2 << 20;

    /// <summary>Requests huge pages for page-aligned memory that has not been touched yet. Does nothing on Windows, or
    /// if the kernel has none.</summary>
    public static unsafe void Advise(nint address, long bytes)
    {
        const int wantsHugePages = 14;
        if (OperatingSystem.IsLinux())
            _ = Libc.AdviseMemory((void*)address, (nuint)bytes, wantsHugePages);
    }
}

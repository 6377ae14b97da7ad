using System;
using System.Globalization;
using System.IO;

namespace ScoutFs.Driver.Fuse;

/// <summary>Names of the programs behind requests.</summary>
internal static class CallerProcessName
{
    /// <summary>Puts process and program in the place of the thread that the kernel has told.</summary>
    public static ProgramRequest Name(ProgramRequest request) => Find(request.ProcessId) is { } found
        ? request with { ProcessId = found.Process, Program = found.Program }
        : request;

    /// <summary>Process and program of a thread; null when nothing is known of it.</summary>
    public static (int Process, string Program)? Find(int thread)
    {
        const string label = "Tgid:";
        try
        {
            foreach (string line in File.ReadLines(PathOf(thread, "status")))
            {
                if (!line.StartsWith(label, StringComparison.Ordinal))
                    continue;
                int process = int.Parse(line.AsSpan(label.Length).Trim(), CultureInfo.InvariantCulture);
                return (process, File.ReadAllText(PathOf(process, "comm")).Trim());
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // It lives in a world of its own, or has ended.
        }

        return null;
    }

    private static string PathOf(int process, string name) =>
        string.Create(CultureInfo.InvariantCulture, $"/proc/{process}/{name}");
}

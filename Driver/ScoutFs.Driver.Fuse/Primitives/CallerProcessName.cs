using System;
using System.Globalization;
using System.IO;

namespace ScoutFs.Driver.Fuse.Primitives;

/// <summary>Looks up the names of the processes behind requests.</summary>
internal static class CallerProcessName
{
    /// <summary>Replaces the thread ID that the kernel reported with the PID and the process name.</summary>
    public static ProgramRequest Name(ProgramRequest request) => Find(request.ProcessId) is { } found
        ? request with { ProcessId = found.Process, Program = found.Program }
        : request;

    /// <summary>Returns the PID and process name of a thread, or null if they are unavailable.</summary>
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
            // The process is in another PID namespace or has exited.
        }

        return null;
    }

    /// <summary>Whether a thread belongs to smbd, whose processes may append their client to that name.</summary>
    public static bool IsSamba(int thread) =>
        Find(thread)?.Program.StartsWith("smbd", StringComparison.Ordinal) == true;

    private static string PathOf(int process, string name) =>
        string.Create(CultureInfo.InvariantCulture, $"/proc/{process}/{name}");
}

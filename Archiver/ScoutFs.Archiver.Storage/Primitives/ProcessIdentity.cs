using System;
using System.Diagnostics;
using System.IO;

namespace ScoutFs.Archiver.Primitives;

/// <summary>This process among those of its host.</summary>
/// <param name="Host">The host name.</param>
/// <param name="Id">The PID.</param>
/// <param name="HasExited">Whether the host has no process with some PID.</param>
internal sealed record ProcessIdentity(string Host, int Id, Func<int, bool> HasExited)
{
    /// <summary>The real process.</summary>
    public static ProcessIdentity Current { get; } = new(Environment.MachineName, Environment.ProcessId, id =>
    {
        try
        {
            Process.GetProcessById(id).Dispose();

            // A zombie keeps its PID until its parent has noticed.
            return OperatingSystem.IsLinux()
                && File.ReadAllText($"/proc/{id}/stat").Split(") ")[^1] is ['Z', ..]
                && Directory.GetDirectories($"/proc/{id}/task").Length == 1;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return false;
        }
        catch (ArgumentException)
        {
            return true;
        }
    });
}

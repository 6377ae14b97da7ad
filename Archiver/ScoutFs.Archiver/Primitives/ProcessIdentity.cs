using System;
using System.Diagnostics;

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
            return false;
        }
        catch (ArgumentException)
        {
            return true;
        }
    });
}

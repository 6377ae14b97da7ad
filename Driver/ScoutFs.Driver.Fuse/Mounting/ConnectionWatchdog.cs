using System;
using System.ComponentModel;
using System.Diagnostics;
using System.IO;

namespace ScoutFs.Driver.Fuse.Mounting;

/// <summary>A small helper process that aborts the FUSE connection when the daemon exits or is killed.</summary>
/// <remarks>The kernel aborts a connection when its last descriptor is closed. But a thread that invalidates pages
/// holds one, and cannot be killed while it waits for requests that will never be answered. Such threads share no other
/// descriptor with the process, so the watchdog's standard input reaches EOF even while they hang.</remarks>
internal sealed class ConnectionWatchdog : IDisposable
{
    // Opens the abort file immediately, because the connection number in its path can be reused after this mount ends.
    private const string Script = """trap '' HUP INT QUIT TERM; exec 3>>"$1"; echo ready; read -r _; echo 1 >&3""";

    // In its own session it survives a kill of the process group that started the daemon.
    private const string NewSession = "/usr/bin/setsid";

    private readonly Process _watcher;

    private ConnectionWatchdog(Process watcher) => _watcher = watcher;

    /// <summary>Starts watching.</summary>
    /// <param name="abortPath">The connection's abort file in fusectl.</param>
    /// <returns>Null if that file or the shell is missing.</returns>
    public static ConnectionWatchdog? TryStart(string abortPath)
    {
        string[] shell = ["/bin/sh", "-c", Script, "scoutfs-abort-watch", abortPath];
        string[] command = File.Exists(NewSession) ? [NewSession, .. shell] : shell;
        var start = new ProcessStartInfo(command[0], command[1..])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = "/",
        };
        ConnectionWatchdog watch;
        try
        {
            watch = new ConnectionWatchdog(Process.Start(start)!);
        }
        catch (Win32Exception)
        {
            return null;
        }

        if (watch._watcher.StandardOutput.ReadLine() is not null)
            return watch;
        watch.Dispose();
        return null;
    }

    /// <summary>Aborts the connection if it is still open, and waits for the watchdog to exit.</summary>
    public void Dispose()
    {
        _watcher.StandardInput.Close();
        _watcher.WaitForExit();
        _watcher.Dispose();
    }
}

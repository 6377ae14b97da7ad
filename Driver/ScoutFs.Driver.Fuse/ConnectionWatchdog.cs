using System;
using System.ComponentModel;
using System.Diagnostics;

namespace ScoutFs.Driver.Fuse;

/// <summary>A small process that ends a mount's connection when this one has ended, however.</summary>
/// <remarks>The kernel does so itself once nobody has the connection open. But a thread that tells it to drop pages
/// has, and cannot be killed while it waits for requests that nobody answers any more. Such threads share no other open
/// file with the process, so the watcher's input ends without them.</remarks>
internal sealed class ConnectionWatchdog : IDisposable
{
    // It opens the file at once: the number in its path is another mount's when this one has ended.
    private const string Script = """trap '' HUP INT QUIT TERM; exec 3>>"$1"; echo ready; read -r _; echo 1 >&3""";

    private readonly Process _watcher;

    private ConnectionWatchdog(Process watcher) => _watcher = watcher;

    /// <summary>Starts watching.</summary>
    /// <param name="abortPath">The kernel's file that ends the connection.</param>
    /// <returns>Null: there is no such file, or no shell.</returns>
    public static ConnectionWatchdog? TryStart(string abortPath)
    {
        var start = new ProcessStartInfo("/bin/sh", ["-c", Script, "scoutfs-abort-watch", abortPath])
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

    /// <summary>Ends the connection, if it has not ended, and the watcher.</summary>
    public void Dispose()
    {
        _watcher.StandardInput.Close();
        _watcher.WaitForExit();
        _watcher.Dispose();
    }
}

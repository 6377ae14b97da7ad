using System;
using System.Diagnostics;
using System.IO;

namespace ScoutFs.Testing;

/// <summary>A temporary directory in which a test that runs as root sets owners and modes with sh.</summary>
public sealed class RootFolder : IDisposable
{
    /// <summary>Whether this process is root on Linux.</summary>
    public static bool IsAvailable => OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess;

    /// <summary>The directory.</summary>
    public string Root { get; } = Directory.CreateTempSubdirectory("scoutfs-root-").FullName;

    /// <summary>Returns the path of an entry.</summary>
    public string PathOf(string name) => Path.Combine(Root, name);

    /// <summary>Runs a script in the directory, and returns its output.</summary>
    /// <exception cref="InvalidOperationException">A command failed.</exception>
    public string Run(string script)
    {
        using var shell = Process.Start(new ProcessStartInfo("/bin/sh", ["-ec", "umask 022; " + script])
        {
            WorkingDirectory = Root,
            RedirectStandardOutput = true,
        })!;
        string output = shell.StandardOutput.ReadToEnd();
        shell.WaitForExit();
        return shell.ExitCode == 0 ? output : throw new InvalidOperationException($"\"{script}\" failed.");
    }

    /// <summary>Runs the commands that a refusal ends with.</summary>
    public void RunAdvice(string message) => Run(message.Split("then run: ")[1]);

    /// <inheritdoc/>
    public void Dispose() => Directory.Delete(Root, recursive: true);
}

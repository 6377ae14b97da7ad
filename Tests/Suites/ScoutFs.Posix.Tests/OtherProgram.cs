using System;
using System.Diagnostics;

namespace ScoutFs.Posix.Tests;

/// <summary>Runs programs of the host.</summary>
internal static class OtherProgram
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    /// <summary>Returns the exit code. A program that does not end in time is killed.</summary>
    public static int Run(string program, params string[] arguments)
    {
        using Process process = Process.Start(program, arguments);
        if (!process.WaitForExit(Timeout))
            process.Kill(entireProcessTree: true);
        process.WaitForExit();
        return process.ExitCode;
    }
}

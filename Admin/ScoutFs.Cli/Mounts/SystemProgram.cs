using System.Collections.Generic;
using System.ComponentModel;
using System.Diagnostics;
using System.Threading.Tasks;
using ScoutFs.Cli.Shared;

namespace ScoutFs.Cli.Mounts;

/// <summary>Delegates the whole command to a system program.</summary>
internal static class SystemProgram
{
    /// <summary>Runs a program that inherits this process's standard streams.</summary>
    /// <param name="console">Receives the error if the program cannot be started.</param>
    /// <param name="command">The program and its arguments.</param>
    /// <returns>Its exit code.</returns>
    public static async Task<int> RunAsync(CliConsole console, IReadOnlyList<string> command)
    {
        try
        {
            using var process = Process.Start(CliSearchPath.StartOf(command))!;
            await process.WaitForExitAsync();
            return process.ExitCode;
        }
        catch (Win32Exception exception)
        {
            console.Note($"{command[0]} cannot be started: {exception.Message}");
            return 1;
        }
    }
}

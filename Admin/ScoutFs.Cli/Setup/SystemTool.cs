using System;
using System.Collections.Generic;
using System.ComponentModel;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Runtime.InteropServices;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Setup;

/// <summary>Runs tools of the operating system, and others by their full path, and captures their output.</summary>
internal static class SystemTool
{
    /// <summary>Runs a tool and requires it to succeed.</summary>
    /// <param name="command">The file name, followed by the arguments.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="VolumeException">It failed, or cannot be started.</exception>
    public static async Task RunAsync(IReadOnlyList<string> command, CancellationToken cancellationToken)
    {
        var (exitCode, output) = await TryRunAsync(command, cancellationToken);
        if (exitCode != 0)
        {
            throw new VolumeException(
                FsError.Io,
                $"\"{string.Join(' ', command)}\" failed with exit code {exitCode}: {output} Try running it manually "
                + "as an administrator.");
        }
    }

    /// <summary>Runs a tool that may fail.</summary>
    /// <returns>The exit code, and the combined output as one line.</returns>
    /// <exception cref="VolumeException">It cannot be started.</exception>
    public static async Task<(int ExitCode, string Output)> TryRunAsync(
        IReadOnlyList<string> command, CancellationToken cancellationToken)
    {
        // Use the full path: the installer runs this elevated, and Windows searches other directories before System32.
        string path = OperatingSystem.IsWindows() ? Path.Combine(Environment.SystemDirectory, command[0]) : command[0];

        // The tool's console uses the OEM code page, whereas ours uses UTF-8.
        bool isOem = OperatingSystem.IsWindows() && path != command[0];
        var encoding = (isOem ? CodePagesEncodingProvider.Instance.GetEncoding((int)GetOEMCP()) : null)
            ?? Encoding.UTF8;
        var start = new ProcessStartInfo(path, command.Skip(1))
        {
            CreateNoWindow = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardOutputEncoding = encoding,
            StandardErrorEncoding = encoding,
        };
        try
        {
            using var process = Process.Start(start)!;
            var error = process.StandardError.ReadToEndAsync(cancellationToken);
            string output = await process.StandardOutput.ReadToEndAsync(cancellationToken) + await error;
            await process.WaitForExitAsync(cancellationToken);
            string[] words = output.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
            return (process.ExitCode, string.Join(' ', words));
        }
        catch (Win32Exception exception)
        {
            throw new VolumeException(FsError.NotFound, $"{path} cannot be started: {exception.Message}");
        }
    }

    [DllImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern uint GetOEMCP();
}

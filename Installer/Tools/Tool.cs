using System;
using System.Collections.Generic;
using System.ComponentModel;
using System.Diagnostics;
using System.IO;

namespace ScoutFs.Installer.Tools;

/// <summary>Runs external tools, which print their own diagnostics.</summary>
internal static class Tool
{
    /// <summary>Runs a tool.</summary>
    /// <param name="folder">The working directory.</param>
    /// <param name="remedy">How to get the tool, shown if it is missing.</param>
    /// <param name="program">The tool's name or path.</param>
    /// <param name="arguments">The arguments.</param>
    /// <exception cref="PackageException">The tool is missing or failed.</exception>
    public static void Run(string folder, string remedy, string program, IEnumerable<string> arguments) =>
        Run(new ProcessStartInfo(program, arguments) { WorkingDirectory = folder }, remedy, _ => { });

    /// <summary>Runs a standard tool or a newly built program and returns its standard output. The working directory is
    /// prepended to PATH, so that programs find each other as they do when installed.</summary>
    /// <param name="folder">The working directory.</param>
    /// <param name="program">The tool's name or path.</param>
    /// <param name="arguments">The arguments.</param>
    /// <param name="remedy">How to get the tool, shown if it is missing.</param>
    /// <exception cref="PackageException">The tool is missing or failed.</exception>
    public static string Read(string folder, string program, IEnumerable<string> arguments, string remedy = "")
    {
        string output = "";
        var start = new ProcessStartInfo(program, arguments)
        {
            WorkingDirectory = folder,
            RedirectStandardOutput = true,
        };
        start.Environment["PATH"] = folder + Path.PathSeparator + start.Environment["PATH"];
        Run(start, remedy, process => output = process.StandardOutput.ReadToEnd());
        return output;
    }

    private static void Run(ProcessStartInfo start, string remedy, Action<Process> use)
    {
        string name = Path.GetFileName(start.FileName);
        try
        {
            using var process = Process.Start(start)!;
            use(process);
            process.WaitForExit();
            if (process.ExitCode != 0)
                throw new PackageException($"{name} failed with exit code {process.ExitCode}; see its output above.");
        }
        catch (Win32Exception)
        {
            throw new PackageException($"{name} is not installed. {remedy}".TrimEnd());
        }
    }
}

using System;
using System.Collections.Generic;
using System.ComponentModel;
using System.Diagnostics;
using System.IO;
using System.Linq;

namespace ScoutFs.Cli.Shared;

/// <summary>The PATH used to find system programs.</summary>
internal static class CliSearchPath
{
    private const string Variable = "PATH";
    private const string Usual = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    /// <summary>Sets a default PATH if there is none, as when mount(8) or umount(8) starts a helper.</summary>
    public static void Complete()
    {
        if (OperatingSystem.IsLinux() && string.IsNullOrEmpty(Environment.GetEnvironmentVariable(Variable)))
            Environment.SetEnvironmentVariable(Variable, Usual);
    }

    /// <summary>Returns how to start a system program. Given a bare name, .NET would search the working directory
    /// first, which may be on a waiting volume or hold another user's program.</summary>
    /// <param name="command">The program and its arguments.</param>
    /// <exception cref="Win32Exception">The program is not installed.</exception>
    public static ProcessStartInfo StartOf(IReadOnlyList<string> command)
    {
        const int NoSuchFile = 2;
        string name = OperatingSystem.IsWindows() && !Path.HasExtension(command[0]) ? $"{command[0]}.exe" : command[0];
        string program = (Environment.GetEnvironmentVariable(Variable) ?? "").Split(Path.PathSeparator)
            .Where(Path.IsPathFullyQualified).Select(folder => Path.Combine(folder, name)).FirstOrDefault(File.Exists)
            ?? throw new Win32Exception(NoSuchFile);
        return new ProcessStartInfo(program, command.Skip(1));
    }
}

using System;
using System.Diagnostics;
using System.IO;
using System.Runtime.InteropServices;
using ScoutFs.Soak.Live;
using ScoutFs.Soak.Mounted;

namespace ScoutFs.Soak.San;

/// <summary>Starts the SAN lab, which Tests/Labs/san-lab/README.md describes.</summary>
internal static class SanSoak
{
    /// <summary>The first argument of soak that selects the lab.</summary>
    public const string Verb = "san";

    private const int SigTerm = 15;

    /// <summary>Runs the lab with its own arguments, and returns its exit code.</summary>
    public static int Run(string[] arguments)
    {
        string program = Path.Combine(Manual.Sources, "Tests/Labs/san-lab/run");
        if (!File.Exists(program))
        {
            Console.Error.WriteLine($"{program} is missing. Run this in the sources: dotnet run build.cs soak san");
            return 2;
        }

        using var lab = Process.Start(program, arguments);

        // Wait until the lab has cleaned up. Ctrl-C reaches it through the terminal.
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, static signal => signal.Cancel = true);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal =>
        {
            signal.Cancel = true;
            _ = Programs.Kill(lab.Id, SigTerm);
        });
        lab.WaitForExit();
        return lab.ExitCode;
    }
}

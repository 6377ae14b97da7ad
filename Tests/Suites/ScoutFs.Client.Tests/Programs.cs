using System;
using System.Diagnostics;
using System.IO;
using System.Threading.Tasks;
using NUnit.Framework;

namespace ScoutFs.Client.Tests;

/// <summary>Programs that tests start, as users do.</summary>
internal static class Programs
{
    /// <summary>Where builds go; each project has a folder.</summary>
    public static string Artifacts { get; } = Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "..", ".."));

    /// <summary>"release" or "debug".</summary>
    public static string Configuration { get; } =
        Path.GetFileName(Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory)).Split('_')[0];

    /// <summary>The command line of the product.</summary>
    public static string ScoutFs { get; } = Path.Combine(Artifacts, "ScoutFs.Cli", Configuration, "scoutfs");

    /// <summary>Runs a program to its end; it must succeed.</summary>
    /// <returns>What it printed.</returns>
    public static async Task<string> RunAsync(string program, params string[] arguments)
    {
        using var process = Start(program, arguments);
        var errors = process.StandardError.ReadToEndAsync();
        string output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.That(
            process.ExitCode, Is.Zero, $"{program} {string.Join(' ', arguments)}\n{output}\n{await errors}");
        return output;
    }

    /// <summary>Starts a program whose output the caller reads.</summary>
    public static Process Start(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };

        // Those of the product are for another framework than this test may run on.
        _ = start.Environment.Remove("DOTNET_ROOT");
        return Process.Start(start)!;
    }
}

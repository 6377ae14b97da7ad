using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;
using System.Threading.Tasks;

namespace ScoutFs.Benchmarks;

/// <summary>Runs today's <see cref="WindowsRates"/> on an earlier build of the product and on this one, and prints the
/// ratios of the medians.</summary>
/// <remarks>The two processes take turns several times in each line, because the speed of a shared host changes
/// within seconds.</remarks>
internal static class BuildComparison
{
    /// <summary>The command-line verb that selects this benchmark.</summary>
    public const string Verb = "windows-against";

    /// <summary>The line that precedes the results of a run: a name and a rate on each line.</summary>
    public const string ResultsHeading = "median of the later half of the rounds, per second of CPU time";

    private const string ProgramFile = "ScoutFs.Benchmarks.dll";
    private const string TurnsVariable = "BENCHMARK_TAKES_TURNS";
    private const string TurnRequest = "waiting";

    private static readonly bool TakesTurns = Environment.GetEnvironmentVariable(TurnsVariable) is not null;

    /// <summary>Lets the other build run, if this process is part of a comparison.</summary>
    public static void WaitForTurn()
    {
        if (!TakesTurns)
            return;
        Console.WriteLine(TurnRequest);
        _ = Console.ReadLine() ?? throw new EndOfStreamException("The comparison has ended.");
    }

    /// <summary>Lets this program run with the assemblies of an earlier build, whose versions are lower.</summary>
    [ModuleInitializer]
    public static void AcceptEarlierAssemblies()
    {
        if (!TakesTurns)
            return;
        AssemblyLoadContext.Default.Resolving += static (context, name) =>
            Path.Combine(AppContext.BaseDirectory, name.Name + ".dll") is var path && File.Exists(path)
                ? context.LoadFromAssemblyPath(path)
                : null;
    }

    /// <summary>Runs: <c>windows-against DIRECTORY PAIRS [ROUNDS [PART]]</c>. The directory holds this program as the
    /// earlier commit built it.</summary>
    public static async Task<int> RunAsync(string[] args)
    {
        if (args.Length < 2 || !File.Exists(Path.Combine(args[0], ProgramFile))
            || !int.TryParse(args[1], CultureInfo.InvariantCulture, out int pairs))
        {
            await Console.Error.WriteLineAsync(
                $"Usage: {Verb} DIRECTORY PAIRS [ROUNDS [PART]]; DIRECTORY contains the earlier {ProgramFile}.");
            return 2;
        }

        var earlier = Directory.CreateTempSubdirectory();
        try
        {
            foreach (string file in Directory.EnumerateFiles(args[0]))
                File.Copy(file, Path.Combine(earlier.FullName, Path.GetFileName(file)));
            File.Copy(
                Path.Combine(AppContext.BaseDirectory, ProgramFile), Path.Combine(earlier.FullName, ProgramFile), true);
            List<(string What, double Rate)> before = [], after = [];
            for (int pair = 1; pair <= pairs; pair++)
            {
                Figures.Print($"pair {pair} of {pairs}");
                using var old = Start(earlier.FullName, args[2..]);
                using var current = Start(AppContext.BaseDirectory, args[2..]);
                await AlternateAsync(pair % 2 == 0 ? [old, current] : [current, old]);
                before.AddRange(await ReadResultsAsync(old));
                after.AddRange(await ReadResultsAsync(current));
            }

            Figures.Print($"  {"per second of CPU time",-28} {"before",11} {"after",11}  CPU time, after / before");
            foreach (string what in after.Select(static line => line.What).Distinct())
            {
                var (old, now) = (MedianOf(before, what), MedianOf(after, what));
                Figures.Print($"  {what,-28} {old,11:n0} {now,11:n0}  {old / now:f2}");
            }

            return 0;
        }
        finally
        {
            earlier.Delete(recursive: true);
        }
    }

    private static double MedianOf(List<(string What, double Rate)> lines, string what) =>
        Figures.Median([.. lines.Where(line => line.What == what).Select(static line => line.Rate)]);

    private static Process Start(string directory, string[] args)
    {
        var start = new ProcessStartInfo("dotnet", [Path.Combine(directory, ProgramFile), WindowsRates.Verb, .. args])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,

            // As in scoutfsd.
            Environment = { ["DOTNET_TieredPGO"] = "0", [TurnsVariable] = "1" },
        };
        return Process.Start(start)!;
    }

    // Returns when the processes have printed the heading of their results.
    private static async Task AlternateAsync(List<Process> running)
    {
        for (bool isWaiting = false; running.Count > 0; isWaiting = true)
        {
            foreach (var process in running.ToArray())
            {
                if (isWaiting)
                    await process.StandardInput.WriteLineAsync();
                string? line = "";
                while (line is not (null or TurnRequest or ResultsHeading))
                    line = await process.StandardOutput.ReadLineAsync();
                if (line != TurnRequest)
                    _ = running.Remove(process);
            }
        }
    }

    private static async Task<IEnumerable<(string What, double Rate)>> ReadResultsAsync(Process process)
    {
        string output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        if (process.ExitCode != 0)
            throw new InvalidOperationException($"The benchmark exited with {process.ExitCode}.");
        return output.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .Select(static line => (
                line[..line.LastIndexOf(' ')].TrimEnd(),
                double.Parse(line[line.LastIndexOf(' ')..], CultureInfo.InvariantCulture)));
    }
}

using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.IO.Enumeration;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Archiver.Simulation.Hosts;
using ScoutFs.Archiver.Simulation.Scheduling;
using ScoutFs.Archiver.Simulation.TapeWorkloads;
using ScoutFs.Archiver.Simulation.Workloads;

namespace ScoutFs.Archiver.Simulation;

/// <summary>The deterministic simulator of the archiver; see README.md in this folder.</summary>
internal static class Program
{
    private static readonly TextWriter Output = Console.Out;

    private static readonly Option<string> Seeds = new("--seeds")
    {
        Description = "Run random lives of an archive, such as 1-200 or 7,19.",
    };

    private static readonly Option<string> Faults = new("--faults")
    {
        Description = "Enumerate the cases INSTALLATION/COMMAND/CALL/FAULT that match patterns, such as '*'.",
    };

    private static readonly Option<int> Every = new("--every")
    {
        Description = "Run only each Nth case of --faults, and of the sweeps of --tape-cases.",
        DefaultValueFactory = _ => 1,
    };

    private static readonly Option<int> Level = new("--trace")
    {
        Description = "Print 1: steps and output; 2: also changes of stores; 3: every call.",
    };

    private static readonly Option<bool> Twice = new("--twice")
    {
        Description = "Run each seed twice, and compare the hashes of the traces.",
    };

    private static readonly Option<bool> FirstFailure = new("--first-failure")
    {
        Description = "Run no further seeds after one has failed.",
    };

    private static readonly Option<bool> Fixed = new("--regressions")
    {
        Description = "Run the fixed histories that few seeds reach.",
    };

    private static readonly Option<string> TapeSeeds = new("--tape-seeds")
    {
        Description = "Run random lives of an archive on tape.",
    };

    private static readonly Option<string> PolicySeeds = new("--policy-seeds")
    {
        Description = "Run random changes of files, folders and rules, and compare usage and releases with a model.",
    };

    private static readonly Option<string> Cases = new("--tape-cases")
    {
        Description = "Run the fixed tape histories that match patterns, such as '*' or '07-*'.",
    };

    private static readonly Option<string> Figures = new("--tape-figures")
    {
        Description = "Measure and check the simulated tape figures that match patterns, such as 'small/*'.",
    };

    private static Task<int> Main(string[] args)
    {
        var root = new RootCommand("Runs scoutfs-archiver on simulated volumes, stores and clocks.")
        {
            Seeds, Faults, Every, Level, Twice, FirstFailure, Fixed, TapeSeeds, PolicySeeds, Cases, Figures,
        };
        root.SetAction((parse, end) =>
            Console.IsErrorRedirected ? Task.Run(() => RunAsync(parse), end) : RestartAsync(args));
        return root.Parse(args).InvokeAsync(new() { ProcessTerminationTimeout = null, Error = Console.Error });
    }

    // On a terminal, the archiver would draw progress lines from another thread.
    private static async Task<int> RestartAsync(string[] args)
    {
        string[] arguments = [typeof(Program).Assembly.Location, .. args];
        using var child = Process.Start(new ProcessStartInfo("dotnet", arguments) { RedirectStandardError = true })!;
        await Console.Error.WriteAsync(await child.StandardError.ReadToEndAsync());
        await child.WaitForExitAsync();
        return child.ExitCode;
    }

    private static async Task<int> RunAsync(ParseResult parse)
    {
        Console.SetOut(SimProcess.Terminal);
        Console.SetError(SimProcess.Terminal);
        var results = new Results(Output);
        int level = parse.GetValue(Level);
        foreach (var (name, storeCount, history) in parse.GetValue(Fixed) ? Regressions.All : [])
        {
            var world = new World(1, new EventTrace(Output, level));
            await results.RunAsync(name, "", world, () => new Regressions(world).RunAsync(storeCount, history));
        }

        await RunTapeCasesAsync(results, TapeCases.List(parse.GetValue(Every)), parse.GetValue(Cases), level);
        await RunTapeCasesAsync(results, TapeFigures.List(Output), parse.GetValue(Figures), level);
        var seeds = from option in new[] { Seeds, TapeSeeds, PolicySeeds }
                    from seed in ParseSeeds(parse.GetValue(option) ?? "")
                    select (seed, option);
        foreach (var (seed, kind) in seeds)
        {
            ulong hash = await RunSeedAsync(results, seed, kind, level);
            if (parse.GetValue(Twice) && hash != await RunSeedAsync(results, seed, kind, level))
                results.Fail("the run is not deterministic", $"{seed}", "Compare the two halves of --trace 3.");
            if (parse.GetValue(FirstFailure) && results.HasFailed)
                break;
        }

        if (parse.GetValue(Faults) is { } patterns)
        {
            var scenarios = await Scenario.ListAsync(new EventTrace(Output, 0));
            foreach (string pattern in patterns.Split(','))
                await EnumerateAsync(results, scenarios, pattern, parse.GetValue(Every), level);
        }

        return results.Print();
    }

    private static IEnumerable<ulong> ParseSeeds(string text) =>
        from range in text.Split(',', StringSplitOptions.RemoveEmptyEntries)
        let ends = range.Split('-').Select(end => ulong.Parse(end, CultureInfo.InvariantCulture)).ToList()
        from seed in Enumerable.Sequence(ends[0], ends[^1], 1UL)
        select seed;

    private static async Task<ulong> RunSeedAsync(Results results, ulong seed, Option<string> kind, int level)
    {
        var world = new World(seed, new EventTrace(Output, level));
        Func<Task> run = kind == TapeSeeds ? new TapeRun(world).RunAsync
            : kind == PolicySeeds ? new PolicyRun(world).RunAsync
            : new SeededRun(world, seed).RunAsync;
        await results.RunAsync($"{seed}", kind == Seeds ? "" : $" ({kind.Name})", world, run);
        return world.Scheduler.Trace.Hash;
    }

    private static async Task RunTapeCasesAsync(
        Results results, IEnumerable<TapeCase> cases, string? patterns, int level)
    {
        foreach (var (name, run) in patterns is null ? [] : cases)
        {
            if (!patterns!.Split(',').Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, name)))
                continue;
            var world = new World(1, new EventTrace(Output, level));
            await results.RunAsync(name, "", world, () => run(new TapeAdministrator(world)));
        }
    }

    private static async Task EnumerateAsync(
        Results results, List<Scenario> scenarios, string pattern, int every, int level)
    {
        var silent = new EventTrace(Output, 0);
        int count = 0;
        foreach (var scenario in scenarios)
        {
            if (pattern.Split('/') is [var installation, var command, _, ..]
                && !FileSystemName.MatchesSimpleExpression($"{installation}/{command}", scenario.Name))
                continue;
            var plain = new World(scenario.World, silent);
            IEnumerable<(int, StoreCall, Fault)> cases = [];
            await results.RunAsync(
                scenario.Name, "", plain,
                async () => cases = await FaultEnumeration.ListAsync(plain, scenario.Request));
            foreach (var (number, call, fault) in cases)
            {
                string name = $"{scenario.Name}/{number}/{fault}";
                if (!FileSystemName.MatchesSimpleExpression(pattern, name) || count++ % every != 0)
                    continue;
                var world = new World(scenario.World, new EventTrace(Output, level));
                await results.RunAsync(
                    name,
                    $" ({fault} at {call})",
                    world,
                    () => FaultEnumeration.RunAsync(world, scenario.Request, number, fault));
            }
        }
    }
}

using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Runner;

/// <summary>
/// Runs built test suites from the root of the repository: <c>FOLDER SUITE... -- [OPTION...]</c>. FOLDER receives the
/// logs, NUnit's results and the time of each fixture. The options go to each test program.
/// </summary>
internal static class Program
{
    private static async Task<int> Main(string[] arguments)
    {
        int end = Array.IndexOf(arguments, "--");
        if (end < 2)
        {
            await Console.Error.WriteLineAsync("Usage: ScoutFs.Runner FOLDER SUITE... -- [OPTION...]");
            return 64;
        }

        string folder = arguments[0];
        if (Directory.Exists(folder))
            Directory.Delete(folder, recursive: true);
        var suites = arguments[1..end].SelectMany(Suite.Find).OrderBy(suite => suite.Rank).ToList();
        var options = TestOptions.Parse(arguments[(end + 1)..]);
        string size = TestOptions.IsFullSize ? "" : "&Category!=Large";
        bool isFiltered = options.Filter is not null;
        var withDaemons = suites.Where(suite => suite.UsesRealTime).ToList();

        // A suite that computes gets a core. One that starts daemons mostly waits for them, so two share a core.
        int cores = Environment.ProcessorCount;
        var computing = RunAsync(
            [.. suites.Except(withDaemons)], folder, options, "Category!=RealTime" + size, cores, isFiltered);
        var results = await RunAsync(
            isFiltered ? withDaemons : [.. withDaemons.SelectMany(suite => suite.Split())],
            folder,
            options,
            "Category!=RealTime" + size,
            2 * cores,
            isFiltered);
        results.AddRange(await computing);
        results.AddRange(await RunAsync(
            withDaemons, Path.Combine(folder, "real-time"), options, "Category=RealTime", 1, mayBeEmpty: true));

        string times = Path.Combine(folder, "fixtures.txt");
        await File.WriteAllLinesAsync(times, TestReport.FixtureTimes(results));
        Console.WriteLine($"\nThe time of each fixture is in {times}.");
        foreach (string line in TestReport.Summary(results))
            Console.WriteLine(line);
        return TestReport.HasPassed(results) ? 0 : 1;
    }

    private static async Task<List<SuiteResult>> RunAsync(
        List<Suite> suites, string folder, TestOptions options, string condition, int concurrency, bool mayBeEmpty)
    {
        ConcurrentQueue<SuiteResult> results = [];
        ConcurrentDictionary<string, bool> running = [];
        var minute = TimeSpan.FromMinutes(1);
        await using var progress = new Timer(
            _ => Console.WriteLine($"Running {string.Join(", ", running.Keys.Order())}; the logs are in {folder}."),
            null,
            minute,
            minute);
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = concurrency };
        await Parallel.ForEachAsync(suites, parallel, async (suite, _) =>
        {
            running[suite.Name] = true;
            string filter = suite.Shard is null ? condition : $"{suite.Shard}&{condition}";
            var result = await suite.RunAsync(folder, options.With(filter), mayBeEmpty);
            running.TryRemove(suite.Name, out bool _);
            results.Enqueue(result);
            if (result.Tests.Count > 0)
                Console.WriteLine(string.Join(Environment.NewLine, TestReport.Outcome(result)));
        });
        return [.. results];
    }
}

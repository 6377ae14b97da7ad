using System;
using System.Diagnostics;
using System.IO;
using ScoutFs.Soak.Mounted;

namespace ScoutFs.Soak.Archiver.Property;

/// <summary>The property test of the archiver: runs one <see cref="Scenario"/> after the other.</summary>
internal static class PropertySoak
{
    /// <summary>Its name on the command line.</summary>
    public const string Verb = "archiver-property";

    private const int MinOfflinePercent = 50;

    /// <summary>Runs the test, and returns the exit code.</summary>
    public static int Run(PropertySoakOptions options)
    {
        ShortLivedPrograms.ReduceCompilation();
        var clock = Stopwatch.StartNew();
        for (ulong seed = options.Seed; clock.Elapsed < options.Limit; seed++)
        {
            string place = Path.Combine(options.Directory, $"scoutfs-property-{Environment.ProcessId}-{seed}");
            if (!Run(options, seed, place, clock))
                return 1;
            Directory.Delete(place, recursive: true);
        }

        return 0;
    }

    private static bool Run(PropertySoakOptions options, ulong seed, string place, Stopwatch clock)
    {
        using var site = new ArchiveSite(options, place);
        try
        {
            var scenario = new Scenario(options, site, seed);
            scenario.Run(() => clock.Elapsed < options.Limit);
            Console.WriteLine($"{clock.Elapsed.TotalSeconds:f0} s: seed {seed}: {scenario.CountRounds} rounds, "
                + $"{scenario.CountRebuilds} rebuilds, {site.Log.Count} steps, "
                + $"{scenario.Offline.Percent:f0} % of the files offline on average");
            return scenario.Offline.Percent > MinOfflinePercent || !options.Has(Features.Work)
                ? true
                : throw new SoakFailure("Most files were online, so the run says little about the archive.");
        }
        catch (Exception failure)
        {
            string what = failure is SoakFailure or ProgramFailure ? failure.Message : failure.ToString();
            Console.Error.WriteLine($"""
                The last steps:
                {site.Log.Tail}
                Seed {seed} failed after {clock.Elapsed.TotalSeconds:f0} s: {site.Verdict ?? what}
                All steps, the logs, the volume and the store remain in {place}.
                To repeat the steps, though not their timing: soak {Verb} --seed {seed}
                """);
            return false;
        }
    }
}

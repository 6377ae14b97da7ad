using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using System.Xml.Linq;
using ScoutFs.Platform.Threading;

namespace ScoutFs.Runner;

/// <summary>A built test program.</summary>
/// <param name="Name">The project, and the framework if the project has several.</param>
/// <param name="Folder">The folder of the program.</param>
internal sealed record Suite(string Name, string Project, string Folder)
{
    /// <summary>The exit code of a test program whose filter selected nothing.</summary>
    private const int NoTests = 8;

    /// <summary>A program that prints nothing for this long is taken to hang. Each test prints a line.</summary>
    private static readonly TimeSpan SilenceLimit = TimeSpan.FromMinutes(TestOptions.IsFullSize ? 120 : 15);

    /// <summary>The suites that start daemons or servers, longest first, and the number of processes for each. Only
    /// they have real-time tests.</summary>
    private static readonly OrderedDictionary<string, int> WithDaemons = new()
    {
        ["ScoutFs.Integration.Tests"] = 4,
        ["ScoutFs.Service.Tests"] = 2,
        ["ScoutFs.Posix.Tests"] = 4,
        ["ScoutFs.PowerShell.Tests"] = 3,
    };

    /// <summary>Whether a test program can have its own mounts, node sockets and loopback interface.</summary>
    private static readonly Lazy<bool> CanIsolateNetwork = new(() =>
    {
        if (!OperatingSystem.IsLinux())
            return false;
        string[] arguments = ["Tests/isolate", "--net", "true"];
        var start = new ProcessStartInfo("/bin/sh", arguments) { RedirectStandardError = true };
        using var process = Process.Start(start)!;
        process.WaitForExit();
        return process.ExitCode == 0;
    });

    /// <summary>The starting order: long suites first, so that the short ones fill the gaps at the end.</summary>
    private static readonly string[] Order =
    [
        .. WithDaemons.Keys, "ScoutFs.Archiver.Tests", "ScoutFs.Cluster.Tests", "ScoutFs.Volume.Tests",
        "ScoutFs.Engine.Tests", "ScoutFs.Simulation", "ScoutFs.Client.Tests", "ScoutFs.Driver.Tests", "ScoutFs.Tidy",
    ];

    /// <summary>The filter for this process's share of the fixtures; null for all.</summary>
    public string? Shard { get; private init; }

    public bool UsesRealTime => WithDaemons.ContainsKey(Project);

    public int Rank => Order.TakeWhile(name => name != Project).Count();

    /// <summary>The programs of a project: one for each target framework, built beside the runner.</summary>
    public static IEnumerable<Suite> Find(string project)
    {
        string file = Directory.GetFiles("Tests/Suites", project + ".csproj", SearchOption.AllDirectories).Single();
        var frameworks = XDocument.Load(file)
            .Descendants("TargetFrameworks").SelectMany(element => element.Value.Split(';')).ToList();
        string folder = Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, $"../../{project}/release"));
        return frameworks.Count == 0
            ? [new Suite(project, project, folder)]
            : frameworks.Select(framework => new Suite($"{project}.{framework}", project, $"{folder}_{framework}"));
    }

    /// <summary>Divides a suite that mostly waits for its daemons among processes, if they can be isolated.</summary>
    public IEnumerable<Suite> Split()
    {
        if (!UsesRealTime || !CanIsolateNetwork.Value)
            return [this];
        var fixtures = Directory.GetFiles($"Tests/Suites/{Project}", "*Tests.cs", SearchOption.AllDirectories)
            .Select(file => Path.GetFileNameWithoutExtension(file));
        return Shards.Filters(fixtures, WithDaemons[Project])
            .Select((filter, index) => this with { Name = $"{Name}.{index + 1}", Shard = filter });
    }

    /// <summary>Runs the program. A program that crashes, hangs or finds no tests counts as a failed test.</summary>
    public async Task<SuiteResult> RunAsync(string resultsFolder, string[] options, bool mayBeEmpty)
    {
        string results = Directory.CreateDirectory(Path.Combine(resultsFolder, Name)).FullName;
        string settings = Path.Combine(results, "test.runsettings");

        // NUnit's adapter ignores a filter that selects more tests than this limit, 2000 by default, and runs them all.
        var limit = new XElement("AssemblySelectLimit", int.MaxValue);
        var nunit = new XElement("NUnit", new XElement("TestOutputXml", results), limit);
        new XElement("RunSettings", nunit).Save(settings);
        string program = Path.Combine(Folder, OperatingSystem.IsWindows() ? Project + ".exe" : Project);
        if (!File.Exists(program))
            return SuiteResult.Failure(Name, $"{program} is missing. Run the tests without --no-build.");

        string log = Path.Combine(results, "output.log");
        string[] command =
        [
            .. OperatingSystem.IsLinux() ? ["/bin/sh", Path.GetFullPath("Tests/isolate")] : Array.Empty<string>(),
            .. Shard is null ? Array.Empty<string>() : ["--net"],
            program, "--no-ansi", "--progress", "off", "--settings", settings, .. options,
            .. options.Contains("--output") ? Array.Empty<string>() : ["--output", "Detailed"],
        ];
        var elapsed = Stopwatch.StartNew();
        int exitCode = await ExecuteAsync(command, log);

        string xml = Path.Combine(results, Project + ".xml");
        var result = File.Exists(xml)
            ? SuiteResult.Parse(Name, XDocument.Load(xml), elapsed.Elapsed)
            : new SuiteResult(Name, elapsed.Elapsed, [], []);
        bool isExplained = exitCode == 0 ? result.Tests.Count > 0 : result.Count(TestOutcome.Failed) > 0;
        if (isExplained || (exitCode == NoTests && (mayBeEmpty || result.Tests.Count > 0)))
            return result;
        string tail = string.Join('\n', (await File.ReadAllLinesAsync(log)).TakeLast(40));
        var failure = SuiteResult.Failure(Name, $"The program exited with code {exitCode}. The end of {log}:\n{tail}");
        return result with { Tests = [.. result.Tests, .. failure.Tests] };
    }

    private async Task<int> ExecuteAsync(string[] command, string log)
    {
        var start = new ProcessStartInfo(command[0], command[1..])
        {
            WorkingDirectory = Folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };

        // Idle threads that spin would take CPU time from the other suites.
        start.Environment["DOTNET_ThreadPool_UnfairSemaphoreSpinLimit"] = "0";
        if (!UsesRealTime)
        {
            // Each simulated node allocates and frees its caches. glibc would return the memory to the kernel each
            // time, and a fifth of the CPU time would go to page faults.
            start.Environment["GLIBC_TUNABLES"] =
                "glibc.malloc.arena_max=1:glibc.malloc.mmap_max=0:glibc.malloc.trim_threshold=2000000000";
        }

        await File.WriteAllTextAsync(log, "");
        using var process = Process.Start(start)!;
        var copies = Task.WhenAll(CopyAsync(process.StandardOutput), CopyAsync(process.StandardError));
        var exit = process.WaitForExitAsync();
        while (!await exit.EndsWithinAsync(TimeSpan.FromMinutes(1)))
        {
            if (DateTime.UtcNow - File.GetLastWriteTimeUtc(log) < SilenceLimit)
                continue;
            Append($"No test has ended for {SilenceLimit.TotalMinutes} minutes, so the runner killed the program.");
            process.Kill(entireProcessTree: true);
        }

        // A daemon that outlives a crashed test program may keep the pipes open.
        _ = await copies.EndsWithinAsync(TimeSpan.FromSeconds(5));
        return process.ExitCode;

        async Task CopyAsync(StreamReader reader)
        {
            while (await reader.ReadLineAsync() is { } line)
                Append(line);
        }

        void Append(string line)
        {
            lock (start)
                File.AppendAllLines(log, [line]);
        }
    }
}

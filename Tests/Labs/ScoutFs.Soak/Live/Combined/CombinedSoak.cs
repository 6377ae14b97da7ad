using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text.Json.Nodes;
using System.Threading;
using ScoutFs.Soak.Mounted;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Live.Combined;

/// <summary>Applications, administrators, archivers and faults act on a cluster at once, each on a thread of its own
/// and with its own pace.</summary>
internal sealed class CombinedSoak(LiveSoakOptions options, Site site)
{
    private const int Nodes = 3;
    private const int SharedFiles = 4;
    private const int SetupAttempts = 10;
    private const string Retired = "retired";

    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(5);

    // In a run of this length, every kind of operation must succeed at least once.
    private static readonly TimeSpan LongRun = TimeSpan.FromMinutes(30);

    // Each list has its own administrator, so that no two change the same setting.
    private static readonly LivePart[][] Duties =
    [
        [LivePart.Freeze],
        [LivePart.Voters, LivePart.Grow, LivePart.Scrub, LivePart.Renew, LivePart.Stall],
        [LivePart.Revoke, LivePart.Fence, LivePart.Check, LivePart.Leader, LivePart.Stall],
    ];

    private readonly Prng _prng = new(options.Seed);
    private readonly Programs _programs = new();
    private readonly List<Step> _nodes = [];
    private readonly List<Step> _observers = [];
    private readonly List<Step> _actors = [];
    private TimeSpan _reportedAt;

    /// <summary>Runs it in a new directory.</summary>
    public static void Run(LiveSoakOptions options, string place)
    {
        using var @switch = new Namespaces();
        using var site = new Site(options, place);
        site.Note($"seed {options.Seed}, in {place}", isPrinted: true);
        var soak = new CombinedSoak(options, site);
        try
        {
            soak.Run(@switch);
        }
        catch (Exception exception) when (exception is SoakFailure or ProgramFailure or IOException)
        {
            site.Note($"WRONG: {exception.Message}");
            site.IsEnding = true;
            soak.SaveStatus();
            throw;
        }
        finally
        {
            Console.WriteLine(site.Tally.Table());
        }
    }

    private void Run(Namespaces @switch)
    {
        LiveMachine.Prepare(site.Place, @switch);
        for (int slot = 0; slot < Nodes; slot++)
            site.Hosts.Add(new ServiceHost(site, slot, @switch, options.Before ?? options.Release));
        SetUpCluster();
        var judge = new WaitJudge(site);
        _observers.Add(Loop(static () => true, judge.Look));
        _nodes.AddRange(site.Hosts.Select(static host => new Step(host.ServeVolume)));
        Supervise(site.AwaitMounts);
        Supervise(SetUpVolume);
        if (site.Has(LivePart.Archiver))
            _observers.AddRange(site.Hosts.Select(static host => new Step(host.ServeRecalls)));
        Work();
        site.Hosts.ForEach(static host => host.ShutDown(ServiceHost.SigTerm));
        Supervise(() => site.Watch("unmounting", () => _nodes.TrueForAll(HasEnded)));
        Report();
        site.Volume.Check();
        if (options.Limit >= LongRun && site.Tally.FindFruitless() is [_, ..] kinds)
            throw new SoakFailure($"These have never succeeded: {string.Join(", ", kinds)}.");
    }

    private static bool HasEnded(Step step) => step.HasEnded(Timeout.InfiniteTimeSpan);

    private static bool IsAnother(JsonNode? name) => (string?)name != Retired;

    private static Step Loop(Func<bool> goesOn, Action step) => new(() =>
    {
        while (goesOn())
            step();
    });

    private void SetUpCluster()
    {
        var (first, volume) = (site.Hosts[0], site.Volume);
        string[] common =
        [
            "--no-service", "-o", "allow_other,keep_awake=0,exit_when_isolated=1", volume.Meta, volume.Data,
            site.MountPoint,
        ];
        _ = first.Run("truncate", "-s", "8G", volume.Meta, volume.Data);
        string nodes = string.Join(',', site.Hosts.Select(static host => host.Address));
        string printed = first.Run(
            [first.Release.Scoutfs, "cluster", "init", "-A", "--node", nodes, "--fence", "program", .. common]);
        string token = printed.Split("join token:")[1].Split('\n')[0].Trim();
        _ = first.Run(
            first.Release.Scoutfs, "volume", "setxattr", volume.Meta, volume.Data, "/", "user.scoutfs.label", "soak");
        Supervise([.. site.Hosts.Skip(1).Select(host =>
            new Step(() => host.Run([host.Release.Scoutfs, "cluster", "join", "--token", token, .. common])))]);
    }

    private void SetUpVolume()
    {
        var first = site.Hosts[0];
        string[] folders = [$"{site.MountPoint}/{SharedFile.Folder}", $"{site.MountPoint}/{LiveTrees.Folder}"];
        Insist(first.Release.Scoutfs, "cluster", "revoke", site.MountPoint, Retired);
        Insist(first.Release.Scoutfs, "single-writer", "--add", "*.ledger", site.MountPoint);
        Insist(["sh", "-ec", "mkdir -p \"$@\"; sync \"$@\"", "sh", .. folders]);
        if (!site.Has(LivePart.Archiver))
            return;
        var excluded = new JsonArray($"/{LiveTrees.Folder}/*");
        var configuration = new JsonObject
        {
            ["volume"] = site.MountPoint,
            ["store"] = new JsonObject { ["directory"] = Directory.CreateDirectory($"{site.Place}/store").FullName },
            ["archive"] = new JsonObject { ["quietSeconds"] = 15, ["exclude"] = excluded },
            ["clean"] = new JsonObject { ["keepDays"] = 0 },
        };
        File.WriteAllText(site.ArchiverConfiguration, configuration.ToJsonString());
        Insist(first.Release.Archiver, "init", "--config", site.ArchiverConfiguration);

        // A busy host can lose its leader at any time.
        void Insist(params string[] command)
        {
            for (int attempt = 1; site.Administer(first, "setup", command) is { IsDone: false } result; attempt++)
            {
                if (attempt == SetupAttempts)
                    throw new SoakFailure($"{string.Join(' ', command)} keeps failing: {result.Output}");
                Thread.Sleep(Calm);
            }
        }
    }

    private void Work()
    {
        var settings = new ExpectedSettings(site.Volume.Meta);
        var trees = new LiveTrees(site.Place);
        var copies = new RootCopies(site, settings, _prng.Fork("copies"));
        SharedFile[] files = [.. Enumerable.Range(0, SharedFiles)
            .Select(number => new SharedFile(site, $"file{number}", _prng.Fork($"file{number}")))];
        var administrator = new Administrator(site, settings, _prng.Fork("faults"));
        site.IsUpgrading = options.Before is not null;
        site.Note("the cluster is set up", isPrinted: true);
        _actors.Add(Loop(() => site.Rest(TimeSpan.FromSeconds(5)), settings.Verify));
        if (options.HasLoad)
            StartApplications(files, trees);
        if (site.IsUpgrading)
            Supervise(() => Upgrade(administrator));
        site.IsUpgrading = false;

        StartAdministrators(settings, copies, files);
        var (start, pace) = (site.Elapsed, _prng.Fork("pace"));
        Supervise(() =>
        {
            for (int turn = 0; turn < options.Faults.Length || site.Elapsed - start < options.Limit; turn++)
            {
                // The first faults follow closely, so that a short run has all of them.
                if (!site.RestUntilCalm(Site.Between(pace, 1, turn < options.Faults.Length ? 6 : 40)))
                    return;
                if (turn < options.Faults.Length || site.Elapsed - start < options.Limit)
                    administrator.Inject(options.Faults[turn % options.Faults.Length]);
            }
        });
        site.IsEnding = true;
        Supervise([.. _actors]);
        Supervise(() =>
        {
            foreach (var host in site.Hosts)
            {
                do
                    site.AwaitMounts();
                while (!Compare(host, files, trees, copies));
            }

            administrator.RequireRenewal();
            settings.Verify();
        });
    }

    private void StartApplications(SharedFile[] files, LiveTrees trees)
    {
        _actors.AddRange(files.Select(file => Loop(() => !site.IsEnding, file.Step)));
        var prng = _prng.Fork("trees");
        if (site.Has(LivePart.Trees))
            _actors.Add(Loop(() => site.Rest(Site.Between(prng, 0, 4)), StepTree));

        void StepTree()
        {
            var host = site.Pick(prng);
            bool isDone = site.Watch($"a step in a tree on {host.Name}", () => trees.TryStep(host, prng));
            site.Tally.Add("tree", isDone ? Tally.Done : "lost the mount");
        }
    }

    private void StartAdministrators(ExpectedSettings settings, RootCopies copies, SharedFile[] files)
    {
        foreach (var duties in Duties)
        {
            var prng = _prng.Fork($"{duties[0]}");
            var administrator = new Administrator(site, settings, prng);
            var (parts, due) = (Array.FindAll(duties, site.Has), new Queue<LivePart>());
            int turn = 0;
            _actors.Add(Loop(() => parts.Length > 0 && site.RestUntilCalm(NextRest()), () =>
            {
                if (due.Count == 0)
                    due = new(parts.OrderBy(_ => prng.NextUInt64()));
                administrator.Run(due.Dequeue());
            }));

            // The first operations follow closely, so that a short run has most of them.
            TimeSpan NextRest() => Site.Between(prng, 2, turn++ < parts.Length ? 8 : parts.Length == 1 ? 20 : 40);
        }

        var (copying, archiving) = (_prng.Fork("copying"), _prng.Fork("archiving"));
        if (site.Has(LivePart.Copies))
            _actors.Add(Loop(() => site.Rest(Site.Between(copying, 1, 12)), copies.Step));
        string[] paths = [.. files.Select(static file => file.Path), $"{site.MountPoint}/{RootCopies.Folder}"];
        var archivist = new Administrator(site, settings, archiving);
        if (site.Has(LivePart.Archiver))
            _actors.Add(Loop(() => site.Rest(Site.Between(archiving, 4, 30)), () => archivist.Archive(paths)));
    }

    // Release mixes must work under a leader of either release, and across each change between them.
    private void Upgrade(Administrator administrator)
    {
        for (int slot = 0; slot < Nodes && site.Rest(Calm); slot++)
        {
            var host = site.Hosts[slot];
            host.Release = options.Release;
            host.KillArchiver();
            host.End(ServiceHost.SigTerm);
            site.AwaitMounts();
            site.Note($"{host.Name} upgraded; {site.Tally.Totals()}", isPrinted: true);
            foreach (int next in slot == Nodes - 1 ? [] : new[] { slot, Nodes - 1, slot })
            {
                _ = site.Rest(Calm);
                administrator.Elect(next);
                site.Note($"node{next} leads, with {(next == slot ? "this" : "the earlier")} release", isPrinted: true);
            }
        }
    }

    // Returns false if the host lost its mount.
    private bool Compare(ServiceHost host, SharedFile[] files, LiveTrees trees, RootCopies copies) =>
        host.Life is { } life && Array.TrueForAll(files, file => file.Settle(host)) && copies.Export(host)
        && site.Watch($"comparing on {host.Name}", () =>
        {
            try
            {
                trees.CompareAll(host);
                var result = site.StatusOf(host);
                if (result.IsDone && result.Status["cluster"]!["revoked"]!.AsArray().All(IsAnother))
                    throw new SoakFailure($"{host.Name} admits the revoked host: {result.Output}");
                return result.IsDone;
            }
            catch (Exception exception) when (exception is IOException or ProgramFailure && host.MayFail(life))
            {
                return false;
            }
        });

    private void Supervise(Action action) => Supervise([new Step(action)]);

    // Waits for steps, and throws the first failure of anything that runs.
    private void Supervise(Step[] steps)
    {
        for (bool isLast = false; !isLast;)
        {
            isLast = Array.TrueForAll(steps, static step => step.HasEnded(TimeSpan.FromMilliseconds(200)));
            var all = _nodes.Concat(_observers).Concat(_actors).Concat(steps);
            if (all.Select(static step => step.Failure).OfType<Exception>().FirstOrDefault() is { } failure)
                throw failure;
            if (site.Elapsed - _reportedAt >= ReportInterval)
                Report();
        }
    }

    // A node that isolates itself after a bug restarts like any other, so only its log tells.
    private void Report()
    {
        _reportedAt = site.Elapsed;
        const string script = """
            cd "$0"
            du -sm . 2>/dev/null | cut -f 1
            grep -rsiE -m 1 'internal error|invariant broken|unhandled exception|corrupt metadata' node*.log node*/log
            true
            """;
        string[] lines = _programs.Run("sh", "-c", script, site.Place).Trim().Split('\n');
        if (lines.Length > 1)
            throw new SoakFailure($"A log reports a bug: {lines[1]}");
        site.Note($"{lines[0]} MiB on disk; {site.Tally.Totals()}".TrimEnd(';', ' '), isPrinted: true);
    }

    private void SaveStatus()
    {
        Step[] steps = [.. site.Hosts.Select(host =>
            new Step(() => File.WriteAllText($"{site.Place}/{host.Name}.status", site.StatusOf(host).Output)))];
        _ = Array.TrueForAll(steps, static step => step.HasEnded(ReportInterval));
    }
}

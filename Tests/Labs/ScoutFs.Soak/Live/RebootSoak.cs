using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Threading;
using ScoutFs.Soak.Mounted;
using ScoutFs.Volume.Primitives;
using static System.FormattableString;

namespace ScoutFs.Soak.Live;

/// <summary>Three hosts are set up as the manual says, and lose power together under load. They must come back
/// unattended, with everything that was synced, and without powering each other off.</summary>
internal sealed class RebootSoak(string place)
{
    private const int StepsPerPhase = 20;
    private const long DeviceBytes = 64L << 30;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);

    private readonly Manual _manual = Manual.Read();
    private readonly List<ManualHost> _hosts = [];
    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private Step[] _loads = [];
    private volatile bool _isEnding;

    /// <summary>Runs it.</summary>
    /// <returns>The exit code.</returns>
    public static int Run(string directory) => LiveSoak.RunIn(directory, static place => new RebootSoak(place).Run());

    private static bool Reports(ManualHost host, string member) =>
        host.Type("scoutfs status --json").Contains(member, StringComparison.Ordinal);

    private void Run()
    {
        var volume = new SoakVolume(place);
        using var @switch = new Namespaces();
        ManualHost.Prepare(place, @switch);
        _ = @switch.Run("truncate", "-s", $"{DeviceBytes}", volume.Meta, volume.Data);
        try
        {
            for (int index = 0; index < _manual.Addresses.Length; index++)
                _hosts.Add(new ManualHost(_manual, index, place, @switch));
            SetUp();
            Work();
            LiveSoak.Finish(
                "Unmounting",
                [.. _hosts.Select(host => new Step(() => host.Type($"scoutfs umount {_manual.Operands[2]}")))]);
        }
        finally
        {
            _isEnding = true;
            _hosts.ForEach(static host => host.Dispose());
        }

        volume.Check();
    }

    private void SetUp()
    {
        _hosts.ForEach(static host => host.Boot());
        string program = _manual.FenceProgram;
        File.WriteAllText($"{place}/fence", _manual.FenceScript);
        _ = _hosts[0].Type($"install {place}/fence {program}");
        string printed = _hosts[0].Type(_manual.Init);
        Console.Write(printed);
        string token = printed.Split("join token:")[1].Split('\n')[0].Trim();
        foreach (var host in _hosts.Skip(1))
        {
            Console.Write(host.Type(_manual.Join.Replace("TOKEN", token, StringComparison.Ordinal)));
            if (!host.IsMounted || host.Type($"cat {program}") != _manual.FenceScript)
                throw new SoakFailure($"{host.Name} has joined, but lacks the mount or the fence program.");
        }

        WaitForMounts();
        if (_hosts.Find(static host => !Reports(host, "\"fence\": \"program\"")) is { } other)
            throw new SoakFailure($"{other.Name} does not use the volume's fence method.");
    }

    private void Work()
    {
        var trees = new LiveTrees(place);
        _ = Directory.CreateDirectory(Path.Combine(_hosts[0].Root, LiveTrees.Folder));
        _ = _hosts[0].Type($"sync {_manual.Operands[2]}");
        _loads = [.. _hosts.Select(host => trees.Load(host, new Prng(1).Fork(host.Name), () => _isEnding))];
        WaitFor("the load has run", () => trees.CountSteps >= StepsPerPhase);
        var leader = _hosts.Find(static host => Reports(host, "\"is_leading\": true"))
            ?? throw new SoakFailure("No host is the leader.");
        _hosts.ForEach(static host => host.PowerOff());
        _hosts.ForEach(static host => host.WaitUntilOff());

        // A new leader fences its predecessor first of all, so that host boots late.
        var others = _hosts.FindAll(host => host != leader);
        others.ForEach(static host => host.Boot());
        WaitFor("a leader is elected without the former one", () => others.Exists(HasElected));
        Thread.Sleep(TimeSpan.FromSeconds(2));
        leader.Boot();
        WaitForMounts();

        int before = trees.CountSteps;
        WaitFor("the load has run again", () => trees.CountSteps >= before + StepsPerPhase);
        _isEnding = true;
        LiveSoak.Finish("A program", _loads);
        LiveSoak.Finish("Comparing", new Step(() => _hosts.ForEach(trees.CompareAll)));
        WaitFor("all trees are intact", static () => true);
    }

    private bool HasElected(ManualHost host)
    {
        string log = $"{place}/{host.Name}.log";
        return File.Exists(log) && File.ReadAllText(log).Split(ManualHost.BootMark)[^1]
            .Contains("elected leader", StringComparison.Ordinal);
    }

    private void WaitForMounts()
    {
        WaitFor("all hosts have mounted", () => _hosts.TrueForAll(static host => host.IsMounted));
        _hosts.ForEach(static host => host.BeginUse());
    }

    private void WaitFor(string what, Func<bool> isSo)
    {
        for (var start = _watch.Elapsed; ; Thread.Sleep(50))
        {
            if (File.Exists($"{place}/power.log"))
                throw new SoakFailure($"The fence program ran: ipmitool {File.ReadAllText($"{place}/power.log")}");
            LiveSoak.Finish("A program", [.. _loads.Where(static load => load.HasEnded(TimeSpan.Zero))]);
            if (isSo())
                break;
            if (_watch.Elapsed - start > Timeout)
                throw new SoakFailure($"Timed out waiting until {what}.");
        }

        Console.WriteLine(Invariant($"{_watch.Elapsed.TotalSeconds:f0} s: {what}"));
    }
}

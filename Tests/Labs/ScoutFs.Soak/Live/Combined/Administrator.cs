using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using ScoutFs.Soak.Mounted;
using ScoutFs.Volume.Primitives;
using static System.FormattableString;

namespace ScoutFs.Soak.Live.Combined;

/// <summary>Runs online operations and injects faults, one at a time. Several administrators work at once, each on
/// different settings.</summary>
internal sealed class Administrator(Site site, ExpectedSettings settings, Prng prng)
{
    private const long GrowthBytes = 64L << 20;
    private const int FreezeSeconds = 100;
    private const int PatientAttempts = 4;

    // The shell enters its directory before the freeze, as an administrator's would have.
    private const string FreezeScript = """
        cd "$2" || exit 1
        env -C / "$0" cluster freeze --timeout "$3" "$1" || exit
        echo holding
        sleep "$4"
        echo thawing
        exec "$0" cluster thaw "$1"
        """;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);
    private static readonly string[] SpareAddresses = [LiveMachine.AddressOf(8), LiveMachine.AddressOf(9)];

    private int _countArchivings;

    /// <summary>Runs an operation.</summary>
    public void Run(LivePart part)
    {
        switch (part)
        {
            case LivePart.Freeze:
                Freeze();
                break;
            case LivePart.Stall:
                Pause(FindLeader(), "stall", Site.Between(prng, 0.5, 3));
                break;
            case LivePart.Leader:
                _ = MoveLeader();
                break;
            case LivePart.Grow:
                Grow();
                break;
            case LivePart.Voters:
                ChangeVoters(null, SpareAddresses[0], "add-voter");
                ChangeVoters(SpareAddresses[0], SpareAddresses[1], "move-voter");
                ChangeVoters(SpareAddresses[1], null, "remove-voter");
                break;
            case LivePart.Revoke:
                Change(ExpectedSettings.Revoked, static names => names.Append("guest"), "revoke", "guest");
                Change(ExpectedSettings.Revoked, static names => names.Except(["guest"]), "revoke", "--undo", "guest");
                break;
            case LivePart.Fence:
                SetFence("program", "confirm");
                SetFence("confirm", "program");
                break;
            case LivePart.Renew:
                _ = Cluster(site.Pick(prng), "renew");
                break;
            case LivePart.Scrub:
                Examine("scrub", "start", "--wait", "--load", "50", site.MountPoint);
                break;
            case LivePart.Check:
                Examine("check", site.Volume.Meta, site.Volume.Data);
                break;
            default:
                throw new ArgumentOutOfRangeException(nameof(part));
        }
    }

    /// <summary>Injects a fault, and waits until all hosts have mounted again.</summary>
    public void Inject(LiveFault fault)
    {
        var leader = FindLeader();
        var host = fault < LiveFault.KillOther ? leader : site.Pick(prng, except: leader);

        // A leader is silent until it is replaced, others for a moment or until they are fenced.
        var silence = host == leader ? LiveMachine.HeartbeatTimeout + Site.Between(prng, 2, 6)
            : prng.NextInt32(4) == 0 ? TimeSpan.FromSeconds(30)
            : Site.Between(prng, 0, 6);
        site.Note($"{fault} {host.Name}", isPrinted: true);
        site.BeginDelay();
        switch (fault)
        {
            case LiveFault.Kill or LiveFault.KillOther:
                host.End(ServiceHost.SigKill);
                site.Tally.Add("kill", Tally.Done);
                break;
            case LiveFault.Cut or LiveFault.CutOther:
                host.Plug(isIn: false);
                Thread.Sleep(silence);
                host.Plug(isIn: true);
                site.Tally.Add("cut", Tally.Done);
                break;
            case LiveFault.Pause or LiveFault.PauseOther:
                Pause(host, "pause", silence);
                break;
            case LiveFault.Force:
                string[] command = [host.Release.Scoutfs, "umount", "--force", site.MountPoint];
                host.End(ServiceHost.SigKill, first: () => site.Administer(host, "umount --force", command));
                break;
            case LiveFault.Move:
                _ = Cluster(host, "move-leader");
                break;
            default:
                host.End(ServiceHost.SigTerm);
                site.Tally.Add("restart", Tally.Done);
                break;
        }

        site.AwaitMounts();
    }

    /// <summary>Archives and releases one of these paths, and sometimes recalls it or cleans the archive.</summary>
    public void Archive(IReadOnlyList<string> paths)
    {
        string path = paths[prng.NextInt32(paths.Count)];
        if (Archiver("archive", path) && Archiver("release", path) && prng.NextInt32(3) == 0)
            _ = Archiver("recall", path);
        if (++_countArchivings % 10 == 0)
            _ = Archiver("clean");

        bool Archiver(params string[] words)
        {
            var host = site.Pick(prng);
            string[] command = [host.Release.Archiver, .. words, "--config", site.ArchiverConfiguration];
            return site.Administer(host, words[0], command).IsDone;
        }
    }

    /// <summary>Makes a host the leader.</summary>
    public void Elect(int slot) =>
        Insist("move-leader", () => FindLeader() == site.Hosts[slot] || MoveLeader("--to", $"{slot}"));

    /// <summary>Requires that a host can renew certificates, which takes the CA's key.</summary>
    public void RequireRenewal() => Insist("renew", () => Cluster(site.Pick(prng), "renew", "--dry-run").IsDone);

    private bool MoveLeader(params string[] words) => Cluster(FindLeader(), "move-leader", words).IsDone;

    private CallResult Cluster(ServiceHost host, string verb, params string[] words) =>
        site.Administer(host, verb, [host.Release.Scoutfs, "cluster", verb, site.MountPoint, .. words]);

    // Between two leaders any host will do.
    private ServiceHost FindLeader()
    {
        var host = site.Pick(prng);
        var result = site.Watch($"status on {host.Name}", () => site.StatusOf(host));
        string? leader = result.IsDone ? (string?)result.Status["cluster"]?["leader"] : null;
        return site.Hosts.Find(other => other.Address == leader?.Split(':')[0]) ?? host;
    }

    private void Pause(ServiceHost host, string kind, TimeSpan time)
    {
        site.Note(Invariant($"{host.Name} is stopped for {time.TotalSeconds:f1} s"));
        host.Signal(ServiceHost.SigStop);
        site.BeginDelay();
        Thread.Sleep(time);
        host.Signal(ServiceHost.SigCont);
        site.Tally.Add(kind, Tally.Done);
    }

    private void Freeze()
    {
        var host = site.Pick(prng);
        bool isInside = site.Has(LivePart.Inside) && prng.NextInt32(2) == 0;
        string kind = isInside ? "freeze, thaw inside" : "freeze, thaw";
        string[] command =
        [
            "sh", "-c", FreezeScript, host.Release.Scoutfs, site.MountPoint, isInside ? site.MountPoint : "/",
            $"{FreezeSeconds}", Invariant($"{Site.Between(prng, 1, 4).TotalSeconds:f1}"),
        ];
        TimeSpan? thawing = null;
        var result = site.Administer(host, kind, command, line =>
        {
            if (line == "holding")
                site.BeginDelay();
            if (line == "thawing")
                thawing = site.Elapsed;
        });
        if (site.Elapsed - thawing > TimeSpan.FromSeconds(FreezeSeconds - 10))
            throw new SoakFailure($"{kind} on {host.Name}: thaw waited until the freeze timed out. {result.Output}");

        // The freeze may have outlived the node that asked for it.
        if (!result.IsDone)
            Insist("thaw", IsThawed);

        bool IsThawed()
        {
            var other = site.Pick(prng);
            string[] thaw = [other.Release.Scoutfs, "cluster", "thaw", site.MountPoint];
            var again = site.Watch($"thaw on {other.Name}", () => site.Run(other, thaw));
            return again.IsDone || again.Output.Contains("is not frozen", StringComparison.Ordinal);
        }
    }

    private void Grow()
    {
        _ = site.Hosts[0].Run("truncate", "-s", $"+{GrowthBytes}", site.Volume.Meta, site.Volume.Data);
        var (meta, data) = (new FileInfo(site.Volume.Meta), new FileInfo(site.Volume.Data));
        Change(ExpectedSettings.Sizes, _ => [ExpectedSettings.SizesOf(meta.Length, data.Length)], "grow");
    }

    // No host has the spare addresses, so all three voters are needed for a majority meanwhile.
    private void ChangeVoters(string? from, string? to, string verb) => Change(
        ExpectedSettings.Slots,
        slots => slots.Where(slot => slot != from).Append(to).OfType<string>(),
        verb,
        [.. new[] { from, to }.OfType<string>()]);

    private void SetFence(string from, string to) => Change(
        ExpectedSettings.Cluster, options => options.Except([$"fence={from}"]).Append($"fence={to}"), "set-fence", to);

    // A command that fails may have made its change. One that succeeds must have committed it.
    private void Change(string setting, Func<string[], IEnumerable<string>> edit, string verb, params string[] words)
    {
        settings.Request(setting, edit);
        Insist(verb, () =>
        {
            var result = Cluster(site.Pick(prng), verb, words);
            bool isChanged = settings.IsChanged(setting);
            return isChanged || !result.IsDone
                ? isChanged
                : throw new SoakFailure($"{verb} has succeeded, but the volume does not have the new {setting}.");
        });
        _ = site.Rest(Site.Between(prng, 0, 5));
    }

    // Later attempts count as one long wait, which stops the faults and needs a reason.
    private void Insist(string what, Func<bool> attempt)
    {
        if (!Repeat(PatientAttempts))
            _ = site.Watch($"repeating {what}", () => Repeat(int.MaxValue));

        bool Repeat(int count)
        {
            for (int i = 0; i < count; i++, Thread.Sleep(RetryDelay))
            {
                if (attempt())
                    return true;
            }

            return false;
        }
    }

    // Both commands exit with 1 for a finding, and with 2 if they could not finish.
    private void Examine(params string[] words)
    {
        var host = site.Pick(prng);
        if (site.Administer(host, words[0], [host.Release.Scoutfs, .. words]) is { ExitCode: 1 } result)
            throw new SoakFailure($"{words[0]} on {host.Name} has found corruption: {result.Output}");
    }
}

using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Fencing;
using ScoutFs.Cluster.Runtime.Fencing.Redfish;
using ScoutFs.Cluster.Runtime.Transport;
using ScoutFs.Cluster.Runtime.Wire;
using ScoutFs.Platform.Hosts;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Clusters;

/// <summary>Checks, without fencing, that hosts could fence each other.</summary>
/// <param name="configurationFile">The host's configuration, beside which the default files are.</param>
/// <param name="options">Single mount options; later ones override earlier ones.</param>
internal sealed class FencingTest(string configurationFile, IReadOnlyList<string> options)
{
    private const string Check = "fencing";
    private const int DefaultTimeoutSec = 30;

    /// <summary>The fence method.</summary>
    public string Method => ClusterSettings.ValueOf(options, "fence") ?? "confirm";

    /// <summary>Path of the Redfish file that the node reads.</summary>
    public string RedfishPath =>
        ClusterSettings.ValueOf(options, "fence_redfish") ?? StateDirectory.DefaultRedfishFile(configurationFile);

    /// <summary>The fence program that the node runs.</summary>
    public FenceProgram Program => new(
        Path.GetFullPath(ClusterSettings.ValueOf(options, "fence_program") is { Length: > 0 } path
            ? path
            : StateDirectory.DefaultFenceProgram(configurationFile)),
        Timeout,
        TimeProvider.System)
    {
        ConfigurationFolder = Path.GetDirectoryName(configurationFile),
    };

    /// <summary>Talks to the Redfish controllers.</summary>
    public RedfishPower Power => new(Timeout, TimeProvider.System);

    private TimeSpan Timeout => TimeSpan.FromSeconds(
        int.TryParse(ClusterSettings.ValueOf(options, "fence_timeout_s"), CultureInfo.InvariantCulture, out int seconds)
            ? Math.Clamp(seconds, 1, 600)
            : DefaultTimeoutSec);

    /// <summary>Has a running node check every pair of hosts, each with the files and the account of its daemon.
    /// </summary>
    /// <returns>Null if the node cannot do that.</returns>
    public static async Task<IEnumerable<ClusterFinding>?> AskNodeAsync(
        FoundNode node, CancellationToken cancellationToken)
    {
        using var client = NodeAdminClient.Connect(node.SocketPath);
        try
        {
            return (await client.CheckFencingAsync(cancellationToken)).Checks.Select(static check => new ClusterFinding(
                Check,
                $"{check.Target} from {check.Source}",
                check.Verdict switch
                {
                    FencingVerdict.Verified => ClusterVerdict.Good,
                    FencingVerdict.Failed => ClusterVerdict.Fault,
                    _ => ClusterVerdict.Warning,
                },
                check.Text));
        }
        catch (NodeAdminException)
        {
            // It runs an earlier release, or has just exited.
            return null;
        }
    }

    /// <summary>Checks from this host only.</summary>
    /// <param name="hosts">The addresses of the volume's nodes.</param>
    /// <param name="running">Those at which a node has answered.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    public async Task<IEnumerable<ClusterFinding>> RunAsync(
        string[] hosts, IReadOnlySet<string> running, CancellationToken cancellationToken)
    {
        string[] others = [.. hosts.Except(HostAddresses.All())];
        List<ClusterFinding> findings = [];
        try
        {
            var checks = Method switch
            {
                "redfish" => await CheckRedfishAsync(RedfishFile.ReadInstalled(RedfishPath), hosts, cancellationToken),
                "program" => await Program.FindFaultAsync(cancellationToken) is { } fault
                    ? throw new VolumeException(FsError.Invalid, fault)
                    : await CheckProgramAsync(hosts, cancellationToken),
                _ => [],
            };
            checks = [.. checks.Select(
                one => running.Contains(one.Address) ? (one.Address, one.Check.OfRunningHost()) : one)];
            findings.AddRange(checks.Select(static one => new ClusterFinding(
                Check,
                $"{one.Address} from this host",
                one.Check.Verdict switch
                {
                    FenceVerdict.Verified => ClusterVerdict.Good,
                    FenceVerdict.NotVerified => ClusterVerdict.Warning,
                    _ => ClusterVerdict.Fault,
                },
                one.Check.Text)));
        }
        catch (VolumeException exception)
        {
            findings.Add(new(Check, "this machine", ClusterVerdict.Fault, exception.Message));
        }

        string text = Method == "confirm"
            ? "With fence=confirm, no node fences another by itself: the cluster waits for an administrator."
            : "Not verified: that they could fence. Run this test on each of them, or here once the volume is mounted.";
        if (others.Length > 0)
            findings.Add(new(Check, "other hosts", ClusterVerdict.Warning, text));
        return findings;
    }

    /// <summary>Checks the controllers of the given hosts, and that this host's entry names this host.</summary>
    public Task<(string Address, FenceCheck Check)[]> CheckRedfishAsync(
        RedfishFile file, IEnumerable<string> hosts, CancellationToken cancellationToken)
    {
        var power = Power;
        return power.FindOwnFault(file) is { } fault
            ? throw new VolumeException(FsError.Invalid, fault)
            : Task.WhenAll(hosts.Union(file.Addresses).Select(
                async address => (address, await power.CheckAsync(file, address, uuid: null, cancellationToken))));
    }

    /// <summary>Runs the program's check mode, if it has one, for each of the hosts that is not this one.</summary>
    public Task<(string Address, FenceCheck Check)[]> CheckProgramAsync(
        IEnumerable<string> hosts, CancellationToken cancellationToken) =>
        Task.WhenAll(hosts.Except(HostAddresses.All()).Select(
            async address => (address, await Program.CheckAsync(address, cancellationToken))));
}

using System;
using System.Globalization;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Mounts;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Platform.Hosts;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Clusters;

/// <summary>How far a host's node is when <c>cluster init</c> or <c>cluster join</c> returns.</summary>
internal enum ClusterSetupState
{
    /// <summary>The service was not started.</summary>
    Configured,

    /// <summary>The node is running and waits for more quorum members.</summary>
    Waiting,

    /// <summary>The volume is mounted.</summary>
    Mounted,
}

/// <summary>Reports what was set up, how the node's start went, and what to do next.</summary>
/// <param name="console">Receives the report.</param>
/// <param name="host">The host.</param>
/// <param name="membership">What was set up.</param>
internal sealed class ClusterSetupReport(CliConsole console, ClusterHost host, ClusterMembership membership)
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private ConfiguredVolume Volume => membership.Volume;

    private string Fsid => membership.Cluster.Fsid.ToString("x16", CultureInfo.InvariantCulture);

    /// <summary>Prints what was set up. The token comes here, so that a failure of the service cannot hide it.
    /// </summary>
    public void PrintSetup()
    {
        console.Print($"This host is a node of volume \"{Volume.Name}\":");
        CliQuorum.PrintField(console, "fsid:", Fsid);
        CliQuorum.PrintField(console, "devices:", $"{Volume.Meta}, {Volume.Data}");
        CliQuorum.PrintSlots(console, membership.Cluster.Slots);
        CliQuorum.PrintField(console, "cluster settings:", membership.Cluster.Settings.ToString());
        CliQuorum.PrintField(console, "certificate:", membership.Certificate);
        CliQuorum.PrintField(console, "configuration:", host.ConfigurationFile);
        if (membership.Token is { } token)
            CliQuorum.PrintField(console, "join token:", token);
    }

    /// <summary>Waits until the volume is mounted, or only until the node runs if quorum members are missing.</summary>
    /// <exception cref="VolumeException">It timed out; the service keeps trying.</exception>
    public async Task<ClusterSetupState> WaitForNodeAsync(CancellationToken cancellationToken)
    {
        var progress = new MountProgressNotes(console);
        string message = "The node is not responding.";
        for (long start = console.Time.GetTimestamp(); console.Time.GetElapsedTime(start) < StartTimeout;)
        {
            var status = await FindStatusAsync(cancellationToken);
            if (status?.State == NodeState.Mounted)
                return ClusterSetupState.Mounted;

            // A quorum member has a role once it listens and the disk records it. Other nodes never have one.
            if (status is { State: NodeState.Starting, Cluster: { } cluster } && membership.CountMissing > 0
                && (cluster.Role.Length > 0 || !membership.IsQuorumMember))
                return ClusterSetupState.Waiting;
            message = status?.Message ?? "The node is not responding.";
            progress.Show(message);
            await Task.Delay(PollInterval, console.Time, cancellationToken);
        }

        throw new VolumeException(
            FsError.WouldBlock,
            $"This host is set up, but {Volume.MountPoint} was not mounted within {StartTimeout.TotalMinutes} minutes. "
            + $"{message} The service keeps trying; see \"scoutfs status\" and the logs in {StateDirectory.LogPath}.");
    }

    /// <summary>Prints the state and what the administrator does next.</summary>
    public void PrintNextSteps(ClusterSetupState state)
    {
        string config = host.ConfigurationFile == StateDirectory.ConfigurationFile
            ? ""
            : $" --config {CliQuoting.Quote(host.ConfigurationFile)}";
        console.Print(state switch
        {
            ClusterSetupState.Mounted => $"Mounted at {Volume.MountPoint}.",
            ClusterSetupState.Waiting => $"The service mounts {Volume.MountPoint} as soon as a majority of the quorum "
                + $"members has joined: {membership.CountMissing} more.",
            _ => $"The service was not enabled. To mount the volume, run: scoutfsd --volume {Volume.Name}{config}",
        });
        if (membership.Token is not { } token)
            return;
        if (membership.Cluster.Settings.Fence == "confirm")
            console.Print("With fence=confirm, the cluster waits after a node fails until you run \"scoutfs fence\".");
        console.Print("On each other host, run this with its own names for the devices:");
        console.Print($"  scoutfs cluster join --token {token} {CliQuoting.Quote(Volume.Meta)} "
            + $"{CliQuoting.Quote(Volume.Data)} {CliQuoting.Quote(Volume.MountPoint)}");
    }

    /// <summary>Prints everything as JSON.</summary>
    public void WriteJson(ClusterSetupState state) => CliJson.WriteDocument(console, writer =>
    {
        writer.WriteStartObject();
        writer.WriteString("name", Volume.Name);
        writer.WriteString("fsid", Fsid);
        writer.WriteString("meta_device", Volume.Meta);
        writer.WriteString("data_device", Volume.Data);
        writer.WriteString("mount_point", Volume.MountPoint);
        writer.WriteString("settings", membership.Cluster.Settings.ToString());
        writer.WriteString("certificate", membership.Certificate);
        writer.WriteString("configuration", host.ConfigurationFile);
        writer.WriteString("state", state.ToString().ToLowerInvariant());
        writer.WriteString("token", membership.Token ?? "");
        writer.WriteEndObject();
    });

    private async Task<NodeStatus?> FindStatusAsync(CancellationToken cancellationToken)
    {
        using var node = NodeAdminClient.Connect(NodeSockets.PathOf(Volume.Name));
        try
        {
            return await node.GetStatusAsync(cancellationToken);
        }
        catch (NodeAdminException)
        {
            // It does not listen yet.
            return null;
        }
    }
}

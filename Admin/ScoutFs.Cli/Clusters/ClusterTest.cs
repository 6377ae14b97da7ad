using System;
using System.Collections.Generic;
using System.Linq;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Mounts;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Grpc;
using ScoutFs.Cluster.Grpc.Network;
using ScoutFs.Cluster.Grpc.Security;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Devices;
using ScoutFs.Devices.Reservations;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Clusters;

/// <summary>The certificate files of a node, as typed; null: none.</summary>
internal sealed record ClusterFiles(string? Authority, string? Certificate, string? Key);

/// <summary>Looks whether this machine has what it needs to join the cluster of a volume. It changes nothing.</summary>
/// <param name="metaPath">Metadata device.</param>
/// <param name="dataPath">Data device.</param>
/// <param name="files">Certificates of the node.</param>
internal sealed class ClusterTest(string metaPath, string dataPath, ClusterFiles files)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    private readonly List<ClusterFinding> _findings = [];

    // A node of this machine has the volume, and with it disks and ports.
    private bool _isMounted;

    /// <summary>Looks at everything, as far as one thing can be looked at without the other.</summary>
    public async Task<IReadOnlyList<ClusterFinding>> RunAsync(CancellationToken cancellationToken)
    {
        Add("mounting", "this machine", FuseSupport.FindFault(), "Volumes can be mounted.");
        try
        {
            await using var meta = await CliDevices.OpenForReadingAsync(metaPath, cancellationToken);
            await using var data = await CliDevices.OpenForReadingAsync(dataPath, cancellationToken);
            var super = await OfflineVolume.ReadSupersAsync(
                meta, data, AlignedBuffer.Create(FormatConstants.SmallBlockBytes), cancellationToken);
            Good("devices", metaPath, $"They have volume {super.Header.Fsid.Value:x16}.");
            var slots = QuorumSlot.Of(super.QuorumConfig);
            bool isLocal = slots.All(static slot => PeerAddresses.IsLoopback(slot));
            _isMounted = (await NodeAdminClient.FindAllAsync(cancellationToken))
                .Any(node => node.Status?.Fsid == super.Header.Fsid);
            await LookAtDiskAsync(metaPath, meta, isLocal);
            await LookAtDiskAsync(dataPath, data, isLocal);
            LookAtCertificates(super.Header.Fsid, isLocal);
            await LookAtSlotsAsync(meta, super, slots, cancellationToken);
        }
        catch (VolumeException exception)
        {
            Add("devices", metaPath, exception.Message, "");
        }

        return _findings;
    }

    private void Good(string check, string target, string text) =>
        _findings.Add(new ClusterFinding(check, target, ClusterVerdict.Good, text));

    private void Warn(string check, string target, string text) =>
        _findings.Add(new ClusterFinding(check, target, ClusterVerdict.Warning, text));

    private void Add(string check, string target, string? fault, string good) => _findings.Add(fault is null
        ? new ClusterFinding(check, target, ClusterVerdict.Good, good)
        : new ClusterFinding(check, target, ClusterVerdict.Fault, fault));

    // All machines must find the same disk, and be able to keep one that is gone from writing to it.
    private async Task LookAtDiskAsync(string path, IBlockDevice device, bool isLocal)
    {
        if (await MachineDisks.FindAsync(path) is not [var disk, ..])
        {
            string text = "It is no disk that machines could share.";
            if (isLocal)
                Good("disk", path, $"{text} All quorum slots are on this machine, which has it.");
            else
                Add("disk", path, $"{text} \"{CliTyping.Program} disks\" shows those that are there.", "");
            return;
        }

        if (disk.Fault is not null && !_isMounted)
            Add("disk", path, disk.Fault, "");
        else if (disk.Ids.Count == 0)
            Warn("disk", path, "It has no id: make sure that its path means the same disk on every machine.");
        else
            Good("disk", path, $"On all machines it has the id {disk.Ids[0]}.");
        using var reservation = DiskReservation.Open(device, key: 0, out string refusal);
        refusal = reservation?.Probe().Text ?? refusal;
        if (refusal.Length == 0)
            Good("fencing", path, "It takes reservations: -o fence=scsi cuts off nodes that are gone.");
        else
            Warn("fencing", path, $"{refusal} Nodes that are gone are cut off by -o fence=program, or by your word.");
    }

    private void LookAtCertificates(ulong fsid, bool isLocal)
    {
        const string check = "certificate";
        if (files is { Authority: { } authority, Certificate: { } certificate })
        {
            try
            {
                using var credentials = ClusterCredentials.Load(fsid, authority, certificate, files.Key);
                if (credentials.Warning.Length > 0)
                    Warn(check, certificate, credentials.Warning);
                else
                    Good(check, certificate, "Other nodes of the volume accept it.");
            }
            catch (VolumeException exception)
            {
                Add(check, certificate, exception.Message, "");
            }
        }
        else if (isLocal)
        {
            Good(check, "none", "Nodes that are all on one machine need none.");
        }
        else
        {
            Add(
                check,
                "none",
                "Nodes on several machines know each other by certificates, which \"scoutfs cert\" makes. Say where "
                + "they are with --authority and --certificate.",
                "");
        }
    }

    private async Task LookAtSlotsAsync(
        IBlockDevice meta, SuperBlock super, IReadOnlyList<QuorumSlot> slots, CancellationToken cancellationToken)
    {
        if (slots.Count == 1)
        {
            Warn("quorum", slots[0].ToString(), "It is the only slot: without its node nobody can use the volume. "
                + "\"scoutfs change-quorum-config\" adds others.");
        }

        using var records = new QuorumRecords(meta, super);
        var (error, snapshot) = await records.ReadAllAsync(skipUnreadable: true, cancellationToken);
        if (error != FsError.None)
            throw new VolumeException(error, $"The quorum blocks cannot be read: {FsErrorTable.TextOf(error)}.");
        var own = MachineAddresses.All();
        if (!slots.Any(IsHere))
            Warn("quorum", "this machine", "No slot has an address of it: its node can use the volume, not lead it.");
        foreach (var (slot, block) in snapshot.Slots)
        {
            if (QuorumSnapshot.HasLinux(block))
                LookAtLinux(slot, await LinuxNodes.ReadAsync(meta, cancellationToken) ?? LinuxNodes.None);
            if (IsHere(slot))
                LookAtOwnPort(slot, _isMounted && QuorumSnapshot.HasNode(block));
            else if (!QuorumSnapshot.HasLinux(block))
                await LookAtOtherAsync(slot, QuorumSnapshot.HasNode(block), cancellationToken);
        }

        bool IsHere(QuorumSlot slot) => PeerAddresses.IsLoopback(slot) || own.Contains(slot.AddressText);
    }

    private void LookAtLinux(QuorumSlot slot, LinuxNodes nodes)
    {
        const string check = "linux";
        const string text = "A Linux node has the volume mounted there, or crashed while it had";
        if (nodes.Allowed.Contains(slot.Address))
        {
            Good(check, slot.ToString(), $"{text}, and is allowed. Its port is not probed: that would stop a leader.");
            return;
        }

        Add(check, slot.ToString(), $"{text}, and is not allowed. On a Linux node, list all Linux nodes: \"setfattr -n "
            + $"{LinuxNodes.XattrName} -v 'allow ADDRESS...' DIR && sync DIR\".", "");
    }

    private void LookAtOwnPort(QuorumSlot slot, bool hasNode)
    {
        const string check = "port";
        using var listener = new TcpListener(PeerAddresses.EndPointOf(slot));
        try
        {
            listener.Start();
            Good(check, slot.ToString(), "It is free for the node of this machine.");
        }
        catch (SocketException exception)
        {
            if (hasNode && exception.SocketErrorCode == SocketError.AddressAlreadyInUse)
                Good(check, slot.ToString(), "The node of this machine listens there.");
            else
                Add(check, slot.ToString(), $"A node could not listen there: {exception.Message}.", "");
        }
    }

    // Members that run the Linux module take a connection without a greeting for a lost node: only ours are called.
    private async Task LookAtOtherAsync(QuorumSlot slot, bool hasNode, CancellationToken cancellationToken)
    {
        const string check = "network";
        if (!hasNode)
        {
            Warn(check, slot.ToString(), "No node has the volume mounted there, so that it cannot be told whether one "
                + "could be reached.");
            return;
        }

        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        patience.CancelAfter(Patience);
        using var client = new TcpClient(AddressFamily.InterNetwork);
        try
        {
            await client.ConnectAsync(PeerAddresses.EndPointOf(slot), patience.Token);
            Good(check, slot.ToString(), "The node there can be reached.");
        }
        catch (Exception exception) when (exception is SocketException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Add(check, slot.ToString(), "The node there cannot be reached. Let firewalls on both machines and between "
                + "them pass TCP and UDP to that port.", "");
        }
    }
}

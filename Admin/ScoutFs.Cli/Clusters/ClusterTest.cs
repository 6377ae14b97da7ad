using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Net.Sockets;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Mounts;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Fencing;
using ScoutFs.Cluster.Runtime.Security;
using ScoutFs.Cluster.Runtime.Transport;
using ScoutFs.Devices;
using ScoutFs.Devices.Reservations;
using ScoutFs.Platform.Hosts;
using ScoutFs.Platform.Permissions;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Clusters;

/// <summary>Runs the read-only preflight checks for joining this host to a volume's cluster.</summary>
/// <param name="metaPath">Metadata device.</param>
/// <param name="dataPath">Data device.</param>
/// <param name="files">The node's certificates, or null if the caller is about to install them. With null, inconclusive
/// findings are warnings.</param>
internal sealed class ClusterTest(string metaPath, string dataPath, NodeCertificateFiles? files)
{
    private const string NoCertificate =
        "A cluster that spans hosts requires TLS certificates. \"scoutfs cluster join\" installs them. To use "
        + "certificates from \"scoutfs cert\", pass -o cluster_ca=FILE,cluster_certificate=FILE.";

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);

    private readonly List<ClusterFinding> _findings = [];

    // The addresses of the other hosts whose nodes have accepted a connection.
    private readonly HashSet<string> _running = [];

    // A node on this host has the volume mounted, so its disks and port are expected to be in use.
    private bool _isMounted;
    private FoundNode? _node;

    /// <summary>Single mount options, which override those of the volume and of this host's node.</summary>
    public IReadOnlyList<string> Options { get; init; } = [];

    /// <summary>The slots of a volume that is about to be created or set up; null: read them from the volume.</summary>
    public IReadOnlyList<QuorumSlot>? NewSlots { get; init; }

    /// <summary>The slots that this host's node takes; null: any that has an address of this host.</summary>
    public IReadOnlyList<QuorumSlot>? OwnSlots { get; init; }

    /// <summary>Where this host's node mounts the volume, if that is known. It may still be starting.</summary>
    public string? MountPoint { get; init; }

    /// <summary>The timeouts of this host's paths; null if they are unknown.</summary>
    public PathTimeouts? Paths { get; init; } = PathTimeouts.OfHost;

    /// <summary>This host's configuration; it may not exist.</summary>
    public string ConfigurationFile { get; init; } = StateDirectory.ConfigurationFile;

    /// <summary>Runs every check whose prerequisites are met.</summary>
    public async Task<IReadOnlyList<ClusterFinding>> RunAsync(CancellationToken cancellationToken)
    {
        Add("mounting", "this machine", FuseSupport.FindFault(), "Volumes can be mounted.");
        try
        {
            await using var meta = await CliDevices.OpenForReadingAsync(metaPath, cancellationToken);
            await using var data = await CliDevices.OpenForReadingAsync(dataPath, cancellationToken);
            if (NewSlots is { } planned)
            {
                await CheckDisksAsync(meta, data, planned, ClusterSettings.ValueOf(Options, "fence"));
                CheckStorageTimeout(Options);
                CheckQuorum(planned);
                foreach (var slot in planned.Where(IsHere))
                    CheckOwnPort(slot, hasNode: false);
                return _findings;
            }

            var super = await OfflineVolume.ReadSupersAsync(
                meta, data, AlignedBuffer.Create(FormatConstants.SmallBlockBytes), cancellationToken);
            Good("devices", metaPath, $"The devices hold volume {super.Header.Fsid.Value:x16}.");
            var slots = QuorumSlot.Of(super.QuorumConfig);
            _node = (await NodeSearch.OfRunningAsync(cancellationToken))
                .FirstOrDefault(node => node.Status is { } status
                    && (status.Fsid == super.Header.Fsid || status.MountPoint == MountPoint));
            _isMounted = _node is not null;
            var security = await SecuritySettings.ReadAsync(meta, cancellationToken);
            var stored = ClusterSettings.From(security);
            string[] options =
                [.. ClusterSettings.Split(stored.ToString()), .. files is null ? [] : FindOwnOptions(), .. Options];
            var fencing = new FencingTest(ConfigurationFile, options);
            await CheckDisksAsync(meta, data, slots, fencing.Method);
            CheckStorageTimeout(options);
            if (files is not null)
            {
                CheckCertificates(
                    files, super.Header.Fsid, AreLocal(slots), new(security.Revoked), FindVoterAddress(slots, options));
            }

            await CheckSlotsAsync(meta, super, slots, cancellationToken);
            if (await LinuxLeaderSpace.FindShortageAsync(meta, cancellationToken) is { Length: > 0 } shortage)
                Warn("linux", metaPath, shortage);
            if (files is not null)
                _findings.AddRange(await CheckFencesAsync(fencing, meta, slots, cancellationToken));
        }
        catch (VolumeException exception)
        {
            Add("devices", metaPath, exception.Message, "");
        }

        return _findings;
    }

    private static bool AreLocal(IReadOnlyList<QuorumSlot> slots) =>
        slots.All(static slot => PeerAddresses.IsLoopback(slot));

    // The address of the slot that a mount with these options takes; null: none.
    private static string? FindVoterAddress(IReadOnlyList<QuorumSlot> slots, IReadOnlyList<string> options)
    {
        var own = HostAddresses.All();
        bool isChosen = int.TryParse(
            ClusterSettings.ValueOf(options, "quorum_slot_nr"), CultureInfo.InvariantCulture, out int nr);
        QuorumSlot[] taken = [.. slots.Where(slot => isChosen ? slot.Nr == nr : own.Contains(slot.AddressText))];
        return taken is [var only] ? only.AddressText : null;
    }

    private bool IsHere(QuorumSlot slot) => OwnSlots?.Contains(slot)
        ?? (PeerAddresses.IsLoopback(slot) || HostAddresses.All().Contains(slot.AddressText));

    private void Good(string check, string target, string text) =>
        _findings.Add(new ClusterFinding(check, target, ClusterVerdict.Good, text));

    private void Warn(string check, string target, string text) =>
        _findings.Add(new ClusterFinding(check, target, ClusterVerdict.Warning, text));

    private void Add(string check, string target, string? fault, string good) => _findings.Add(fault is null
        ? new ClusterFinding(check, target, ClusterVerdict.Good, good)
        : new ClusterFinding(check, target, ClusterVerdict.Fault, fault));

    // A member that is down, or shared storage that is not listed as a disk, must not keep a host from joining.
    private void AddInconclusive(string check, string target, string text) => _findings.Add(
        new ClusterFinding(check, target, files is null ? ClusterVerdict.Warning : ClusterVerdict.Fault, text));

    // Those of the running node, or else those that the configuration has for these devices.
    private IEnumerable<string> FindOwnOptions()
    {
        if (_node?.Status is { Cluster: not null } status)
            return status.Options.Select(static option => $"{option.Key}={option.Value}");
        if (!File.Exists(ConfigurationFile))
            return [];

        // The options can name a fence program, which the test runs.
        TrustedPaths.Require(ConfigurationFile, "configuration file");
        try
        {
            return ConfigurationText.VolumesOf(File.ReadAllText(ConfigurationFile))
                .Where(volume => volume.Meta.Length > 0 && TargetOf(volume.Meta) == TargetOf(metaPath))
                .SelectMany(static volume => ClusterSettings.Split(volume.Options)).ToArray();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or JsonException
            or InvalidOperationException)
        {
            return [];
        }

        static string TargetOf(string device) => OperatingSystem.IsWindows()
            ? BlockDevices.FullNameOf(device)
            : MountPointPath.Resolve(device);
    }

    private async Task<IEnumerable<ClusterFinding>> CheckFencesAsync(
        FencingTest fencing, IBlockDevice meta, IReadOnlyList<QuorumSlot> slots, CancellationToken cancellationToken)
    {
        // A running node can only tell about the settings that it has.
        if (_node?.Status is { Cluster: not null }
            && !Options.Where(static option => option.StartsWith("fence", StringComparison.Ordinal))
                .Except(FindOwnOptions()).Any()
            && await FencingTest.AskNodeAsync(_node, cancellationToken) is { } findings)
            return findings;
        var (_, use) = await StandaloneOwnership.InspectAsync(meta, cancellationToken);
        return await fencing.RunAsync(
            [.. FenceTargets.Of(slots, use?.Holders ?? []).Select(static host => QuorumSlot.TextOf(host.Address))],
            _running,
            cancellationToken);
    }

    private async Task CheckDisksAsync(
        IBlockDevice meta, IBlockDevice data, IReadOnlyList<QuorumSlot> slots, string? fence)
    {
        await CheckDiskAsync(metaPath, meta, AreLocal(slots), fence);
        await CheckDiskAsync(dataPath, data, AreLocal(slots), fence);
    }

    // Every host must be able to identify the same disk, and to fence a failed node from it.
    private async Task CheckDiskAsync(string path, IBlockDevice device, bool isLocal, string? fence)
    {
        if (await HostDisks.FindAsync(path) is not [var disk, ..])
        {
            string text = "The device is not a shareable disk.";
            if (isLocal)
                Good("disk", path, $"{text} That is sufficient, because all quorum slots are on this host.");
            else
                AddInconclusive("disk", path, $"{text} \"{CliQuoting.Program} disks\" lists the available disks.");
            if (fence == "scsi")
                CheckFencing(path, device, fence);
            return;
        }

        if (disk.Fault is not null && !_isMounted)
            Add("disk", path, disk.Fault, "");
        else if (disk.Ids.Count == 0)
            Warn("disk", path, "The disk has no unique ID. Verify that this path is the same disk on every host.");
        else
            Good("disk", path, $"The disk has the ID {disk.Ids[0]} on every host.");
        if (disk.LacksWriteThrough && !isLocal)
        {
            Warn("cache", path, "The disk reports a write cache, but no write-through (FUA). If it loses that cache, "
                + "only one host may notice, and synced data of the others is lost. Turn the cache off, unless it is "
                + "protected against power failures and resets.");
        }

        if (fence is not ("program" or "redfish"))
            CheckFencing(path, device, fence);
    }

    private void CheckStorageTimeout(IReadOnlyList<string> options)
    {
        const string check = "timeout";
        const string name = "storage_timeout_ms";
        if (Paths is not { } paths)
            return;
        if (!long.TryParse(ClusterSettings.ValueOf(options, name), CultureInfo.InvariantCulture, out long timeoutMs))
            timeoutMs = paths.StorageTimeoutMs;
        string failover = $"A path failover can take {paths.FailoverSec} s: twice the disk timeout of {paths.DiskSec} "
            + $"s, and the MPIO removal period of {paths.RemovalSec} s.";
        if (timeoutMs == 0 || timeoutMs > paths.FailoverSec * 1000)
        {
            Good(check, $"{name}={timeoutMs}", $"{failover} The node waits for it.");
            return;
        }

        Warn(check, $"{name}={timeoutMs}", $"{failover} The node would isolate itself first, and its host could be "
            + $"powered off. Mount with {name}={paths.StorageTimeoutMs}, or shorten the timeouts of Windows.");
    }

    private void CheckFencing(string path, IBlockDevice device, string? fence)
    {
        using var reservation = DiskReservation.Open(device, key: 0, out string refusal);
        refusal = reservation?.Probe().Text ?? refusal;
        if (refusal.Length == 0)
            Good("fencing", path, "The disk supports SCSI persistent reservations, so -o fence=scsi can be used.");
        else if (fence == "scsi")
            Add("fencing", path, $"{refusal} fence=scsi cannot work; use fence=redfish or a fence program.", "");
        else
            Warn("fencing", path, $"{refusal} Fence failed nodes with fence=redfish, fence=program or manually.");
        if (refusal.Length == 0 && fence == "scsi")
            CheckPersistence(path, reservation!);
    }

    // The driver of Windows does not pass REPORT CAPABILITIES on, but a node has tried APTPL when it registered.
    private void CheckPersistence(string path, DiskReservation disk)
    {
        const string check = "aptpl";
        var node = _node?.Status is { Cluster: not null } status && status.Options["fence"] == "scsi" ? status : null;
        bool? isLasting = disk.ProbePersistence();
        if (isLasting == false)
            Warn(check, path, disk.PersistenceWarning);
        else if (node?.Cluster.Limits.FirstOrDefault(static text => text.Contains("(APTPL)")) is { } warning)
            Warn(check, path, warning);
        else if (isLasting == true || node?.State == NodeState.Mounted)
            Good(check, path, "The disk keeps reservations through a restart of the array.");
        else if (files is not null)
            Warn(check, path, "Not verified: that the disk supports APTPL. Test again once the volume is mounted.");
    }

    private void CheckCertificates(
        NodeCertificateFiles given, ulong fsid, bool isLocal, RevokedHosts revoked, string? voterAddress)
    {
        const string check = "certificate";
        try
        {
            given = given.WithDefaults(CertificateFolder.OfVolume(ConfigurationFile, fsid));
            using var credentials = given.Load(fsid);
            credentials?.Revoked = revoked;
            if (credentials?.FaultOf(credentials.Certificate, voterAddress) is { } fault)
                Add(check, given.Certificate!, fault, "");
            else if (credentials is { Warning.Length: > 0 })
                Warn(check, given.Certificate!, credentials.Warning);
            else if (credentials is not null)
                Good(check, given.Certificate!, "The certificate is valid for this volume.");
            else if (isLocal)
                Good(check, "none", "No certificate is needed while all nodes are on one host.");
            else
                Add(check, "none", NoCertificate, "");
        }
        catch (VolumeException exception)
        {
            Add(check, given.Certificate ?? "none", exception.Message, "");
        }
    }

    private void CheckQuorum(IReadOnlyList<QuorumSlot> slots)
    {
        if (slots.Count == 1)
        {
            Warn("quorum", slots[0].ToString(), "This is the only slot: the volume is unavailable while its node is "
                + "down. Add slots with \"scoutfs cluster add-voter\".");
        }

        if (!slots.Any(IsHere))
            Warn("quorum", "this machine", "No slot has an address of this host, so its node cannot vote or lead.");
    }

    private async Task CheckSlotsAsync(
        IBlockDevice meta, SuperBlock super, IReadOnlyList<QuorumSlot> slots, CancellationToken cancellationToken)
    {
        CheckQuorum(slots);
        using var records = new QuorumRecords(meta, super);
        var (error, snapshot) = await records.ReadAllAsync(skipUnreadable: true, cancellationToken);
        if (error != FsError.None)
            throw new VolumeException(error, $"The quorum blocks cannot be read: {FsErrorTable.TextOf(error)}.");
        foreach (var (slot, block) in snapshot.Slots)
        {
            if (QuorumSnapshot.HasLinux(block))
                CheckKernelPeers(slot, await LinuxNodes.ReadAsync(meta, cancellationToken) ?? LinuxNodes.None);
            if (IsHere(slot))
                CheckOwnPort(slot, _isMounted && QuorumSnapshot.HasNode(block));
            else if (!QuorumSnapshot.HasLinux(block) && (files is not null || QuorumSnapshot.HasNode(block)))
                await CheckPeerAsync(slot, QuorumSnapshot.HasNode(block), cancellationToken);
        }
    }

    private void CheckKernelPeers(QuorumSlot slot, LinuxNodes nodes)
    {
        const string check = "linux";
        const string text = "A Linux kernel-module node is mounted or has crashed at this address";
        if (nodes.Allowed.Contains(slot.Address))
        {
            Good(check, slot.ToString(), $"{text}, and is allowed. Its port is not probed: that would stop a leader.");
            return;
        }

        Add(check, slot.ToString(), $"{text}, and is not allowed. On a Linux node, list all Linux nodes: \"setfattr -n "
            + $"{LinuxNodes.XattrName} -v 'allow ADDRESS...' DIR && sync DIR\".", "");
    }

    private void CheckOwnPort(QuorumSlot slot, bool hasNode)
    {
        const string check = "port";
        using var listener = new TcpListener(PeerAddresses.EndPointOf(slot));
        try
        {
            listener.Start();
            Good(check, slot.ToString(), "The port is available.");
        }
        catch (SocketException exception)
        {
            if (hasNode && exception.SocketErrorCode == SocketError.AddressAlreadyInUse)
                Good(check, slot.ToString(), "This host's node is listening on the port.");
            else
                Add(check, slot.ToString(), $"Cannot listen on the port: {exception.Message}.", "");
        }
    }

    // Probe only user-mode nodes: the Linux module treats a connection without a greeting as a lost node.
    private async Task CheckPeerAsync(QuorumSlot slot, bool hasNode, CancellationToken cancellationToken)
    {
        const string check = "network";
        if (!hasNode)
        {
            Warn(check, slot.ToString(), "No node is mounted at this address, so connectivity cannot be tested.");
            return;
        }

        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(ConnectTimeout);
        using var client = new TcpClient(AddressFamily.InterNetwork);
        try
        {
            await client.ConnectAsync(PeerAddresses.EndPointOf(slot), timeout.Token);
            _ = _running.Add(slot.AddressText);
            Good(check, slot.ToString(), "The node is reachable.");
        }
        catch (Exception exception) when (exception is SocketException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            AddInconclusive(check, slot.ToString(), "The node is unreachable. Allow TCP and UDP to this port in the "
                + "firewalls on and between both hosts.");
        }
    }
}

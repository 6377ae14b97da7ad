using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Network;
using ScoutFs.Cluster.Runtime.Security;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Hosting;
using ScoutFs.Platform.Text;
using ScoutFs.Service.Configuration;
using ScoutFs.Service.Logging;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Changes;

/// <summary>Keeps a running cluster node up to date with its certificate files and with the settings that the volume
/// stores, and serves the requests that the leader forwards. Thread-safe.</summary>
/// <remarks>A command first stores a setting and then tells the nodes. They also poll, in case it crashes.</remarks>
internal sealed class NodeUpkeep
{
    /// <summary>The interval of the polls.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly ClusterNode _node;
    private readonly ClusterCredentials? _credentials;
    private readonly CertificateUpkeep? _certificates;
    private readonly IBlockDevice _meta;
    private readonly string _mountPoint;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly AsyncMutex _mutex = new();
    private volatile string[] _faults = [];
    private volatile string[] _losses = [];

    /// <summary>Creates the upkeep of a node that has mounted.</summary>
    public NodeUpkeep(
        MountConfiguration plan,
        ClusterNode node,
        GrpcNodeNetwork network,
        IBlockDevice meta,
        TimeProvider time,
        ILogger log)
    {
        (_node, _credentials, _meta, _time, _log) = (node, network.Credentials, meta, time, log);
        _mountPoint = plan.MountPoint;
        if (_credentials is not null)
            _certificates = new CertificateUpkeep(plan, node, network, meta, time) { Changed = log.ClusterChanged };
    }

    /// <summary>The node's fence method.</summary>
    public required FenceMethod Fence { get; init; }

    /// <summary>Has the front end apply the stored ID mapping. It is set before the front end starts.</summary>
    public Func<CancellationToken, Task> ReloadIds { get; set; } = static _ => Task.CompletedTask;

    /// <summary>A message if the certificate has expired; otherwise null.</summary>
    public string? Expiry => _credentials?.ExpiresAt < _time.GetUtcNow() ? _credentials.Warning : null;

    /// <summary>A message if it expires soon or has expired; otherwise empty.</summary>
    public string CertificateWarning => _credentials?.Warning ?? "";

    private CertificateUpkeep Certificates => _certificates ?? throw WithoutTls;

    private static NodeException WithoutTls => new("It uses no certificate, because its addresses are on loopback.");

    /// <summary>Adds the slots, the certificate and any faults to the node's status.</summary>
    public void Describe(ClusterStatus status)
    {
        status.Slots.Add(_node.QuorumSlots.Select(static slot => slot.ToString()));
        status.Limits.Add(_losses);
        status.Limits.Add(_faults);
        status.CertificateName = _credentials?.Name ?? "";
        status.CertificateExpiresAtMs = _credentials?.ExpiresAt.ToUnixTimeMilliseconds() ?? 0;
        status.Revoked.Add(_credentials?.Revoked.Names ?? []);
    }

    /// <summary>Runs until the node unmounts.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        _node.Changes.Forwarded = request => Task.Run(() => ServeAsync(request, stop), stop);

        // The first poll reports a failure.
        _ = await TryAsync("", () => ReloadAsync(stop));
        while (await _time.DelayAsync(Interval, stop) && _node.IsolationReason.Length == 0)
        {
            List<string> faults = [await TryAsync("The stored settings cannot be applied.", () => ReloadAsync(stop))];
            if (_certificates is { } own)
            {
                faults.Add(await TryAsync("The certificate files cannot be used.", () => Task.Run(own.Reload, stop)));
                faults.Add(await TryAsync("The certificate cannot be renewed.", () => own.RenewIfDueAsync(stop)));
                faults.Add(_credentials!.Warning);
            }

            stop.ThrowIfCancellationRequested();
            _ = faults.RemoveAll(string.IsNullOrEmpty);
            foreach (string fault in faults.Except(_faults))
                _log.UpkeepFailed(fault);
            _faults = [.. faults];
        }
    }

    // No fault of a file or setting may isolate the mount.
    private static async Task<string> TryAsync(string failure, Func<Task> step)
    {
        try
        {
            await step();
            return "";
        }
        catch (Exception exception)
        {
            return $"{failure} {exception.Message}";
        }
    }

    private async Task<AdminMessage> ServeAsync(AdminMessage request, CancellationToken stop)
    {
        switch (request.Kind)
        {
            case AdminKind.ReloadSettings when request.Text == SettingNames.IdMap:
                await ReloadIds(stop);
                return AdminMessage.Done(request.Text);
            case AdminKind.ReloadSettings:
                await ReloadAsync(stop);
                return AdminMessage.Done();
            case AdminKind.CheckSettings:
                await Fence.CheckAsync(ClusterSettings.Of(ClusterSettings.Split(request.Text)), stop);
                return AdminMessage.Done();
            case AdminKind.SignCertificate:
                return AdminMessage.Done(await Certificates.SignAsync(request.Text, stop));
            case AdminKind.RenewCertificate:
                return AdminMessage.Done(await Certificates.RenewAsync(request.IsDry, stop));
            case AdminKind.GetName:
                return AdminMessage.Done(_credentials?.Name ?? throw WithoutTls);
            default:
                return AdminMessage.Unknown;
        }
    }

    private async Task ReloadAsync(CancellationToken stop)
    {
        SecuritySettings settings;
        _ = await _mutex.EnterAsync(CancellationToken.None);
        try
        {
            settings = await SecuritySettings.ReadAsync(_meta, stop);
            _node.Observe(settings);
            _credentials?.Revoked = new RevokedHosts(settings.Revoked);
            string[] losses = [.. DescribeLosses(settings)];
            foreach (string loss in losses.Except(_losses))
                _log.UpkeepFailed(loss);
            _losses = losses;
            await Fence.ApplyAsync(ClusterSettings.From(settings), stop);
            _node.SetHeartbeatTimeout(TimeSpan.FromMilliseconds(Fence.Options.HeartbeatTimeoutMs));
        }
        finally
        {
            _mutex.Leave();
        }

        // Kernel-module nodes and earlier releases change settings without their backups.
        if (settings.BackupUpdates.Count == 0 || _node.Mount.IsFrozen)
            return;
        var former = settings.FormerLinuxHosts;
        var unmounted = former.Except(await _node.FindLinuxMountsAsync(former, stop));
        await SettingChanges.ApplyAsync(_node.Fs, now => new SecuritySettings(now).BackupUpdatesAfter(unmounted), stop);
    }

    private IEnumerable<string> DescribeLosses(SecuritySettings settings)
    {
        foreach (string name in settings.Damaged)
        {
            string effect = name switch
            {
                SettingNames.Cluster => "This node keeps the fence method and options from the backup.",
                SettingNames.ClusterJoin => "This release uses the CA key from the backup.",
                SettingNames.Revoked => "This node still refuses all revoked hosts, but earlier releases do not.",
                _ => "Kernel-module nodes that are missing from it or from the backup cannot mount. Mounted ones "
                    + "continue, but a new leader that runs an earlier release would fence them. If the removal is "
                    + $"intended, run \"scoutfs linux-nodes {_mountPoint} refuse\".",
            };
            yield return $"The setting {name} was removed or replaced, as by a copy into the root directory on a "
                + $"kernel-module node or an earlier release. {effect} To restore it, run \"scoutfs cluster "
                + $"restore-settings {_mountPoint}\".";
        }

        if (settings.ValueOf(SettingNames.ClusterJoin) is null && _certificates is { HasToken: true })
        {
            yield return $"The setting {SettingNames.ClusterJoin} with the CA key is gone and has no backup, so no "
                + "host can join or renew its certificate. Check the fence method and the revoked hosts, and replace "
                + "the token as in docs/how-to/set-up-tls.md.";
        }
    }
}

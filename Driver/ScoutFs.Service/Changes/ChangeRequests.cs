using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Net;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Security;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Hosting;
using ScoutFs.Platform.Text;
using ScoutFs.Service.Clusters;
using ScoutFs.Service.Configuration;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Changes;

/// <summary>Serves the admin API's ChangeCluster on the node where an administrator runs the command.</summary>
/// <remarks>The leader runs the changes of the superblock, and the freeze. This node runs the others.</remarks>
internal sealed class ChangeRequests(IMountedNode node, IBlockDevice meta, ClusterChange change)
{
    private const uint DefaultFreezeSeconds = 60;

    private string? _skipped;

    private ClusterNode Member => node as ClusterNode
        ?? throw new NodeException("The volume is mounted without -o cluster, so it has no certificates or fencing.");

    /// <summary>Makes the change, and returns a message about the result.</summary>
    /// <exception cref="NodeException">It was refused or has failed.</exception>
    public async Task<string> RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            string result = change.Kind switch
            {
                ChangeKind.SetFence => await SetFenceAsync(cancellationToken),
                ChangeKind.SetOptions => await SetOptionsAsync(cancellationToken),
                ChangeKind.RestoreSettings => await RestoreSettingsAsync(cancellationToken),
                ChangeKind.Revoke => await RevokeAsync(cancellationToken),
                ChangeKind.Freeze => await FreezeAsync(cancellationToken).WaitAsync(cancellationToken),
                ChangeKind.Renew =>
                    string.Join('\n', await AskAllAsync(new(AdminKind.RenewCertificate), cancellationToken)),
                _ => (await AskAsync(ForLeader(), cancellationToken)).Text,
            };
            return _skipped is null ? result : $"{result}\n{_skipped}";
        }
        catch (VolumeException exception)
        {
            throw new NodeException(exception.Message);
        }
        catch (NodeException exception)
            when (change is { Kind: ChangeKind.Thaw or ChangeKind.ThawById, IsDryRun: false })
        {
            throw new NodeException($"{exception.Message} Do not rely on a snapshot from this freeze.");
        }
    }

    /// <summary>The part of a freeze that continues after <see cref="RunAsync"/> is canceled.</summary>
    /// <remarks>A caller that has given up takes no snapshot, and would leave the volume frozen until the timeout.
    /// </remarks>
    public async Task<string> FreezeAsync(CancellationToken cancellationToken)
    {
        var frozen = await AskUntilAnsweredAsync(ForLeader(), cancellationToken);
        if (cancellationToken.IsCancellationRequested && !change.IsDryRun)
            await node.Changes.EndFreezeAsync(isWithdrawn: true);
        cancellationToken.ThrowIfCancellationRequested();
        return frozen.First == 0 ? frozen.Text : $"{frozen.Text}\nID: {frozen.First:x16}";
    }

    private static ulong EndpointOf(string text)
    {
        string[] parts = text.Split(':', 2);
        ushort port = 0;
        return QuorumSlot.TryParseAddress(parts[0], out uint address)
            && (parts.Length == 1 || (ushort.TryParse(parts[1], CultureInfo.InvariantCulture, out port) && port > 0))
            ? ((ulong)address << 16) | port
            : throw new NodeException(
                $"\"{text}\" is not an IPv4 address. Give one such as 10.0.0.4 or 10.0.0.4:5000.", ExitCodes.Usage);
    }

    private static ulong FreezeIdOf(string text) =>
        ulong.TryParse(text, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out ulong id)
            ? id
            : throw new NodeException(
                $"\"{text}\" is not the ID of a freeze, so nothing was thawed. Give the ID that the freeze printed. If "
                + "it printed none, a node runs an earlier release: upgrade it, or thaw without an ID.");

    private AdminMessage ForLeader() => change.Kind switch
    {
        ChangeKind.Grow => new(AdminKind.Grow, change.MetaBytes, change.DataBytes),
        ChangeKind.AddVoter => new(AdminKind.AddVoter, EndpointOf(change.Subject)),
        ChangeKind.RemoveVoter => new(AdminKind.RemoveVoter, EndpointOf(change.Subject)),
        ChangeKind.MoveVoter => new(AdminKind.MoveVoter, EndpointOf(change.Subject), EndpointOf(change.NewAddress)),
        ChangeKind.Freeze => new(AdminKind.Freeze, change.HasTimeoutS ? change.TimeoutS : DefaultFreezeSeconds),
        ChangeKind.Thaw => new(AdminKind.Thaw),
        ChangeKind.ThawById => new(AdminKind.ThawById, FreezeIdOf(change.Subject)),
        _ => throw new NodeException("This node does not know that change. Upgrade it.", ExitCodes.Usage),
    };

    private Task<AdminMessage> AskAsync(AdminMessage request, CancellationToken cancellationToken) =>
        AskUntilAnsweredAsync(request, cancellationToken).WaitAsync(cancellationToken);

    private async Task<AdminMessage> AskUntilAnsweredAsync(AdminMessage request, CancellationToken cancellationToken)
    {
        var response = await node.Changes.RequestWithRetriesAsync(
            request with { IsDry = change.IsDryRun }, cancellationToken);
        return response.IsDone ? response : throw new NodeException(response.Text);
    }

    // The response for a kernel-module node has no text.
    private async Task<string[]> AskAllAsync(AdminMessage request, CancellationToken cancellationToken)
    {
        var mounts = (await ClusterView.ListSessionsAsync(Member, cancellationToken)).Sessions;
        var responses = await Task.WhenAll(
            mounts.Select(mount => AskAsync(request with { First = mount.Rid }, cancellationToken)));
        _skipped = SettingChanges.DescribeSkipped(mounts.Zip(responses));
        return [.. responses.Select(static response => response.Text).Where(static text => text.Length > 0)];
    }

    private async Task<string> SetFenceAsync(CancellationToken cancellationToken)
    {
        string option = $"fence={change.Subject.ToLowerInvariant()}";
        if (!Enum.GetNames<FenceKind>().Contains(change.Subject, StringComparer.OrdinalIgnoreCase))
            throw new NodeException($"{option} is not valid. Use confirm, program or redfish.", ExitCodes.Usage);
        _ = await StoreOptionsAsync([option], cancellationToken);
        return $"All mounted nodes {(change.IsDryRun ? "can use" : "use")} {option}.";
    }

    private async Task<string> SetOptionsAsync(CancellationToken cancellationToken)
    {
        string[] options = ClusterSettings.Split(change.Subject);
        if (options.Length == 0 || !options.All(ClusterSettings.Includes))
        {
            throw new NodeException(
                $"\"{change.Subject}\" cannot be stored. Give any of {string.Join(", ", ClusterSettings.Names)}.",
                ExitCodes.Usage);
        }

        var stored = await StoreOptionsAsync(options, cancellationToken);
        return $"The stored options {(change.IsDryRun ? "would be" : "are")} {stored}. A node's own options take "
            + "precedence.";
    }

    private async Task<ClusterSettings> StoreOptionsAsync(string[] options, CancellationToken cancellationToken)
    {
        var now = Merge(await SecuritySettings.ReadAsync(meta, cancellationToken));
        StoredOptions.Validate(now);
        _ = await AskAllAsync(new(AdminKind.CheckSettings, Text: now.ToString()), cancellationToken);
        await StoreAsync(
            old =>
            {
                now = Merge(old);
                return [new SettingChange(SettingNames.Cluster, Encoding.ASCII.GetBytes(now.ToString()))];
            },
            cancellationToken);
        return now;

        ClusterSettings Merge(SecuritySettings old) =>
            ClusterSettings.Of([.. ClusterSettings.OptionsOf(old), .. options]);
    }

    private async Task<string> RestoreSettingsAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<SettingChange> restored = [];
        await StoreAsync(old => restored = old.Restoration, cancellationToken);
        return restored.Count == 0
            ? "No setting needs to be restored."
            : $"{(change.IsDryRun ? "Would restore" : "Restored")} "
                + $"{string.Join(", ", restored.Select(static setting => setting.Name))}.";
    }

    private async Task<string> RevokeAsync(CancellationToken cancellationToken)
    {
        string name = change.Subject.Trim();
        if (name.Length is 0 or > byte.MaxValue || IPEndPoint.TryParse(name, out _)
            || name.Any(static one => char.IsControl(one) || one is ',' or ';' or '='))
        {
            throw new NodeException(
                $"\"{name}\" is not a host name. Give the name in the host's certificate.", ExitCodes.Usage);
        }

        string others = await RequireUnmountedAsync();
        string[] revoked = [];
        await StoreAsync(
            old =>
            {
                revoked = [.. old.Revoked.Except([name], StringComparer.OrdinalIgnoreCase)];
                revoked = change.IsUndo ? revoked : [.. revoked, name];
                return [new SettingChange(SettingNames.Revoked, Encoding.UTF8.GetBytes(string.Join('\n', revoked)))];
            },
            cancellationToken);
        try
        {
            others = change.IsDryRun ? others : await RequireUnmountedAsync();
        }
        catch (NodeException failure)
        {
            throw new NodeException($"The change is stored. {failure.Message}", failure.ExitCode);
        }

        return $"The revoked names {(change.IsDryRun ? "would be" : "are")}: "
            + $"{string.Join(", ", revoked.DefaultIfEmpty("none"))}. "
            + $"The certificates of the mounted nodes have the names {others}.";

        async Task<string> RequireUnmountedAsync()
        {
            string[] names = await AskAllAsync(new(AdminKind.GetName), cancellationToken);
            return change.IsUndo || !names.Any(new RevokedHosts([name]).Contains)
                ? string.Join(", ", names.Order(StringComparer.Ordinal))
                : throw new NodeException(
                    $"{name} has the volume mounted. Unmount it there, or disconnect the host so that it is fenced.");
        }
    }

    // A dry run only computes the changes.
    private async Task StoreAsync(
        Func<SecuritySettings, IReadOnlyList<SettingChange>> decide, CancellationToken cancellationToken)
    {
        if (change.IsDryRun)
        {
            _ = decide(await SecuritySettings.ReadAsync(meta, cancellationToken));
            return;
        }

        if (node.Mount.IsFrozen)
            throw new NodeException("The volume is frozen. Try again after \"scoutfs cluster thaw\".");
        await SettingChanges.ApplyAsync(node.Fs, stored => decide(new SecuritySettings(stored)), cancellationToken);
        if (node is ClusterNode member)
            _skipped = await SettingChanges.PublishAsync(member, cancellationToken);
    }
}

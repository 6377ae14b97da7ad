using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Hosting;
using ScoutFs.Platform.Text;
using ScoutFs.Service.Changes;
using ScoutFs.Service.Lifecycle;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Admin;

/// <summary>Changes the <see cref="IdSettings"/> of a mounted volume.</summary>
internal static class IdMapSetting
{
    /// <summary>Commits a change, and has all nodes apply it. An empty change only reads the settings.</summary>
    /// <exception cref="NodeException">The change failed, or a node has not confirmed it.</exception>
    public static async Task<IdMapReply> ChangeAsync(
        VolumeNode node, IdMapChange change, CancellationToken cancellationToken)
    {
        var (fs, _) = node.Mounted ?? throw new NodeException("The volume is not mounted yet. Try again when it is.");
        string? source = change.HasSource ? change.Source : null;
        (IdSettings Now, List<SettingChange> Changes) edit = (null!, []);
        try
        {
            await SettingChanges.ApplyAsync(
                fs,
                stored => (edit = IdSettings.Edit(stored, change.Users, change.Groups, change.Forget, source)).Changes,
                cancellationToken);
        }
        catch (VolumeException exception)
        {
            throw new NodeException(exception.Message, ExitCodes.Usage);
        }

        var reply = new IdMapReply { Source = edit.Now.Source.Text };
        reply.Accounts.Add(edit.Now.Table.Select(
            static entry => new MappedAccount { Sid = entry.Sid, Id = entry.Id, IsGroup = entry.IsGroup }));
        if (edit.Changes.Count == 0)
            return reply;
        try
        {
            if (node.Member is { } member)
                reply.Warning = await PublishAsync(member, cancellationToken);
            else
                await node.ReloadIdsAsync(cancellationToken);
            return reply;
        }
        catch (NodeException exception)
        {
            throw new NodeException(
                $"The change is stored, but not every node has confirmed it. {exception.Message} The nodes keep "
                + "trying to apply it; check each with \"scoutfs status\".");
        }
    }

    /// <summary>Has all nodes apply the stored mapping. Returns a warning, or an empty string.</summary>
    internal static async Task<string> PublishAsync(ClusterNode member, CancellationToken cancellationToken)
    {
        var responses = await SettingChanges.RequestReloadAsync(member, SettingNames.IdMap, cancellationToken);
        if (Array.Find(responses, static one => !one.Response.IsDone).Response is { } refusal)
            throw new NodeException(refusal.Text);
        string earlier = string.Join(
            ", ", responses.Where(static one => one.Response.Text.Length == 0).Select(static one => one.Mount.Address));
        string warning = earlier.Length == 0
            ? ""
            : $"A release before 1.3.0 runs at {earlier}. On Windows it keeps its mapping until it mounts again, and "
                + "cannot mount with the source sssd or rid. Upgrade it.";
        return $"{warning} {SettingChanges.DescribeSkipped(responses)}".Trim();
    }
}

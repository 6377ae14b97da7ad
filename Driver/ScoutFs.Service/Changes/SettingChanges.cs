using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Hosting;
using ScoutFs.Service.Clusters;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Changes;

/// <summary>Changes volume settings for the admin API.</summary>
internal static class SettingChanges
{
    /// <summary>Calls <see cref="SettingStore.ChangeAsync"/>.</summary>
    /// <exception cref="NodeException">It has failed.</exception>
    public static async Task ApplyAsync(
        FileSystem fs, Func<StoredSettings, IReadOnlyList<SettingChange>> decide, CancellationToken cancellationToken)
    {
        var error = await fs.Settings.ChangeAsync(decide, cancellationToken);
        if (error != FsError.None)
        {
            throw new NodeException(
                $"Cannot read or store the volume's settings: {FsErrorTable.TextOf(error)}. Check \"scoutfs status\", "
                + "and try again.");
        }
    }

    /// <summary>Has every mounted user-mode node apply the committed settings, and waits for that.</summary>
    /// <remarks>Settings that nodes read under the root directory's cluster lock do not need this.</remarks>
    /// <returns>The result of <see cref="DescribeSkipped"/>.</returns>
    /// <exception cref="NodeException">A node has not confirmed it.</exception>
    public static async Task<string?> PublishAsync(ClusterNode node, CancellationToken cancellationToken)
    {
        try
        {
            var responses = await RequestReloadAsync(node, "", cancellationToken);
            return Array.Find(responses, static one => !one.Response.IsDone).Response is { } refusal
                ? throw new NodeException(refusal.Text)
                : DescribeSkipped(responses);
        }
        catch (NodeException failure)
        {
            throw new NodeException(
                $"The change is stored, but not every node has confirmed it. {failure.Message} Do not rely on it yet. "
                + "Check the nodes with \"scoutfs status\", and repeat the command.");
        }
    }

    /// <summary>A message that names the mounts that were not asked; null if there are none.</summary>
    public static string? DescribeSkipped(IEnumerable<(Session Mount, AdminMessage Response)> responses)
    {
        string[] names =
        [
            .. responses.Where(static one => one.Response.IsSkipped)
                .Select(static one => $"{one.Mount.Address} (mount {one.Mount.Rid:x16})"),
        ];
        return names.Length == 0
            ? null
            : $"Not asked: {string.Join(", ", names)}. Under a kernel-module leader, a mount without a quorum slot "
                + "counts as a kernel-module node if \"linux-nodes\" allows its address. If it is a user-mode node, "
                + "repeat the command there.";
    }

    /// <summary>Sends <see cref="AdminKind.ReloadSettings"/> with a text to every mount.</summary>
    public static async Task<(Session Mount, AdminMessage Response)[]> RequestReloadAsync(
        ClusterNode node, string text, CancellationToken cancellationToken)
    {
        var mounts = (await ClusterView.ListSessionsAsync(node, cancellationToken)).Sessions;
        var responses = await Task.WhenAll(mounts.Select(mount => node.Changes.RequestWithRetriesAsync(
            new(AdminKind.ReloadSettings, mount.Rid, Text: text), cancellationToken))).WaitAsync(cancellationToken);
        return [.. mounts.Zip(responses)];
    }
}

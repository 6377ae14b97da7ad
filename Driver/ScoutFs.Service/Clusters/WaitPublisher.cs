using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Clusters;

/// <summary>Keeps a mount's <see cref="WaitNotice"/> current. It writes nothing while all waits are short.</summary>
internal static class WaitPublisher
{
    private const long MinWaitMs = 10_000;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>Runs until it is canceled. A failed write is retried at the next interval.</summary>
    public static async Task RunAsync(ClusterNode node, TimeProvider time, CancellationToken cancellationToken)
    {
        long? published = null;
        while (await time.DelayAsync(Interval, cancellationToken))
        {
            var waits = new List<DataWait>();
            node.Fs.ListLaterWaits(0, waits);
            long latest = time.GetUtcNow().ToUnixTimeMilliseconds() - MinWaitMs;
            long? since = waits.Where(wait => wait.SinceMs <= latest).Min(wait => (long?)wait.SinceMs);
            if (since == published)
                continue;
            byte[]? value = since is { } ms ? Encoding.ASCII.GetBytes(ms.ToString(CultureInfo.InvariantCulture)) : null;
            if (await SetAsync(node, node.Rid, value, cancellationToken) is not (FsError.None or FsError.NoXattr))
                continue;
            if (published is null)
                await RemoveStaleAsync(node, cancellationToken);
            published = since;
        }
    }

    // The notices are listed first, so that of a mount which joins in between is not removed.
    private static async Task RemoveStaleAsync(ClusterNode node, CancellationToken cancellationToken)
    {
        var (_, xattrs) = await node.Fs.ListXattrsAsync(FormatConstants.RootIno, cancellationToken);
        var others = xattrs.Select(xattr => WaitNotice.RidOf(Encoding.ASCII.GetString(xattr.Name)))
            .OfType<ulong>()
            .Where(rid => rid != node.Rid)
            .ToList();
        if (others.Count == 0 || await node.ListMembersAsync(cancellationToken) is not { } members)
            return;
        foreach (ulong rid in others.Except(members.Select(member => member.Rid)))
            _ = await SetAsync(node, rid, null, cancellationToken);
    }

    private static ValueTask<FsError> SetAsync(
        ClusterNode node, ulong rid, byte[]? value, CancellationToken cancellationToken) => node.Fs.SetXattrAsync(
        FormatConstants.RootIno,
        Encoding.ASCII.GetBytes(WaitNotice.NameOf(rid)),
        value,
        XattrMode.Any,
        cancellationToken);
}

using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Planning;

/// <summary>Which mounts run <c>scoutfs forward-recalls</c>, and which lack it.</summary>
/// <param name="Started">The current mounts whose forwarder has been started and not stopped.</param>
/// <param name="Lacking">Names of the other mounts that may be kernel-module nodes; null if no forwarder has ever run
/// on the volume, or the list of those nodes is lost.</param>
internal sealed record Forwarders(
    IReadOnlyList<(ulong Rid, string Name, ForwarderNotice Notice)> Started, IReadOnlyList<string>? Lacking)
{
    private const string Command = "\"scoutfs forward-recalls\"";

    /// <summary>A volume without forwarders.</summary>
    public static Forwarders None { get; } = new([], null);

    /// <summary>Reads the current state.</summary>
    public static async Task<Forwarders> ReadAsync(IArchiveVolume volume, CancellationToken cancellationToken)
    {
        using var requests = volume.OpenRequests();
        if (requests is null)
            return None;
        var names = await requests.ListRootXattrsAsync(cancellationToken);
        var notices = await ReadNoticesAsync(requests, names, cancellationToken);
        if (notices.Count == 0)
            return None;
        var mounts = await requests.ListMountsAsync(cancellationToken);
        ulong fsid = (await volume.GetSpaceAsync(cancellationToken)).Fsid;
        var allowed = LinuxNodesText.FindMountable(
            await requests.ReadRootXattrAsync(SettingNames.LinuxNodes, cancellationToken),
            await requests.ReadRootXattrAsync(SettingNames.BackupOf(SettingNames.LinuxNodes, fsid), cancellationToken));
        var isStarted = mounts.ToLookup(mount => notices.GetValueOrDefault(mount.Key) is { IsStopped: false });
        return new Forwarders(
            [.. isStarted[true].Select(mount => (mount.Key, NameOf(mount), notices[mount.Key]))],
            allowed is null ? null : [.. isStarted[false].Where(MayBeKernelModule).Select(NameOf)]);

        bool MayBeKernelModule(KeyValuePair<ulong, string> mount) => mount.Key != volume.MountId
            && (Ipv4Text.TryParse(mount.Value, out uint address) ? allowed.Contains(address) : !allowed.IsEmpty);

        static string NameOf(KeyValuePair<ulong, string> mount) => $"the node {mount.Value} (mount {mount.Key:x16})";
    }

    /// <summary>Reads the valid notices among some xattrs of the root directory, by rid.</summary>
    public static async Task<IReadOnlyDictionary<ulong, ForwarderNotice>> ReadNoticesAsync(
        IRecallRequests requests, IEnumerable<string> names, CancellationToken cancellationToken)
    {
        var notices = new Dictionary<ulong, ForwarderNotice>();
        foreach (string name in names)
        {
            if (ForwarderNotice.RidOf(name) is { } rid
                && ForwarderNotice.Parse(await requests.ReadRootXattrAsync(name, cancellationToken)) is { } notice)
                notices[rid] = notice;
        }

        return notices;
    }

    /// <summary>Why readers on these mounts are not served.</summary>
    public IEnumerable<string> ListProblems(ArchiverSettings settings, DateTimeOffset now, bool isArchiverRunning)
    {
        foreach (string name in settings.Release.AreLinuxReadersServed ? [] : Lacking ?? [])
        {
            yield return $"No forwarder is running on {name}, so a reader of a released file waits there. Start "
                + $"{Command} on it.";
        }

        long nowMs = now.ToUnixTimeMilliseconds();
        foreach (var (_, name, notice) in Started)
        {
            if (Math.Abs(nowMs - notice.TimeMs) > ForwarderNotice.Lifetime.TotalMilliseconds)
            {
                yield return $"The forwarder on {name} has crashed or hangs, or that node's clock is wrong. See the "
                    + $"log of {Command} there, and restart it.";
            }
            else if (notice.Waits.Count > 0 && !isArchiverRunning)
            {
                yield return $"Processes on {name} wait for recalls, and no archiver is running. Start "
                    + "\"scoutfs-archiver run\" on a user-mode node.";
            }
            else if (notice.Waits.Any(wait => nowMs - wait.SinceMs > settings.RecallOverdue.TotalMilliseconds))
            {
                yield return $"A recall for {name} is overdue (status.recallSeconds). \"scoutfs recalls\" on the "
                    + "archivers' nodes says why.";
            }
        }
    }
}

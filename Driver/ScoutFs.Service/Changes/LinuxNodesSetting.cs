using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Hosting;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Service.Changes;

/// <summary>Changes which kernel-module nodes may join a mounted volume.</summary>
/// <remarks>The address of a mounted node is never removed. Other nodes and the archiver rely on the list and its
/// backup to know that such a node may be mounted.</remarks>
/// <param name="fs">The volume; null if it is not mounted yet.</param>
/// <param name="member">Its node; null in standalone mode.</param>
/// <param name="time">Clock.</param>
internal sealed class LinuxNodesSetting(FileSystem? fs, ClusterNode? member, TimeProvider time)
{
    private static readonly TimeSpan StoreTimeout = TimeSpan.FromSeconds(20);

    /// <summary>Commits a change, and has all nodes apply it.</summary>
    /// <param name="change">The change; an empty one only reads the setting.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The resulting setting, and what needs the administrator's attention.</returns>
    /// <exception cref="NodeException">The change failed, or a node has not confirmed it.</exception>
    public async Task<(LinuxNodes Nodes, List<string> Warnings)> ChangeAsync(
        LinuxNodesChange change, CancellationToken cancellationToken)
    {
        if (fs is null)
        {
            throw new NodeException(
                "The volume is not mounted yet. If a Linux node is the leader, run this there: "
                + $"setfattr -n {LinuxNodes.XattrName} -v \"allow ADDRESS...\" DIR && sync DIR. The command replaces "
                + "the list, so name every Linux node of the volume.");
        }

        if (!LinuxNodes.TryParseAddresses(change.Allow, out var allowed)
            || !LinuxNodes.TryParseAddresses(change.Refuse, out var refused))
        {
            throw new NodeException(
                "Specify kernel-module nodes by their IPv4 addresses, such as 10.0.0.4. Nothing was changed.",
                ExitCodes.Usage);
        }

        bool isQuery = change.Allow.Count + change.Refuse.Count == 0 && !change.IsRefusingAll;
        var now = LinuxNodes.None;
        ImmutableSortedSet<uint> removed = [], unmounted;

        // The first pass only finds the addresses to check, if there are any.
        do
        {
            if (await FindMountedAsync(removed, cancellationToken) is { } mounted)
                throw new NodeException($"{mounted} Nothing was changed.");
            unmounted = removed;
            using var timeout = new CancellationTokenSource(StoreTimeout, time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
            await SettingChanges.ApplyAsync(fs, stored => Decide(new SecuritySettings(stored)), either.Token);
        }
        while (!isQuery && !removed.IsSubsetOf(unmounted));

        var (failure, unconfirmed) = isQuery ? default : await PublishAsync(cancellationToken);
        if (failure is not null && member is { IsLedByLinux: true })
        {
            // Such a leader forwards no requests, so no repetition could get the confirmations.
            await Task.Delay(NodeUpkeep.Interval * 1.5, time, cancellationToken);
            (failure, unconfirmed) = (null, "A kernel-module leader cannot collect confirmations. Every healthy node "
                + "has read the change by now; check that \"scoutfs status\" is healthy on each.");
        }

        string?[] warnings = isQuery ? [DescribeFormer(removed)] :
        [
            unconfirmed,
            await FindMountedAsync(removed, cancellationToken),
            change.Allow.Count > 0 ? await ReleasedFiles.FindWarningAsync(fs, time, cancellationToken) : null,
        ];
        return failure is null
            ? (now, [.. warnings.OfType<string>()])
            : throw new NodeException(string.Join(' ', warnings.OfType<string>().Prepend(failure)));

        SettingChange[] Decide(SecuritySettings settings)
        {
            if (change.Allow.Count > 0 && !change.IsRefusingAll && settings.Damaged.Contains(LinuxNodes.XattrName))
            {
                throw new NodeException(
                    "The list of kernel-module nodes was removed or replaced, and this would overwrite its backup. "
                    + "Nothing was changed. First run \"scoutfs cluster restore-settings\", or start a new list "
                    + "with \"refuse\" and no address.");
            }

            var old = settings.AllowedLinuxHosts;
            now = new LinuxNodes(old.Except(change.IsRefusingAll ? old : refused.Allowed).Union(allowed.Allowed));
            if (now.Allowed.Count > LinuxNodes.MaxAddresses)
                throw new NodeException($"At most {LinuxNodes.MaxAddresses} addresses are allowed. Remove some first.");
            removed = old.Union(settings.FormerLinuxHosts).Except(now.Allowed);
            return isQuery || !removed.IsSubsetOf(unmounted)
                ? []
                : [new SettingChange(LinuxNodes.XattrName, Encoding.ASCII.GetBytes(now.ToString()))];
        }
    }

    private static string TextOf(IEnumerable<uint> addresses) => string.Join(", ", addresses.Select(QuorumSlot.TextOf));

    private static string? DescribeFormer(ImmutableSortedSet<uint> addresses) => addresses.IsEmpty
        ? null
        : $"The list has lost {TextOf(addresses)}, where kernel-module nodes may still be mounted. Run \"scoutfs "
            + "cluster restore-settings\", or allow or refuse each address.";

    private async Task<string?> FindMountedAsync(ImmutableSortedSet<uint> removed, CancellationToken cancellationToken)
    {
        var mounted = member is null ? [] : await member.FindLinuxMountsAsync(removed, cancellationToken);
        return mounted.IsEmpty
            ? null
            : $"A kernel-module node may be mounted at {TextOf(mounted)}, and the next leader would fence it unless "
                + "it is allowed. Unmount the volume there, or disconnect the host so that it is fenced now.";
    }

    private async Task<(string? Failure, string? Warning)> PublishAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (null, member is null ? null : await SettingChanges.PublishAsync(member, cancellationToken));
        }
        catch (NodeException exception)
        {
            return (exception.Message, null);
        }
    }
}

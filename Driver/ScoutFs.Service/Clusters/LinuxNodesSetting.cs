using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Hosting;
using ScoutFs.Service.Changes;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Service.Clusters;

/// <summary>Changes which kernel-module nodes may join a mounted volume.</summary>
internal static class LinuxNodesSetting
{
    /// <summary>Applies a change and commits it.</summary>
    /// <param name="fs">The volume; null if it is not mounted yet.</param>
    /// <param name="change">The change; an empty one only reads the setting.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The resulting setting.</returns>
    /// <exception cref="NodeException">The change failed.</exception>
    public static async Task<LinuxNodes> ChangeAsync(
        FileSystem? fs, LinuxNodesChange change, CancellationToken cancellationToken)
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

        var now = LinuxNodes.None;
        await SettingChanges.ApplyAsync(
            fs,
            stored =>
            {
                var settings = new SecuritySettings(stored);
                if (change.Allow.Count > 0 && !change.IsRefusingAll && settings.Damaged.Contains(LinuxNodes.XattrName))
                {
                    throw new NodeException(
                        "The list of kernel-module nodes was removed or replaced, and this would overwrite its backup. "
                        + "Nothing was changed. First run \"scoutfs cluster restore-settings\", or start a new list "
                        + "with \"refuse\" and no address.");
                }

                // A corrupt value allows no nodes, and is overwritten.
                _ = LinuxNodes.TryParse(settings.ValueOf(LinuxNodes.XattrName), out now);
                if (change.Allow.Count + change.Refuse.Count == 0 && !change.IsRefusingAll)
                    return [];
                var kept = change.IsRefusingAll ? now.Allowed.Clear() : now.Allowed.Except(refused.Allowed);
                now = new LinuxNodes(kept.Union(allowed.Allowed));
                return now.Allowed.Count <= LinuxNodes.MaxAddresses
                    ? [new SettingChange(LinuxNodes.XattrName, Encoding.ASCII.GetBytes(now.ToString()))]
                    : throw new NodeException(
                        $"At most {LinuxNodes.MaxAddresses} addresses are allowed. Remove some first.");
            },
            cancellationToken);
        return now;
    }
}

using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi.Admin;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Hosting;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Clusters;

/// <summary>Changes which nodes with the Linux module may take part, on a volume that is mounted.</summary>
internal static class LinuxNodesSetting
{
    private static readonly byte[] Name = Encoding.ASCII.GetBytes(LinuxNodes.XattrName);

    /// <summary>Makes a change, which is durable then.</summary>
    /// <param name="fs">The volume; null: it is not mounted yet.</param>
    /// <param name="change">What is wanted; nothing: the setting is only read.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>The setting as it is then.</returns>
    /// <exception cref="NodeException">Nothing was changed.</exception>
    public static async Task<LinuxNodes> ChangeAsync(
        FileSystem? fs, LinuxNodesChange change, CancellationToken cancellationToken)
    {
        if (fs is null)
        {
            throw new NodeException(
                "The volume is not mounted yet. While a Linux node leads it, set this there: "
                + $"setfattr -n {LinuxNodes.XattrName} -v \"allow ADDRESS...\" DIR && sync DIR. The command replaces "
                + "the list, so name every Linux node of the volume.");
        }

        if (!LinuxNodes.TryParseAddresses(change.Allow, out var allowed)
            || !LinuxNodes.TryParseAddresses(change.Refuse, out var refused))
        {
            throw new NodeException(
                "Nodes with the Linux module are named by their IPv4 addresses, like 10.0.0.4. Nothing was changed.",
                ExitCodes.Usage);
        }

        var (error, value) = await fs.GetXattrAsync(FormatConstants.RootIno, Name, cancellationToken);
        Require(error == FsError.NoXattr ? FsError.None : error, "read");

        // What is damaged lets nobody in, and is written anew.
        _ = LinuxNodes.TryParse(error == FsError.NoXattr ? [] : value, out var old);
        var kept = change.IsRefusingAll ? old.Allowed.Clear() : old.Allowed.Except(refused.Allowed);
        var now = new LinuxNodes(kept.Union(allowed.Allowed));
        if (change.Allow.Count + change.Refuse.Count == 0 && !change.IsRefusingAll)
            return old;
        if (now.Allowed.Count > LinuxNodes.MaxAddresses)
            throw new NodeException($"More than {LinuxNodes.MaxAddresses} addresses are not possible.");
        error = await fs.SetXattrAsync(
            FormatConstants.RootIno, Name, Encoding.ASCII.GetBytes(now.ToString()), XattrMode.Any, cancellationToken);
        Require(error, "set");
        Require(await fs.SyncAsync(cancellationToken), "commit");
        return now;
    }

    private static void Require(FsError error, string doing)
    {
        if (error != FsError.None)
        {
            throw new NodeException(
                $"Cannot {doing} {LinuxNodes.XattrName} of the volume's root directory: {FsErrorTable.TextOf(error)}.");
        }
    }
}

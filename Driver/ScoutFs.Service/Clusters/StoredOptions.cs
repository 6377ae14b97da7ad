using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Devices;
using ScoutFs.Hosting;
using ScoutFs.Platform.Hosts;
using ScoutFs.Service.Configuration;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Clusters;

/// <summary>Adds the cluster-wide mount options that a volume stores to a node's own, which take precedence.</summary>
internal static class StoredOptions
{
    /// <summary>Reads them before the node opens its devices, because <c>fence</c> decides how it does that.</summary>
    /// <exception cref="NodeException">They cannot be read, or are invalid.</exception>
    public static async Task<MountConfiguration> ApplyAsync(
        MountConfiguration plan, CancellationToken cancellationToken)
    {
        if (!plan.Options.IsCluster)
            return plan;
        var opened = BlockDevices.Open(plan.Meta, DeviceOpenOptions.ForReading);
        await using var meta = opened.Device
            ?? throw new NodeException(opened.Message, inner: new VolumeException(opened.Error, opened.Message));
        try
        {
            var stored = await ClusterSettings.ReadAsync(meta, cancellationToken);
            return plan with { Options = Merge(stored, plan.OptionLists, plan.ConfigurationFile) };
        }
        catch (VolumeException exception)
        {
            throw new NodeException(exception.Message);
        }
    }

    /// <summary>Combines both sets of options.</summary>
    /// <param name="stored">The options stored in the volume.</param>
    /// <param name="lists">The node's own options, which are already validated.</param>
    /// <param name="configurationFile">The default fence program is beside it.</param>
    /// <exception cref="NodeException">A stored value is invalid, or does not fit the node's own options.</exception>
    public static NodeOptions Merge(ClusterSettings stored, IReadOnlyList<string> lists, string configurationFile)
    {
        var added = stored.Without(ClusterSettings.Split(lists));
        try
        {
            Validate(added);
        }
        catch (NodeException exception)
        {
            // Not a usage error, which would stop the service's retries: the fix is not on this host.
            throw new NodeException(
                $"The xattr {ClusterSettings.XattrName} of the volume's root directory is invalid: "
                + $"{exception.Message} {ClusterSettings.Correction}");
        }

        string program = ProgramOf(added, configurationFile);
        var options = NodeOptionTable.Parse(lists.Prepend(program).Prepend(added.ToString()));
        NodeOptionTable.RequireWholeFence(options);
        return options;
    }

    /// <summary>Checks the values of options that a volume stores or is to store.</summary>
    /// <exception cref="NodeException">One is invalid.</exception>
    public static void Validate(ClusterSettings settings) =>
        _ = NodeOptionTable.Parse(["cluster", settings.ToString(), ProgramOf(settings, SettingsFiles.HostFile)]);

    private static string ProgramOf(ClusterSettings settings, string configurationFile) =>
        settings.Fence == "program" ? $"fence_program={StateDirectory.DefaultFenceProgram(configurationFile)}" : "";
}

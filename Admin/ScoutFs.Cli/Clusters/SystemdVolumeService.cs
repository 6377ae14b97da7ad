using System;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Setup;

namespace ScoutFs.Cli.Clusters;

/// <summary>The systemd unit <c>scoutfs@NAME</c>.</summary>
internal sealed class SystemdVolumeService : IVolumeService
{
    /// <summary>The unit of a volume. The unit unescapes its instance name, which would turn '-' into '/'.</summary>
    public static string UnitOf(string name) =>
        $"scoutfs@{name.Replace("-", @"\x2d", StringComparison.Ordinal)}.service";

    /// <inheritdoc/>
    public async Task<string?> FindFaultAsync(CancellationToken cancellationToken)
    {
        // The test of sd_booted(3).
        if (!Directory.Exists("/run/systemd/system"))
            return "This host does not run systemd.";
        var (exitCode, _) = await SystemTool.TryRunAsync(["systemctl", "cat", "scoutfs@.service"], cancellationToken);
        return exitCode == 0 ? null : "The unit scoutfs@.service is not installed. The scoutfs package has it.";
    }

    /// <inheritdoc/>
    public Task EnableAsync(ConfiguredVolume volume, CancellationToken cancellationToken) =>
        SystemTool.RunAsync(["systemctl", "enable", "--now", "--no-block", UnitOf(volume.Name)], cancellationToken);
}

using System.CommandLine;
using System.Globalization;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Offline.Files;
using ScoutFs.Cli.Shared;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Offline;

/// <summary><c>change-format-version</c>: upgrades the format version of a volume.</summary>
internal static class ChangeFormatVersionCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var meta = CliArguments.Meta();
        var data = CliArguments.Data();
        var offline = CliArguments.Offline();
        var version = CliNumbers.NumberOption("VERS", "--format-version", "-V");
        version.Description = "The new version. [default: 2, the latest]";
        var command = new CliCommand(
            "change-format-version",
            "Upgrades the format version of a volume. The upgrade is irreversible, and every node must support the new "
            + "version. The volume must be unmounted on all nodes.")
        {
            HasLinuxErrno = true,
            Examples = { new("change-format-version -F -V 2 /dev/sdb /dev/sdc", "Upgrade to version 2") },
        };
        command.Add(offline);
        CliArguments.RequireOffline(command, offline);
        command.Add(version);
        command.Add(meta);
        command.Add(data);
        command.OnRun((parse, console, cancellationToken) => RunAsync(
            console,
            parse.GetRequiredValue(meta),
            parse.GetRequiredValue(data),
            parse.GetValue(version) ?? FormatConstants.MaxFormatVersion,
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        CliConsole console, string metaPath, string dataPath, ulong version, CancellationToken cancellationToken)
    {
        var (super, isChanged) = await ChangeAsync(console, metaPath, dataPath, version, cancellationToken);
        if (!isChanged)
        {
            console.Print(string.Create(
                CultureInfo.InvariantCulture,
                $"both metadata and data device format version are already {version}, nothing to do."));
            return 0;
        }

        console.Print("Successfully updated format version for scoutfs filesystem:");
        CliQuorum.PrintField(console, "meta device path:", metaPath);
        CliQuorum.PrintField(console, "data device path:", dataPath);
        CliQuorum.PrintField(
            console, "fsid:", super.Header.Fsid.Value.ToString("x16", CultureInfo.InvariantCulture));
        CliQuorum.PrintField(console, "uuid:", OfflineVolume.FormatUuid(super));
        CliQuorum.PrintField(
            console, "format version:", super.FormatVersion.Value.ToString(CultureInfo.InvariantCulture));
        return 0;
    }

    private static async Task<(SuperBlock Super, bool IsChanged)> ChangeAsync(
        CliConsole console, string metaPath, string dataPath, ulong version, CancellationToken cancellationToken)
    {
        try
        {
            return await TryAsync();
        }
        catch (VolumeException refusal) when (refusal.Error == FsError.VolumeInUse)
        {
            if (!await VolumeMount.TryRecoverAsync(console, metaPath, dataPath, cancellationToken))
                throw;
            return await TryAsync();
        }

        async Task<(SuperBlock Super, bool IsChanged)> TryAsync()
        {
            await using var devices = await CliDevices.ForWriting(console)
                .OpenAsync(metaPath, dataPath, cancellationToken);
            var (meta, data) = devices;
            return await VolumeEdits.ChangeFormatVersionAsync(meta, data, version, cancellationToken);
        }
    }
}

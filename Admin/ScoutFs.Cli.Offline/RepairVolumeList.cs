using System.Globalization;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Shared;
using ScoutFs.Volume.Offline.Repair;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Offline;

/// <summary><c>repair --list-volumes</c>: lists the volumes of which a metadata device has blocks.</summary>
internal sealed class RepairVolumeList(CliProgress progress) : IRepairObserver
{
    /// <summary>Scans the device and prints the list.</summary>
    /// <exception cref="VolumeException">It cannot be read, or has no volume.</exception>
    public static async Task<int> RunAsync(
        CliConsole console, string path, bool isJson, RepairOptions options, CancellationToken cancellationToken)
    {
        await using var meta = await CliDevices.OpenForReadingAsync(path, cancellationToken);
        var volumes = await CliProgress.RunAsync(console, isShown: true, progress => VolumeRepair.ListVolumesAsync(
            meta, options with { Observer = new RepairVolumeList(progress) }, cancellationToken).AsTask());
        if (volumes.Count == 0)
        {
            throw new VolumeException(
                FsError.Corrupt,
                $"{path} holds no scoutfs metadata. Check the path, and name the metadata device first.");
        }

        if (!isJson)
        {
            foreach (var volume in volumes)
                console.Print(volume.ToString());
            return 0;
        }

        CliJson.WriteDocument(console, writer =>
        {
            writer.WriteStartObject();
            writer.WriteStartArray("volumes");
            foreach (var volume in volumes)
            {
                writer.WriteStartObject();
                writer.WriteString("fsid", volume.Fsid.ToString("x16", CultureInfo.InvariantCulture));
                writer.WriteNumber("blocks", volume.Blocks);
                writer.WriteBoolean("has_files", volume.HasFiles);
                writer.WriteString("newest_change", RepairOutput.JsonOf(volume.NewestChange));
                writer.WriteEndObject();
            }

            writer.WriteEndArray();
            writer.WriteEndObject();
        });
        return 0;
    }

    /// <inheritdoc/>
    public void OnProgress(string phase, long done, long total) => progress.Report(phase, done, total);
}

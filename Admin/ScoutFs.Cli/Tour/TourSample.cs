using System;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Offline.Files;
using ScoutFs.Cli.Shared;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Tour;

/// <summary>The two image files of the tour's sample volume.</summary>
/// <remarks>
/// The images are unpacked into a temporary subdirectory and then renamed, so either both are complete or neither
/// exists. Existing files are reused if they are this sample, and are never modified.
/// </remarks>
internal sealed class TourSample
{
    /// <summary>The sample's UUID, which identifies existing images.</summary>
    public const string Uuid = "f61304f0-4a77-4d3b-8709-64074ef05c80";

    private const string PackedName = "g1-basic.packed";
    private const string MetaName = "scoutfs-sample-meta.img";
    private const string DataName = "scoutfs-sample-data.img";

    private TourSample(string directory)
    {
        Meta = Path.Combine(directory, MetaName);
        Data = Path.Combine(directory, DataName);
    }

    /// <summary>The metadata device's image.</summary>
    public string Meta { get; }

    /// <summary>The data device's image.</summary>
    public string Data { get; }

    /// <summary>Finds the sample in a directory, or unpacks it there.</summary>
    /// <param name="console">Shows progress.</param>
    /// <param name="directory">The directory, created if needed. Null for a new temporary directory.</param>
    /// <param name="cancellationToken">Cancels unpacking and removes partial files.</param>
    /// <exception cref="VolumeException">Other files have the sample's names.</exception>
    public static async Task<TourSample> OpenAsync(
        CliConsole console, string? directory, CancellationToken cancellationToken)
    {
        string packed = FindPacked();
        bool isNew = directory is null || !Directory.Exists(directory);
        string target = directory is null
            ? Directory.CreateTempSubdirectory("scoutfs-tour-").FullName
            : MakeDirectory(directory);
        bool isDone = false;
        try
        {
            var sample = new TourSample(target);
            if (IsThere(sample.Meta) || IsThere(sample.Data))
                await sample.RequireOwnAsync(cancellationToken);
            else
                await sample.UnpackAsync(console, packed, cancellationToken);
            isDone = true;
            return sample;
        }
        finally
        {
            if (isNew && !isDone)
                Directory.Delete(target);
        }
    }

    private static string MakeDirectory(string directory)
    {
        if (File.Exists(directory))
        {
            throw new VolumeException(
                FsError.NotDirectory, $"{directory} is a file. Specify a directory for the sample.");
        }

        return Directory.CreateDirectory(directory).FullName;
    }

    private static bool IsThere(string path) => File.Exists(path) || Directory.Exists(path);

    private static string FindPacked()
    {
        string beside = Path.Combine(AppContext.BaseDirectory, PackedName);
        if (File.Exists(beside))
            return beside;
        throw new VolumeException(
            FsError.NotFound,
            $"The sample volume {PackedName} is missing from {AppContext.BaseDirectory}. Build scoutfs from source to "
            + "get it.");
    }

    private async Task UnpackAsync(CliConsole console, string packed, CancellationToken cancellationToken)
    {
        string parent = Path.GetDirectoryName(Meta)!;
        string work = Path.Combine(parent, $"scoutfs-sample-{Guid.NewGuid():N}.partial");
        _ = Directory.CreateDirectory(work);
        try
        {
            var (meta, data) = (Path.Combine(work, MetaName), Path.Combine(work, DataName));
            await VolumePackCommands.UnpackAsync(console, packed, meta, data, cancellationToken);
            File.Move(data, Data);
            try
            {
                File.Move(meta, Meta);
            }
            catch
            {
                File.Delete(Data);
                throw;
            }
        }
        finally
        {
            Directory.Delete(work, recursive: true);
        }
    }

    private async Task RequireOwnAsync(CancellationToken cancellationToken)
    {
        try
        {
            await RequireOwnAsync(Meta, isMeta: true, cancellationToken);
            await RequireOwnAsync(Data, isMeta: false, cancellationToken);
        }
        catch (VolumeException exception)
        {
            throw new VolumeException(
                FsError.Exists,
                $"{Meta} and {Data} are not the tour's sample: {exception.Message} Nothing was changed. Remove both if "
                + "you do not need them, or choose another directory for the tour.",
                exception.Fault);
        }
    }

    private static async Task RequireOwnAsync(string path, bool isMeta, CancellationToken cancellationToken)
    {
        await using var device = await CliDevices.OpenForReadingAsync(path, cancellationToken);
        var buffer = AlignedBuffer.Create(FormatConstants.SmallBlockBytes);
        var super = await OfflineVolume.ReadSuperAsync(device, isMeta, buffer, cancellationToken);
        string uuid = OfflineVolume.FormatUuid(super);
        if (uuid != Uuid)
            throw new VolumeException(FsError.Exists, $"{path} belongs to the volume {uuid}.");
    }
}

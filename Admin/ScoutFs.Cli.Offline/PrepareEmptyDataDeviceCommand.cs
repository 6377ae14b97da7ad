using System.CommandLine;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Shared;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Offline;

/// <summary><c>prepare-empty-data-device</c>: replaces a volume's data device with an empty one.</summary>
internal static class PrepareEmptyDataDeviceCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var meta = CliArguments.Meta();
        var data = new Argument<string?>("DATA")
        {
            Description = "The new data device. Optional with --check.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var check = new Option<bool>("--check", "-c")
        {
            Description = "Only check whether the data device can be replaced.",
        };
        var command = new CliCommand(
            "prepare-empty-data-device",
            "Replaces the data device of a volume that has no online data. The volume must be cleanly unmounted, and "
            + "all data on the old device must be released.")
        {
            HasLinuxErrno = true,
            Examples =
            {
                new("prepare-empty-data-device -c /dev/sdb", "Check whether the data device can be replaced"),
                new("prepare-empty-data-device /dev/sdb /dev/sdd", "Replace it with /dev/sdd"),
            },
        };
        command.Add(check);
        command.Add(meta);
        command.Add(data);
        command.Validators.Add(result =>
        {
            if (!result.GetValue(check) && result.GetValue(data) is null)
                result.AddError("DATA is missing; only --check works without it");
        });
        command.OnRun((parse, console, cancellationToken) => parse.GetValue(check)
            ? CheckAsync(console, parse.GetRequiredValue(meta), parse.GetValue(data), cancellationToken)
            : PrepareAsync(console, parse.GetRequiredValue(meta), parse.GetValue(data)!, cancellationToken));
        return command;
    }

    private static async Task<int> CheckAsync(
        CliConsole console, string metaPath, string? dataPath, CancellationToken cancellationToken)
    {
        await using var meta = await CliDevices.OpenForReadingAsync(metaPath, cancellationToken);
        await using var data = dataPath is null
            ? null
            : await CliDevices.OpenForReadingAsync(dataPath, cancellationToken);
        var problems = await VolumeEdits.CheckForEmptyDataDeviceAsync(meta, data, cancellationToken);
        foreach (var problem in problems)
            console.Note(problem.Message);
        if (data is not null)
            await RequireNothingToLoseAsync(meta, data, cancellationToken);
        if (problems.Count == 0)
        {
            console.Print("All checks passed.");
            return 0;
        }

        throw new VolumeException(
            problems[0].Error == FsError.None ? FsError.Invalid : problems[0].Error,
            "Errors were found that must be addressed before a new empty data device could be prepared and used.");
    }

    // Metadata says nothing about the files on the data device of another copy. Preparing that device would also void
    // the stamp that keeps the two from being mounted together.
    private static async Task RequireSameCopyAsync(
        IBlockDevice meta, IBlockDevice data, CancellationToken cancellationToken)
    {
        if (await CliDevices.FindCopyMismatchAsync(meta, data, cancellationToken) is { Length: > 0 } mismatch)
        {
            throw new VolumeException(
                FsError.Invalid,
                $"{mismatch} If no data on {data.Name} is needed, write zeros over its first MiB to reuse it.");
        }
    }

    // The volume's own data device may be prepared again, because the checks ensure that it holds no file data.
    private static async Task RequireNothingToLoseAsync(
        IBlockDevice meta, IBlockDevice data, CancellationToken cancellationToken)
    {
        var found = await CliSignatures.FindAsync(data, cancellationToken);
        if (found.Count == 0)
            return;
        if (found.All(CliSignatures.IsScoutFs))
        {
            var buffer = AlignedBuffer.Create(FormatConstants.SmallBlockBytes);
            var super = await OfflineVolume.ReadSuperAsync(meta, isMeta: true, buffer, cancellationToken);
            var old = await OfflineVolume.ReadSuperAsync(data, isMeta: false, buffer, cancellationToken);
            if (OfflineVolume.FormatUuid(super) == OfflineVolume.FormatUuid(old))
            {
                await RequireSameCopyAsync(meta, data, cancellationToken);
                return;
            }
        }

        throw new VolumeException(
            FsError.ForeignSignature,
            $"{data.Name} already contains data: {CliSignatures.TextOf(found)}. Check the path. If the data is not "
            + $"needed, erase it first: {CliSignatures.EraseAdvice}. For a ScoutFs device, write zeros over its "
            + "first MiB.");
    }

    private static async Task<int> PrepareAsync(
        CliConsole console, string metaPath, string dataPath, CancellationToken cancellationToken)
    {
        await using var devices = await CliDevices.ForWriting(console).OpenAsync(metaPath, dataPath, cancellationToken);
        var (meta, data) = devices;
        await RequireNothingToLoseAsync(meta, data, cancellationToken);
        _ = await VolumeEdits.PrepareEmptyDataDeviceAsync(meta, data, cancellationToken);
        return 0;
    }
}

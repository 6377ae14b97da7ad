using System;
using System.Collections.Generic;
using System.CommandLine;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Shared;
using ScoutFs.Devices;
using ScoutFs.Platform.Permissions;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Offline.Files;

/// <summary><c>volume pack</c> and <c>volume unpack</c>: convert between devices and one compressed file.</summary>
internal static class VolumePackCommands
{
    /// <summary>The command <c>pack</c>.</summary>
    public static Command CreatePack()
    {
        var meta = CliArguments.Meta();
        var data = CliArguments.Data();
        var file = new Argument<string>("FILE") { Description = "The packed volume to create; must not exist." };
        var command = new CliCommand(
            "pack",
            "Packs both devices of a volume into one compressed file, for storage or transfer. File data is included.")
        {
            IsTextOnly = true,
            Examples = { new("volume pack meta.img data.img volume.packed", "Pack a volume") },
        };
        command.Add(meta);
        command.Add(data);
        command.Add(file);
        command.OnRun((parse, console, cancellationToken) => PackAsync(
            console,
            parse.GetRequiredValue(meta),
            parse.GetRequiredValue(data),
            parse.GetRequiredValue(file),
            cancellationToken));
        return command;
    }

    /// <summary>The command <c>unpack</c>.</summary>
    public static Command CreateUnpack()
    {
        var file = new Argument<string>("FILE") { Description = "The packed volume." };
        var meta = new Argument<string>("META") { Description = "Image file to create for the metadata device." };
        var data = new Argument<string>("DATA") { Description = "Image file to create for the data device." };
        var command = new CliCommand(
            "unpack",
            "Unpacks a packed volume into two sparse image files of the original devices' sizes.")
        {
            IsTextOnly = true,
            Examples = { new("volume unpack volume.packed meta.img data.img", "Unpack a volume") },
        };
        command.Add(file);
        command.Add(meta);
        command.Add(data);
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            await UnpackAsync(
                console,
                parse.GetRequiredValue(file),
                parse.GetRequiredValue(meta),
                parse.GetRequiredValue(data),
                cancellationToken);
            return 0;
        });
        return command;
    }

    /// <summary>Creates two image files from a packed volume. Both are removed on failure.</summary>
    public static async Task UnpackAsync(
        CliConsole console, string file, string metaPath, string dataPath, CancellationToken cancellationToken)
    {
        if (Directory.Exists(file))
            throw new VolumeException(FsError.IsDirectory, $"{file} is a directory, not a packed volume.");
        var created = new List<string>();
        bool isDone = false;
        try
        {
            await UnpackAsync(console, file, metaPath, dataPath, created, cancellationToken);
            isDone = true;
        }
        finally
        {
            // A partial volume could be mistaken for a complete one, and would block the next attempt.
            if (!isDone)
                created.ForEach(File.Delete);
        }
    }

    /// <summary>Creates a new private file, and lets a function fill it. It is removed on failure.</summary>
    /// <param name="file">Its path.</param>
    /// <param name="write">Fills it.</param>
    public static async Task<T> WriteNewAsync<T>(string file, Func<Stream, Task<T>> write)
    {
        var to = CreatePacked(file);
        try
        {
            await using (to)
                return await write(to);
        }
        catch
        {
            // A partial file is useless and would block the next attempt.
            File.Delete(file);
            throw;
        }
    }

    private static async Task UnpackAsync(
        CliConsole console,
        string file,
        string metaPath,
        string dataPath,
        List<string> created,
        CancellationToken cancellationToken)
    {
        await using var from = new FileStream(file, System.IO.FileMode.Open, FileAccess.Read);
        var sizes = await PackedVolume.ReadHeaderAsync(from, cancellationToken);
        await using var meta = BlockDevices.OpenNewImage(metaPath, sizes.MetaBytes);
        created.Add(metaPath);
        await using var data = BlockDevices.OpenNewImage(dataPath, sizes.DataBytes);
        created.Add(dataPath);
        _ = await CliProgress.RunAsync(console, isShown: true, async progress =>
        {
            var bytes = new ByteProgress(progress, "unpacking", sizes.MetaBytes + sizes.DataBytes);
            await PackedVolume.UnpackAsync(from, sizes, meta, data, bytes, cancellationToken);
            return 0;
        });
    }

    private static async Task<int> PackAsync(
        CliConsole console, string metaPath, string dataPath, string file, CancellationToken cancellationToken)
    {
        await using var meta = await CliDevices.OpenForReadingAsync(metaPath, cancellationToken);
        await using var data = await CliDevices.OpenForReadingAsync(dataPath, cancellationToken);
        return await WriteNewAsync(file, to => CliProgress.RunAsync(console, isShown: true, async progress =>
        {
            var bytes = new ByteProgress(progress, "packing", meta.SizeBytes + data.SizeBytes);
            var commit = await VolumeCommit.ReadAsync(meta, cancellationToken);
            await PackedVolume.PackAsync(meta, data, to, bytes, cancellationToken);
            await commit.RequireCurrentAsync(cancellationToken);
            return 0;
        }));
    }

    private static FileStream CreatePacked(string file)
    {
        // Check the parent first, because .NET reports ENOTDIR as a missing directory.
        string full = Path.GetFullPath(file);
        if (Path.GetDirectoryName(full) is { } parent && File.Exists(parent))
            throw new VolumeException(FsError.NotDirectory, $"Cannot create {file}: {parent} is a file.");
        try
        {
            return PrivateFile.Open(full);
        }
        catch (IOException exception) when (CliErrors.ErrorOf(exception) == FsError.Exists)
        {
            throw new VolumeException(
                FsError.Exists, $"{file} already exists and is not overwritten. Specify a new file.");
        }
    }

    private sealed class ByteProgress(CliProgress progress, string phase, long totalBytes) : IProgress<long>
    {
        public void Report(long value) => progress.Report(phase, value, totalBytes);
    }
}

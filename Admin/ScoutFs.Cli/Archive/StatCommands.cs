using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi.Archive;
using ScoutFs.Cli.Archive.Calls;
using ScoutFs.Cli.Offline.Export;
using ScoutFs.Cli.Offline.Import;
using ScoutFs.Cli.Shared;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Primitives;
using FileMode = ScoutFs.Volume.Format.FileMode;

namespace ScoutFs.Cli.Archive;

/// <summary><c>stat</c> and <c>statfs</c>: versions and blocks of a file, totals of a volume.</summary>
internal static class StatCommands
{
    private const ulong BlockBytes = 4096;

    /// <summary>Of a file.</summary>
    public static Command CreateStat()
    {
        var command = ArchiveCommand.Create(
            "stat",
            "Shows versions of a file, and how much of it is in the archive alone.",
            new CliExample("stat /mnt/archive/film", "All that there is"),
            new CliExample("stat -s data_version /mnt/archive/film", "What stage and release ask for"));
        command.Notes.Add(
            "Blocks have 4096 bytes. Offline blocks are in the archive alone; whoever reads them waits until they are "
            + "brought back.");
        var file = command.AddOperand("FILE", "A file or directory of a mounted volume.", "missing operand");
        var single = AddSingle(command);
        var ranges = command.AddFlag(
            "Also list the ranges that are in the archive alone: first byte and bytes. Of a directory, the files in it "
            + "that have such: bytes and name.",
            "--offline",
            "-o");
        var output = command.AddJson();
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            using var opened = await ArchiveFile.OpenAsync(parse.GetValue(file)!, false, cancellationToken);
            RequireField(parse.GetValue(single), Fields(new FileState()));
            FileState state;
            try
            {
                state = await opened.GetStateAsync(cancellationToken);
            }
            catch (ArchiveCallException exception)
            {
                // Success, as on Linux.
                if (exception.Message.Length > 0)
                    console.Note(exception.Message);
                console.Note($"ioctl failed: {CliErrno.Describe(exception.Errno)}");
                return 0;
            }

            using var print = output(parse, console);
            Print(print, Fields(state), parse.GetValue(single));
            if (!parse.GetValue(ranges))
                return 0;
            return state.OfflineBlocks > 0
                ? await PrintOfflineAsync(print, opened, cancellationToken)
                : await PrintOfflineFilesAsync(print, console, opened, parse.GetValue(file)!, cancellationToken);
        });
        return command;
    }

    /// <summary>Of a volume.</summary>
    public static Command CreateStatFs()
    {
        var command = ArchiveCommand.Create(
            "statfs",
            "Shows the volume's id, its size, and up to where changes are durable.",
            new CliExample("statfs -p /mnt/archive", "All that there is"),
            new CliExample("statfs -p /mnt/archive -s committed_seq", "Up to where the change feed goes"));
        var path = command.AddPath();
        var single = AddSingle(command);
        var output = command.AddJson();
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            using var opened = await ArchiveFile.OpenAsync(path(parse), false, cancellationToken);
            RequireField(parse.GetValue(single), Fields(new VolumeState()));
            var state = await ArchiveCommand.CallAsync("ioctl failed", () => opened.GetVolumeAsync(cancellationToken));
            using var print = output(parse, console);
            Print(print, Fields(state), parse.GetValue(single));
            return 0;
        });
        return command;
    }

    private static Task<int> PrintOfflineAsync(
        ArchiveOutput print, IArchiveFile file, CancellationToken cancellationToken) => ArchiveCommand.ListAsync(
        "fiemap ioctl failed",
        file.ListExtentsAsync(cancellationToken).Where(static extent => extent.IsOffline),
        extent => print.PrintEntry(
            () => string.Create(CultureInfo.InvariantCulture, $"{"offline",-17} {extent.Offset} {extent.Length}"),
            json =>
            {
                json.Member("offline_offset", extent.Offset);
                json.Member("offline_length", extent.Length);
            }));

    // Nothing for a file. What cannot be looked at is named, and makes the command fail when all others are listed.
    private static async Task<int> PrintOfflineFilesAsync(
        ArchiveOutput print,
        CliConsole console,
        IArchiveFile directory,
        string path,
        CancellationToken cancellationToken)
    {
        var folder = ImportFolder.Open(path, out byte[]? fileName);
        try
        {
            if (fileName is not null)
                return 0;
            LinuxFailureException? last = null;
            foreach (byte[] name in folder.ListNames().Order(Comparer<byte[]>.Create(
                static (left, right) => left.AsSpan().SequenceCompareTo(right))))
            {
                string shown = OperatingSystem.IsWindows() ? ExportNames.ToWindows(name) : NameText.Decode(name);
                try
                {
                    ulong bytes = await CountOfflineAsync(folder, name, () => ArchiveCommand.CallAsync(
                        $"failed to open '{NameText.Escape(Path.Combine(path, shown))}'",
                        () => directory.GetStateOfAsync(shown, cancellationToken)));
                    if (bytes > 0)
                        PrintOfflineFile(print, shown, bytes);
                }
                catch (LinuxFailureException failure)
                {
                    if (last is not null)
                        console.Note(last.Message);
                    last = failure;
                }
            }

            return last is null ? 0 : throw last;
        }
        finally
        {
            folder.Release();
        }
    }

    // Links, fifos and devices have no contents; opening some of them would wait for a partner.
    private static async Task<ulong> CountOfflineAsync(
        ImportFolder folder, byte[] name, Func<Task<FileState>> read)
    {
        try
        {
            if (folder.Describe(name) is not { Type: FileMode.Regular, SizeBytes: > 0 })
                return 0;
            return (await read()).OfflineBlocks * BlockBytes;
        }
        catch (ImportException exception) when (exception.Error != FsError.NotFound)
        {
            throw new LinuxFailureException(CliErrors.NumberOf(exception.Error), exception.Message);
        }
        catch (Exception exception) when (exception is ImportException
            or LinuxFailureException { Errno: CliErrno.NoEntry })
        {
            // Removed meanwhile.
            return 0;
        }
    }

    private static void PrintOfflineFile(ArchiveOutput print, string name, ulong bytes) => print.PrintEntry(
        () => string.Create(CultureInfo.InvariantCulture, $"{"offline",-17} {bytes} {NameText.Escape(name)}"),
        json =>
        {
            json.Member("offline_file", name);
            json.Member("offline_bytes", bytes);
        });

    private static Option<string?> AddSingle(CliCommand command) => command.AddOption(
        "FIELD", "Print the value of one field only.", "--single-field", "-s");

    private static void RequireField(string? name, (string Name, object Value)[] fields)
    {
        if (name is null || fields.Any(field => field.Name == name))
            return;
        throw new LinuxFailureException(
            CliErrno.Invalid,
            $"unknown field: '{name}'",
            $"There are {string.Join(", ", fields.Select(field => field.Name))}.");
    }

    private static void Print(ArchiveOutput output, IEnumerable<(string Name, object Value)> fields, string? single)
    {
        if (single is not null)
            fields = fields.Where(field => field.Name == single);
        if (output.IsJson)
        {
            output.PrintObject(fields);
            return;
        }

        foreach (var (name, value) in fields)
        {
            string text = string.Create(CultureInfo.InvariantCulture, $"{value}");
            output.Print(single is null ? $"{name,-17} {text}" : text);
        }
    }

    private static (string Name, object Value)[] Fields(FileState state) =>
    [
        ("meta_seq", state.MetaSeq),
        ("data_seq", state.DataSeq),
        ("data_version", state.DataVersion),
        ("online_blocks", state.OnlineBlocks),
        ("offline_blocks", state.OfflineBlocks),
        ("crtime", string.Create(
            CultureInfo.InvariantCulture, $"{state.Crtime?.Seconds}.{state.Crtime?.Nanoseconds:d9}")),
    ];

    private static (string Name, object Value)[] Fields(VolumeState state) =>
    [
        ("fsid", state.Fsid.ToString("x16", CultureInfo.InvariantCulture)),
        ("rid", state.Rid.ToString("x16", CultureInfo.InvariantCulture)),
        ("committed_seq", state.CommittedSeq),
        ("total_meta_blocks", state.TotalMetaBlocks),
        ("total_data_blocks", state.TotalDataBlocks),
    ];
}

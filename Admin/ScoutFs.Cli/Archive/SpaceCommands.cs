using System;
using System.CommandLine;
using System.Globalization;
using System.Linq;
using ScoutFs.Cli.Archive.Calls;
using ScoutFs.Cli.Shared;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cli.Archive;

/// <summary><c>df</c> and <c>resize-devices</c>: device size and usage.</summary>
internal static class SpaceCommands
{
    private const ulong MetaBlockBytes = FormatConstants.LargeBlockBytes;
    private const ulong DataBlockBytes = FormatConstants.SmallBlockBytes;

    /// <summary>Free space of both devices.</summary>
    public static Command CreateDf()
    {
        var command = ArchiveCommand.Create(
            "df",
            "Shows the space usage of a volume's metadata and data devices.",
            new CliExample("df -h -p /mnt/archive", "Show sizes in KB, MB, GB and so on"));
        var path = command.AddPath();
        var isHuman = command.AddFlag("Show sizes instead of block counts.", "--human-readable", "-h");
        var output = command.AddJson();
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            using var opened = await ArchiveFile.OpenAsync(path(parse), false, cancellationToken);

            // Like Linux scoutfs, exit with EIO regardless of the ioctl's errno.
            var volume = await ArchiveCommand.CallAsync(
                "statfs_more ioctl failed", () => opened.GetVolumeAsync(cancellationToken), CliErrno.Io);
            var allocators = await ArchiveCommand.CallAsync(
                "alloc_detail ioctl failed", () => opened.ListAllocatorsAsync(cancellationToken), CliErrno.Io);
            ulong freeMeta = FreeOf(isMeta: true);
            (string Type, ulong BlockBytes, ulong Total, ulong Free)[] devices =
            [
                ("MetaData", MetaBlockBytes, volume.TotalMetaBlocks,
                    freeMeta - Math.Min(freeMeta, volume.ReservedMetaBlocks)),
                ("Data", DataBlockBytes, volume.TotalDataBlocks, FreeOf(isMeta: false)),
            ];
            using var print = output(parse, console);
            if (print.IsJson)
            {
                foreach (var (type, blockBytes, total, free) in devices)
                {
                    print.PrintObject(json =>
                    {
                        json.Member("type", type);
                        json.Member("block_bytes", blockBytes);
                        json.Member("total", total);
                        json.Member("used", total - free);
                        json.Member("free", free);
                    });
                }

                return 0;
            }

            Func<ulong, ulong, string> text = parse.GetValue(isHuman)
                ? static (blocks, blockBytes) => SizeOf(blocks, blockBytes)
                : static (blocks, _) => blocks.ToString(CultureInfo.InvariantCulture);
            PrintTable(print, [
                ["Type", "Size", "Total", "Used", "Free", "Use%"],
                .. devices.Select(device => new[]
                {
                    device.Type,
                    string.Create(CultureInfo.InvariantCulture, $"{device.BlockBytes / 1024}KB"),
                    text(device.Total, device.BlockBytes),
                    text(device.Total - device.Free, device.BlockBytes),
                    text(device.Free, device.BlockBytes),
                    ((device.Total - device.Free) * 100 / Math.Max(1, device.Total))
                        .ToString(CultureInfo.InvariantCulture),
                }),
            ]);
            return 0;

            ulong FreeOf(bool isMeta) => allocators.Where(part => part.IsMeta == isMeta)
                .Aggregate(0UL, static (sum, part) => sum + part.Blocks);
        });
        return command;
    }

    /// <summary>Grows a volume with its devices.</summary>
    public static Command CreateResize()
    {
        var command = ArchiveCommand.Create(
            "resize-devices",
            "Grows a mounted volume after its devices have been enlarged.",
            new CliExample("resize-devices -p /mnt/archive -d 40T", "Grow the data device to 40 TiB"));
        command.Notes.Add("Requires administrator privileges. A volume cannot shrink. An omitted size is unchanged.");
        command.Notes.Add("First rescan the devices on every host.");
        var path = command.AddPath();
        var meta = command.AddOption(
            "SIZE", "New size of the metadata device in bytes; suffixes K, M, G, T, P.", "--meta-size", "-m");
        var data = command.AddOption(
            "SIZE", "New size of the data device in bytes; suffixes K, M, G, T, P.", "--data-size", "-d");
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            ulong metaBlocks = ToBlocks(console, "meta", parse.GetNumber(meta), MetaBlockBytes);
            ulong dataBlocks = ToBlocks(console, "data", parse.GetNumber(data), DataBlockBytes);
            using var opened = await ArchiveFile.OpenAsync(path(parse), false, cancellationToken);
            await ArchiveCommand.CallAsync(
                "resize_devices ioctl failed",
                () => opened.ResizeAsync(metaBlocks, dataBlocks, cancellationToken));
            return 0;
        });
        return command;
    }

    private static ulong ToBlocks(CliConsole console, string device, ulong? bytes, ulong blockBytes)
    {
        if (bytes is not { } size)
            return 0;
        if (size % blockBytes != 0)
        {
            console.Print(string.Create(
                CultureInfo.InvariantCulture,
                $"{device} device size {size} is not a multiple of {blockBytes}, using {size / blockBytes} blocks"));
        }

        return size / blockBytes;
    }

    private static void PrintTable(ArchiveOutput print, string[][] rows)
    {
        foreach (string[] row in rows)
        {
            print.Print(string.Concat(row.Select(
                (cell, column) => cell.PadLeft(rows.Max(other => other[column].Length)) + "  ")));
        }
    }

    // For example "1.50GB"; the units are powers of 1024.
    private static string SizeOf(ulong blocks, ulong blockBytes)
    {
        string[] units = ["B", "KB", "MB", "GB", "TB", "PB", "EB"];
        double size = (double)blocks * blockBytes;
        int unit = 0;
        for (; size >= 1024 && unit < units.Length - 1; unit++)
            size /= 1024;
        return string.Create(CultureInfo.InvariantCulture, $"{size:f2}{units[unit]}");
    }
}

using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Globalization;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi.Archive;
using ScoutFs.Cli.Archive.Calls;
using ScoutFs.Cli.Shared;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Read;

namespace ScoutFs.Cli.Archive;

/// <summary>Commands that free contents of files, bring them back, move them, and show where they lie.</summary>
internal static class ContentsCommands
{
    /// <summary>Printed after a release on a volume that allows kernel-module nodes.</summary>
    public const string LinuxReadersWarning =
        "the volume allows Linux kernel-module nodes. A reader there waits until an agent on that node stages the "
        + "file; scoutfs-archiver does not see it wait.";

    private const ulong BlockBytes = FormatConstants.SmallBlockBytes;
    private const int PieceBytes = 1 << 20;
    private const string VersionNote =
        "The data version is that of the contents which the archive has (\"scoutfs stat -s data_version\", read before "
        + "and after copying). When the file has another one by now, nothing is done.";

    /// <summary>Frees what the archive has.</summary>
    public static Command CreateRelease()
    {
        var command = ArchiveCommand.Create(
            "release",
            "Frees the blocks of a file whose contents the archive has.",
            new CliExample("release -V 5 /mnt/archive/film", "All of it; readers wait from now on"));
        command.Notes.Add(VersionNote);
        var (version, offset, length) = AddRange(command, "[default: to the end of the file]");
        var file = command.AddOperand("FILE", "A file of a mounted volume.");
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            ulong dataVersion = parse.RequireVersion(version);
            ulong from = parse.GetNumber(offset) ?? 0;
            ulong bytes = parse.GetNumber(length) ?? 0;
            using var opened = await ArchiveFile.OpenAsync(parse.GetValue(file)!, true, cancellationToken);
            if (bytes == 0)
            {
                var state = await ArchiveCommand.CallAsync(
                    "attr_x ioctl failed", () => opened.GetAttributesAsync(ArchiveFields.Size, cancellationToken));
                ulong end = (state.Size + BlockBytes - 1) / BlockBytes * BlockBytes;
                bytes = end - Math.Min(end, from);
            }

            await ArchiveCommand.CallAsync(
                "release ioctl failed", () => opened.ReleaseAsync(dataVersion, from, bytes, cancellationToken));
            if (await opened.AllowsLinuxNodesAsync(cancellationToken))
                console.Note($"Warning: {LinuxReadersWarning}");
            return 0;
        });
        return command;
    }

    /// <summary>Brings it back.</summary>
    public static Command CreateStage()
    {
        var command = ArchiveCommand.Create(
            "stage",
            "Brings archived contents of a file back; whoever waits for them goes on.",
            new CliExample("stage -V 5 /archive/film.copy /mnt/archive/film", "All of the file"),
            new CliExample("stage -V 5 -o 1M -l 64K part /mnt/archive/film", "A part, which lies alone in \"part\""));
        command.Notes.Add(VersionNote);
        command.Notes.Add(
            "ARCHIVE is read from its beginning, wherever its contents go in the file. Blocks have 4096 bytes.");
        var (version, offset, length) = AddRange(command, "[default: the size of ARCHIVE]");
        var archive = command.AddOperand("ARCHIVE", "File with the contents.", "must provide archive file path");
        var file = command.AddOperand("FILE", "A file of a mounted volume.");
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            ulong dataVersion = parse.RequireVersion(version);
            ulong from = parse.GetNumber(offset) ?? 0;
            string path = parse.GetValue(archive)!;
            await using var contents = OpenContents(path);
            ulong bytes = parse.GetNumber(length) ?? (ulong)contents.Length;
            using var opened = await ArchiveFile.OpenAsync(parse.GetValue(file)!, true, cancellationToken);
            return await CliProgress.RunAsync(console, isShown: true, async progress =>
            {
                byte[] piece = new byte[(int)Math.Min(bytes, PieceBytes)];
                for (ulong done = 0; done < bytes;)
                {
                    int wanted = (int)Math.Min(bytes - done, PieceBytes);
                    int read = await contents.ReadAtLeastAsync(
                        piece.AsMemory(0, wanted), wanted, throwOnEndOfStream: false, cancellationToken);
                    if (read < wanted)
                    {
                        throw new LinuxFailureException(CliErrno.Io, string.Create(
                            CultureInfo.InvariantCulture, $"'{path}' ended after {done + (ulong)read} bytes"));
                    }

                    await StageAsync(opened, dataVersion, from + done, piece.AsMemory(0, wanted), cancellationToken);
                    done += (ulong)wanted;
                    progress.Report("Staging", (long)done, (long)bytes);
                }

                return 0;
            });
        });
        return command;
    }

    /// <summary>Makes archived blocks holes.</summary>
    public static Command CreatePunch()
    {
        var command = ArchiveCommand.Create(
            "punch-offline",
            "Makes archived blocks of a file holes, as when a sparse file is restored.",
            new CliExample("punch-offline -V 5 -o 4K -l 8K /mnt/archive/film", "The second and third block"));
        command.Notes.Add(VersionNote);
        var (version, offset, length) = AddRange(command, "");
        var file = command.AddOperand("FILE", "A file of a mounted volume.");
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            ulong dataVersion = parse.RequireVersion(version);
            ulong from = parse.RequireNumber(offset, "offset");
            ulong bytes = parse.RequireNumber(length, "length");
            using var opened = await ArchiveFile.OpenAsync(parse.GetValue(file)!, true, cancellationToken);
            await ArchiveCommand.CallAsync(
                "punch_offline ioctl failed",
                () => opened.PunchOfflineAsync(dataVersion, from, bytes, cancellationToken));
            return 0;
        });
        return command;
    }

    /// <summary>Moves blocks between files.</summary>
    public static Command CreateMove()
    {
        var command = ArchiveCommand.Create(
            "move-blocks",
            "Moves blocks from one file into a hole of another, or behind its end, without copying them.",
            new CliExample(
                "move-blocks -f 0 -l 1M -t 1M /mnt/archive/part2 /mnt/archive/film", "What part2 has is film's now"));
        command.Notes.Add("The source keeps a hole. Offsets and length are multiples of 4096, except where it ends.");
        var from = command.AddOption("OFFSET", "First byte in FROM. [default: 0]", "--from-offset", "-f");
        var length = command.AddOption("LENGTH", "Bytes to move.", "--length", "-l");
        var to = command.AddOption("OFFSET", "First byte in TO. [default: 0]", "--to-offset", "-t");
        var source = command.AddOperand("FROM", "File that has the blocks.", "must provide source file path");
        var target = command.AddOperand(
            "TO", "File of the same volume that gets them.", "must provide destination file path");
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            ulong fromOffset = parse.GetNumber(from) ?? 0;
            ulong toOffset = parse.GetNumber(to) ?? 0;
            ulong bytes = parse.RequireNumber(length, "length");
            string path = parse.GetValue(target)!;
            using var fromFile = await ArchiveFile.OpenAsync(parse.GetValue(source)!, true, cancellationToken);
            using var toFile = await ArchiveFile.OpenAsync(path, true, cancellationToken);
            await ArchiveCommand.CallAsync(
                $"ioctl failed on '{path}'",
                () => toFile.MoveBlocksAsync(fromFile, fromOffset, bytes, toOffset, cancellationToken));
            return 0;
        });
        return command;
    }

    /// <summary>Shows where a file lies.</summary>
    public static Command CreateExtents()
    {
        var command = ArchiveCommand.Create(
            "get-fiemap",
            "Shows where the contents of a file lie, and which of them are in the archive alone.",
            new CliExample("get-fiemap /mnt/archive/film", "Offsets in the file and on the device, in blocks"),
            new CliExample("get-fiemap -L -b /mnt/archive/film", "In the file alone, in bytes"));
        command.Notes.Add("Flags are O for archived (offline), U for reserved, but not written, L for the last one.");
        var physical = command.AddFlag("Only offsets on the device.", "--physical", "-P");
        var logical = command.AddFlag("Only offsets in the file.", "--logical", "-L");
        var inBytes = command.AddFlag("Bytes instead of blocks of 4096 bytes.", "--byte", "-b");
        var file = command.AddOperand("FILE", "A file of a mounted volume.");
        var output = command.AddJson();
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            bool isPhysical = parse.GetValue(physical);
            bool isLogical = parse.GetValue(logical);
            if (isPhysical && isLogical)
                throw new CliUsageException("--physical and --logical cannot be used together");
            ulong unit = parse.GetValue(inBytes) ? 1 : BlockBytes;
            string path = parse.GetValue(file)!;
            using var opened = await ArchiveFile.OpenAsync(path, false, cancellationToken);
            using var print = output(parse, console);
            int count = 0;
            _ = await ArchiveCommand.ListAsync(
                $"fiemap ioctl failed on '{path}'",
                opened.ListExtentsAsync(cancellationToken),
                extent =>
                {
                    print.PrintEntry(
                        () => LineOf(count, extent, unit, !isPhysical, !isLogical), json => Write(json, extent));
                    count++;
                });
            if (!print.IsJson)
                print.Print(string.Create(CultureInfo.InvariantCulture, $"extents: {count}"));
            return 0;
        });
        return command;
    }

    private static (Option<string?> Version, Option<string?> Offset, Option<string?> Length) AddRange(
        CliCommand command, string lengthDefault) =>
    (
        command.AddOption("VERSION", "Version of the contents.", "--data-version", "-V"),
        command.AddOption(
            "OFFSET", "First byte, a multiple of 4096; suffixes K, M, G, T, P.", "--offset", "-o"),
        command.AddOption("LENGTH", $"Bytes. {lengthDefault}".TrimEnd(), "--length", "-l"));

    private static FileStream OpenContents(string path)
    {
        try
        {
            return new FileStream(path, System.IO.FileMode.Open, FileAccess.Read, FileShare.ReadWrite, bufferSize: 0);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            int errno = CliErrors.NumberOf(CliErrors.ErrorOf(exception));
            throw new LinuxFailureException(errno, $"failed to open '{path}': {CliErrno.Describe(errno)}");
        }
    }

    private static async Task StageAsync(
        IArchiveFile file,
        ulong dataVersion,
        ulong offset,
        ReadOnlyMemory<byte> piece,
        CancellationToken cancellationToken)
    {
        int staged = -1;
        int errno = 0;
        string advice = "";
        try
        {
            staged = await file.StageAsync(dataVersion, offset, piece, cancellationToken);
        }
        catch (ArchiveCallException exception)
        {
            (errno, advice) = (exception.Errno, exception.Message);
        }

        if (staged == piece.Length)
            return;
        throw new LinuxFailureException(
            CliErrno.Io,
            string.Create(
                CultureInfo.InvariantCulture,
                $"stage returned {staged}, not {piece.Length}: error {CliErrno.Describe(errno)}"),
            advice);
    }

    private static string LineOf(int number, Extent extent, ulong unit, bool hasLogical, bool hasPhysical)
    {
        var numbers = new List<ulong>();
        if (hasLogical)
            numbers.Add(extent.Offset / unit);
        if (hasPhysical)
            numbers.Add(extent.DeviceOffset / unit);
        string flags = string.Concat(
            extent.IsOffline ? 'O' : '.', extent.IsUnwritten ? 'U' : '.', extent.IsLast ? 'L' : '.');
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{number}: offset: {string.Join(' ', numbers)} length: {extent.Length / unit} flags: {flags}");
    }

    private static void Write(JsonLine json, Extent extent)
    {
        json.Member("offset", extent.Offset);
        json.Member("length", extent.Length);
        json.Member("device_offset", extent.DeviceOffset);
        json.Member("offline", extent.IsOffline);
        json.Member("unwritten", extent.IsUnwritten);
    }
}

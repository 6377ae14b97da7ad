using System;
using System.CommandLine;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Shared;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Mounts;

/// <summary><c>up</c>: from nothing to a mounted volume, until Ctrl-C.</summary>
internal static class UpCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var directory = new Argument<string?>("DIR")
        {
            Description = "Where to mount; made if it does not exist. [default: scoutfs in your home directory; on "
                + "Windows the drive S:]",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var meta = new Option<string?>("--meta")
        {
            Description = "Metadata device or image file. [default: DIR.meta.img, for a drive scoutfs-S.meta.img in "
                + "your home directory]",
            HelpName = "META",
        };
        var data = new Option<string?>("--data")
        {
            Description = "Data device or image file, likewise. [default: DIR.data.img]",
            HelpName = "DATA",
        };
        var size = CliNumbers.SizeOption("SIZE", "--size");
        size.Description = "Size of a new volume (suffixes M, G, T). [default: what the disk has room for]";
        var nodes = new Option<int?>("--nodes")
        {
            Description = "Nodes that have the volume at the same time, 2 to 15: mounts it at DIR/1, DIR/2 and so on, "
                + "as if each were a machine. [default DIR: scoutfs-nodes in your home directory]",
            HelpName = "COUNT",
        };
        var options = MountCommand.OptionsOption();
        var takeOver = MountCommand.TakeOverOption();
        var command = new CliCommand(
            "up",
            "Mounts a volume until Ctrl-C, and creates it the first time. Everything in it is there again with the "
            + "next \"up\" of the same directory.")
        {
            IsTextOnly = true,
            Examples =
            {
                new("up", "A volume in your home directory, of the size that its disk has room for"),
                new("up /mnt/trial --size 100G", "Elsewhere, and of a size of your own"),
                new("up --nodes 3", "A cluster to try: kill a node, and see the others go on"),
                new("up /mnt/trial --meta /dev/sdb --data /dev/sdc", "A volume on devices, made by mkfs"),
            },
            Notes =
            {
                "A new volume lives in two sparse image files beside DIR. To remove it, stop \"up\" and delete these "
                + "and DIR. Ctrl-C unmounts cleanly; while programs use the volume it waits for them, and a second "
                + "Ctrl-C does not. After a crash the next \"up\" recovers the volume by itself.",
                NodeProgram.Note,
            },
        };
        command.Add(directory);
        foreach (var option in new Option[] { meta, data, size, nodes, options, takeOver })
            command.Add(option);
        command.Validators.Add(result =>
        {
            if (result.GetValue(meta) is null != result.GetValue(data) is null)
                result.AddError("--meta and --data belong together; one of them is missing");
            if (result.GetValue(nodes) is < 1 or > FormatConstants.QuorumSlots)
                result.AddError($"--nodes takes 1 to {FormatConstants.QuorumSlots}");
        });
        command.OnRun((parse, console, cancellationToken) =>
        {
            int countNodes = parse.GetValue(nodes) ?? 1;
            string mountPoint = MountPointPath.Resolve(parse.GetValue(directory) ?? DefaultDirectory(countNodes));
            var images = parse.GetValue(meta) is { } metaPath
                ? new UpImages(metaPath, parse.GetValue(data)!)
                : UpImages.Beside(mountPoint);
            var request = new NodeRequest(images.Meta, images.Data, mountPoint)
            {
                Options = parse.GetValue(options) ?? [],
                IsTakeOver = parse.GetValue(takeOver),
                IsBound = true,
            };
            return countNodes == 1
                ? RunAsync(console, images, request, parse.GetValue(size), cancellationToken)
                : RunNodesAsync(
                    console, images with { NodeCount = countNodes }, request, parse.GetValue(size), cancellationToken);
        });
        return command;
    }

    private static async Task<int> RunAsync(
        CliConsole console,
        UpImages images,
        NodeRequest request,
        ulong? sizeBytes,
        CancellationToken cancellationToken)
    {
        await NodeStart.PrepareAsync(console, request, cancellationToken);
        using (var running = await NodeAdminClient.FindAsync(request.MountPoint, cancellationToken))
        {
            if (running is not null)
            {
                console.Print($"A volume is mounted at {request.MountPoint} already.");
                PrintTrials(console, request.MountPoint);
                return 0;
            }
        }

        if (OperatingSystem.IsWindows())
            MountPlace.RequireUsable(request.MountPoint);
        else
            RequireFreeDirectory(request.MountPoint);
        _ = NodeProgram.Find();
        if (!MountPointPath.IsDrive(request.MountPoint))
            MakeDirectory(Path.GetDirectoryName(request.MountPoint)!);
        await images.PrepareAsync(console, sizeBytes, cancellationToken);
        if (!OperatingSystem.IsWindows())
            MakeDirectory(request.MountPoint);

        var (process, report) = await NodeStart.RunAsync(console, request, cancellationToken);
        using (process)
        using (var client = NodeAdminClient.Connect(report.SocketPath!))
        {
            var session = new UpSession(console, process, client, request.MountPoint, images);
            return await session.RunAsync(Introduce, cancellationToken);
        }

        void Introduce()
        {
            console.Print($"Mounted at {request.MountPoint}");
            console.Print($"  metadata  {images.Meta}");
            console.Print($"  contents  {images.Data}");
            PrintTrials(console, request.MountPoint);
            console.Print(string.Empty);
        }
    }

    private static async Task<int> RunNodesAsync(
        CliConsole console,
        UpImages images,
        NodeRequest request,
        ulong? sizeBytes,
        CancellationToken cancellationToken)
    {
        if (OperatingSystem.IsWindows())
        {
            throw new VolumeException(
                FsError.Unsupported, "Only nodes on Linux can share a volume so far. Leave --nodes out.");
        }

        string[] mountPoints = [.. Enumerable.Range(1, images.NodeCount).Select(nr =>
            Path.Combine(request.MountPoint, nr.ToString(CultureInfo.InvariantCulture)))];
        var requests = mountPoints.Select((mountPoint, nr) => request with
        {
            MountPoint = mountPoint,
            Options = [.. request.Options, string.Create(CultureInfo.InvariantCulture, $"cluster,quorum_slot_nr={nr}")],
            IsQuiet = true,
        }).ToArray();
        foreach (var one in requests)
        {
            await NodeStart.PrepareAsync(console, one, cancellationToken);
            RequireFreeDirectory(one.MountPoint);
        }

        _ = NodeProgram.Find();
        MakeDirectory(Path.GetDirectoryName(request.MountPoint)!);
        await images.PrepareAsync(console, sizeBytes, cancellationToken);
        foreach (string mountPoint in mountPoints)
            MakeDirectory(mountPoint);
        using var nodes = new UpNodes(console, request.MountPoint, requests);
        return await nodes.RunAsync(Introduce, cancellationToken);

        void Introduce()
        {
            console.Print($"{images.NodeCount} nodes have the volume mounted, each as if it were a machine:");
            foreach (string mountPoint in mountPoints)
                console.Print($"  {mountPoint}");
            console.Print("What you write in one directory is in the others at once. From another terminal:");
            console.Print($"  cp -r /usr/share/doc {CliTyping.Quote(mountPoints[0])}");
            console.Print($"  ls {CliTyping.Quote(mountPoints[1])}");
            console.Print(string.Empty);
        }
    }

    private static void PrintTrials(CliConsole console, string mountPoint)
    {
        string quoted = CliTyping.Quote(mountPoint);
        console.Print("Use it like any other directory. From another terminal, for example:");
        console.Print(
            OperatingSystem.IsWindows() ? $"  copy C:\\Windows\\*.ini {quoted}" : $"  cp -r /usr/share/doc {quoted}");
        console.Print(OperatingSystem.IsWindows() ? $"  dir {quoted}" : $"  df -h {quoted}");
        console.Print($"  {CliTyping.Program} status {quoted}");
    }

    private static string DefaultDirectory(int countNodes)
    {
        if (OperatingSystem.IsWindows())
            return "S:";
        string home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        return home.Length > 0
            ? Path.Combine(home, countNodes == 1 ? "scoutfs" : "scoutfs-nodes")
            : throw new VolumeException(
                FsError.Invalid, "You have no home directory here. Say where to mount: \"scoutfs up DIR\".");
    }

    private static void RequireFreeDirectory(string mountPoint)
    {
        if (MountTable.Find(mountPoint) is { } mounted)
        {
            throw new VolumeException(
                FsError.DeviceBusy,
                $"Something else is mounted at {mountPoint} ({mounted.FsType}). Unmount it, or name another "
                + "directory.");
        }

        if (File.Exists(mountPoint))
        {
            throw new VolumeException(
                FsError.NotDirectory, $"{mountPoint} is a file. Name a directory, or one that does not exist yet.");
        }

        if (Directory.Exists(mountPoint) && Directory.EnumerateFileSystemEntries(mountPoint).Any())
        {
            throw new VolumeException(
                FsError.NotEmpty,
                $"{mountPoint} has files in it, which the volume would hide. Name an empty directory, or one that does "
                + "not exist yet.");
        }
    }

    private static void MakeDirectory(string path)
    {
        try
        {
            _ = Directory.CreateDirectory(path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new VolumeException(
                CliErrors.ErrorOf(exception),
                $"The directory {path} cannot be made: {exception.Message.TrimEnd('.')}. Name another one.");
        }
    }
}

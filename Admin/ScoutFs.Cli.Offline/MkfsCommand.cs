using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Globalization;
using System.Linq;
using System.Security.Cryptography;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Offline.Files;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Runtime.Liveness;
using ScoutFs.Devices;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Mkfs;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Offline;

/// <summary><c>mkfs</c>: creates a volume.</summary>
internal static class MkfsCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var meta = CliArguments.Meta();
        var data = CliArguments.Data();
        var slots = CliQuorum.Option();
        var metaSize = CliNumbers.SizeOption("SIZE", "--max-meta-size", "-m");
        metaSize.Description = "Use at most this much of the metadata device (suffixes K, M, G, T, P). [default: all]";
        var dataSize = CliNumbers.SizeOption("SIZE", "--max-data-size", "-d");
        dataSize.Description = "Use at most this much of the data device. [default: all]";
        var zone = CliNumbers.NumberOption("BLOCKS", "--data-alloc-zone-blocks", "-z");
        zone.Description = "Size in 4 KiB blocks of the zones that separate the data allocations of mounts. "
            + "[default: no zones]";
        var version = CliNumbers.NumberOption("VERS", "--format-version", "-V");
        version.Description = "Format version, 1 or 2. [default: 2]";
        var force = new Option<bool>("--force", "-f")
        {
            Description = "Accept devices that contain data. Devices that are found to be in use are still rejected.",
        };
        var small = new Option<bool>("--allow-small-size", "-A")
        {
            Description = "Allow devices smaller than 64 GiB, for testing.",
        };
        var create = CliNumbers.SizeOption("SIZE", "--create");
        create.Description = "Create both devices as sparse image files of this size. They must not exist.";
        var json = CliJson.Option("Print the new volume's properties as one JSON document.");
        var command = new CliCommand(
            "mkfs",
            "Creates a volume on two devices. Treat all data on them as lost. Devices with a known signature are "
            + "rejected unless --force is given.")
        {
            HasLinuxErrno = true,
            Examples =
            {
                new("mkfs -Q 0,10.0.0.1,5000 /dev/sdb /dev/sdc", "Create a volume with one quorum member"),
                new("mkfs --create 64G -Q 0,127.0.0.1,5000 meta.img data.img", "Create a volume in new image files"),
            },
            Notes =
            {
                "Each device or image file must be at least 64 GiB, unless -A is given. Images from --create are "
                + "sparse: on a filesystem with sparse files, they use disk space only as they are written.",
            },
        };
        foreach (var option in new Option[] { slots, metaSize, dataSize, zone, version, force, small, create, json })
            command.Add(option);
        command.Add(meta);
        command.Add(data);
        command.OnRun((parse, console, cancellationToken) => RunAsync(
            console,
            parse.GetRequiredValue(meta),
            parse.GetRequiredValue(data),
            VolumeChanges.ForUser(new FormatRequest
            {
                Slots = parse.GetRequiredValue(slots),
                MetaLimitBytes = parse.GetValue(metaSize),
                DataLimitBytes = parse.GetValue(dataSize),
                DataAllocZoneBlocks = parse.GetValue(zone),
                FormatVersion = parse.GetValue(version) ?? FormatConstants.MaxFormatVersion,
                AllowSmall = parse.GetValue(small),
            }),
            parse.GetValue(create),
            parse.GetValue(force),
            parse.GetValue(json),
            cancellationToken));
        return command;
    }

    /// <summary>Plans a volume with a random fsid and UUID.</summary>
    /// <exception cref="VolumeException">The request does not fit the devices.</exception>
    public static FormatPlan Plan(FormatRequest request, IBlockDevice meta, IBlockDevice data, TimeProvider time)
    {
        var random = new Prng(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8)));
        return FormatPlan.Create(
            request, (ulong)meta.SizeBytes, (ulong)data.SizeBytes, random, time.GetUtcNow());
    }

    private static async Task<int> RunAsync(
        CliConsole console,
        string metaPath,
        string dataPath,
        FormatRequest request,
        ulong? createBytes,
        bool isForced,
        bool isJson,
        CancellationToken cancellationToken)
    {
        var plan = await FormatAsync(
            console, metaPath, dataPath, request, createBytes, isForced, isQuiet: isJson, cancellationToken);
        if (isJson)
            CliJson.WriteDocument(console, writer => Write(writer, plan, metaPath, dataPath));
        else
            Print(console, plan, metaPath, dataPath);
        return 0;
    }

    /// <summary>Creates a volume. With <c>isQuiet</c>, notes go to standard error only.</summary>
    /// <exception cref="VolumeException">The devices do not fit the request, contain data, or failed.</exception>
    public static async Task<FormatPlan> FormatAsync(
        CliConsole console,
        string metaPath,
        string dataPath,
        FormatRequest request,
        ulong? createBytes,
        bool isForced,
        bool isQuiet,
        CancellationToken cancellationToken)
    {
        RequireTwoDevices(metaPath, dataPath);
        using var images = new MkfsImages();
        if (createBytes is { } sizeBytes)
        {
            images.Create(metaPath, sizeBytes);
            images.Create(dataPath, sizeBytes);
        }

        // Without --force, RequireEmpty refuses every volume.
        var guard = CliDevices.ForWriting(console, isForced ? HolderPolicy.Force : HolderPolicy.LeaveToCaller);
        await using var devices = await guard.OpenAsync(metaPath, dataPath, cancellationToken);
        var (meta, data) = devices;
        var metaHeld = await CliSignatures.FindAsync(meta, cancellationToken);
        var dataHeld = await CliSignatures.FindAsync(data, cancellationToken);
        if (!isForced)
        {
            RequireEmpty(meta, metaHeld);
            RequireEmpty(data, dataHeld);
        }

        var plan = Plan(request, meta, data, console.Time);
        if (plan.TotalMetaBlocks < MetaReserve.MinTotalBlocks)
        {
            ulong min = MetaReserve.MinTotalBlocks * FormatConstants.LargeBlockBytes;
            throw new VolumeException(
                FsError.TooSmall,
                $"{metaPath} is too small for a volume's metadata and its reserve. It needs "
                + $"{SizeText.Of(min)} or more.");
        }

        foreach (var note in plan.Notes)
        {
            if (note.IsDiagnostic || isQuiet)
                console.Note(note.Text);
            else
                console.Print(note.Text);
        }

        try
        {
            await Formatter.FormatAsync(meta, data, plan, cancellationToken);
        }
        catch (VolumeException failure) when (failure.Error == FsError.Io)
        {
            // A device reports a full disk below its image file as an I/O error.
            throw Array.Find([meta, data], static device => device.WasDiskFull) is { } full
                ? new VolumeException(
                    FsError.NoSpace,
                    $"The disk that holds {full.Name} is full, so no volume was created. Free some space on it, or "
                    + "use another path.")
                : new VolumeException(FsError.Io, failure.Message + RawBlockDevice.ReasonOf(meta, data));
        }

        images.Keep();
        WarnOfSignatures(console, meta, metaHeld);
        WarnOfSignatures(console, data, dataHeld);
        return plan;
    }

    private static void RequireTwoDevices(string metaPath, string dataPath)
    {
        if (BlockDevices.FullNameOf(metaPath) == BlockDevices.FullNameOf(dataPath))
        {
            throw new VolumeException(
                FsError.Invalid, $"{metaPath} is given twice. A volume needs two devices: metadata, then data.");
        }
    }

    /// <summary>Refuses a device on which signatures were found.</summary>
    public static void RequireEmpty(IBlockDevice device, IReadOnlyList<DeviceSignature> found)
    {
        if (found.Count == 0)
            return;
        throw new VolumeException(
            FsError.ForeignSignature,
            $"{device.Name} already contains data: {CliSignatures.TextOf(found)}. Check the path, or use --force to "
            + "overwrite it.");
    }

    // mkfs overwrites only a few blocks, so other tools may still recognize old signatures.
    private static void WarnOfSignatures(
        CliConsole console, RawBlockDevice device, IReadOnlyList<DeviceSignature> found)
    {
        var left = found.Where(signature => !CliSignatures.IsScoutFs(signature)).ToList();
        if (left.Count == 0)
            return;
        console.Note(
            $"{device.Name} still has old signatures ({CliSignatures.TextOf(left)}), which may mislead other "
            + $"tools. To remove them, erase it before mkfs: {CliSignatures.EraseAdvice}.");
    }

    private static void Print(CliConsole console, FormatPlan plan, string metaPath, string dataPath)
    {
        console.Print("Created scoutfs filesystem:");
        CliQuorum.PrintField(console, "meta device path:", metaPath);
        CliQuorum.PrintField(console, "data device path:", dataPath);
        CliQuorum.PrintField(console, "fsid:", plan.Fsid.ToString("x16", CultureInfo.InvariantCulture));
        CliQuorum.PrintField(console, "uuid:", plan.Uuid.ToString("D"));
        CliQuorum.PrintField(
            console, "format version:", plan.FormatVersion.ToString(CultureInfo.InvariantCulture));
        CliQuorum.PrintField(
            console,
            "64KB metadata blocks:",
            SizeText.OfCount(plan.TotalMetaBlocks, FormatConstants.LargeBlockBytes));
        CliQuorum.PrintField(
            console, "4KB data blocks:", SizeText.OfCount(plan.TotalDataBlocks, FormatConstants.SmallBlockBytes));
        CliQuorum.PrintField(console, "quorum config version:", "1");
        CliQuorum.PrintSlots(console, plan.Slots);
    }

    private static void Write(Utf8JsonWriter writer, FormatPlan plan, string metaPath, string dataPath)
    {
        writer.WriteStartObject();
        writer.WriteString("meta_device", NameText.Readable(metaPath));
        writer.WriteString("data_device", NameText.Readable(dataPath));
        writer.WriteString("fsid", plan.Fsid.ToString("x16", CultureInfo.InvariantCulture));
        writer.WriteString("uuid", plan.Uuid);
        writer.WriteNumber("format_version", plan.FormatVersion);
        writer.WriteNumber("total_meta_blocks", plan.TotalMetaBlocks);
        writer.WriteNumber("total_data_blocks", plan.TotalDataBlocks);
        writer.WriteStartArray("quorum_slots");
        foreach (var slot in plan.Slots)
            writer.WriteStringValue(slot.ToString());
        writer.WriteEndArray();
        writer.WriteEndObject();
    }
}

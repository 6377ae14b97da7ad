using System;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Offline;
using ScoutFs.Cli.Offline.Files;
using ScoutFs.Cli.Shared;
using ScoutFs.Devices;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Offline.Mkfs;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Mounts;

/// <summary>The two devices that <c>up</c> mounts. They are created as image files if they do not exist.</summary>
/// <param name="Meta">Metadata device.</param>
/// <param name="Data">Data device.</param>
internal sealed record UpImages(string Meta, string Data)
{
    // Images get their final names only after formatting, so a killed run leaves no partial volume.
    private const string Unfinished = ".new";

    // Warning threshold: early enough to react to, and low enough to be rare.
    private const long MinFreeBytes = 512 << 20;

    private const uint Loopback = 0x7f000001;

    // Above the common service ports and below the ephemeral port range.
    private const int FirstPort = 15_000;
    private const int LastPort = 32_000;

    /// <summary>Number of nodes on this host that mount the volume concurrently.</summary>
    public int NodeCount { get; init; } = 1;

    /// <summary>The volume is mounted with <see cref="UpArchive"/>.</summary>
    public bool HasArchive { get; init; }

    /// <summary>Image paths next to a mount point and named after it. A drive letter's images are in the home
    /// directory.</summary>
    public static UpImages Beside(string mountPoint, int nodeCount = 1)
    {
        string place = MountPointPath.IsDrive(mountPoint)
            ? Path.Combine(
                Environment.GetFolderPath(Environment.SpecialFolder.UserProfile),
                $"scoutfs-{mountPoint[0]}{(nodeCount == 1 ? "" : "-nodes")}")
            : mountPoint;
        return new UpImages(place + ".meta.img", place + ".data.img") { NodeCount = nodeCount };
    }

    /// <summary>The command line that mounts these devices again.</summary>
    public string CommandFor(string mountPoint) => $"{CliQuoting.Program} up "
        + (HasArchive ? "--archive " : "") + (NodeCount == 1 ? "" : $"--nodes {NodeCount} ")
        + CliQuoting.Quote(mountPoint)
        + (this with { HasArchive = false } == Beside(mountPoint, NodeCount)
            ? ""
            : $" --meta {CliQuoting.Quote(Meta)} --data {CliQuoting.Quote(Data)}");

    /// <summary>Returns a warning if the disk that holds the images is nearly full. Null otherwise, and for block
    /// devices.</summary>
    public string? FindShortage()
    {
        try
        {
            // FileInfo reports length 0 for a block device.
            if (BlockDevices.IsDeviceName(Data) || new FileInfo(Data).Length == 0)
                return null;
            long freeBytes = FreeBytes();
            return freeBytes > MinFreeBytes
                ? null
                : $"The disk that holds {Data} has {SizeText.Of((ulong)freeBytes)} left. When it is full, the "
                + "volume accepts no changes until space is freed.";
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or VolumeException)
        {
            return null;
        }
    }

    /// <summary>Creates the volume unless it exists.</summary>
    /// <param name="console">Receives the report of what was created.</param>
    /// <param name="sizeBytes">Size of a new data image, or null to derive it from the free space.</param>
    /// <param name="cancellationToken">Cancels the creation and removes partial images.</param>
    /// <exception cref="VolumeException">The devices hold other data, one is missing, or the disk is full.</exception>
    public async Task PrepareAsync(CliConsole console, ulong? sizeBytes, CancellationToken cancellationToken)
    {
        // Only opening a disk shows whether it exists.
        if (BlockDevices.IsDeviceName(Meta) || BlockDevices.IsDeviceName(Data))
        {
            await (await CliDevices.OpenForReadingAsync(Data, cancellationToken)).DisposeAsync();
        }
        else if (File.Exists(Meta) != File.Exists(Data))
        {
            var (there, missing) = File.Exists(Meta) ? (Meta, Data) : (Data, Meta);
            throw new VolumeException(
                FsError.DeviceNotFound,
                $"{there} exists, but {missing} does not. A volume needs both. Restore the missing file, or remove "
                + $"{there} if you do not need its data.");
        }
        else if (!Path.Exists(Meta) && !Path.Exists(Data))
        {
            await MakeAsync(console, sizeBytes, cancellationToken);
            return;
        }

        await RequireVolumeAsync(cancellationToken);
        if (sizeBytes is not null)
            console.Note($"{Data} exists and keeps its size; --size is for new volumes.");
    }

    private async Task RequireVolumeAsync(CancellationToken cancellationToken)
    {
        await using var meta = await CliDevices.OpenForReadingAsync(Meta, cancellationToken);
        var found = await CliSignatures.FindAsync(meta, cancellationToken);
        if (found.Any(CliSignatures.IsScoutFs))
        {
            await RequireSlotsAsync(meta, cancellationToken);
            return;
        }

        string holds = found.Count == 0
            ? "does not contain a volume"
            : $"contains other data: {CliSignatures.TextOf(found)}";
        throw new VolumeException(
            FsError.ForeignSignature,
            $"{Meta} {holds}. If you do not need the data on it or on {Data}, format them with: "
            + $"{CliQuoting.Program} mkfs -A -Q 0,127.0.0.1,5000 {CliQuoting.Quote(Meta)} {CliQuoting.Quote(Data)}");
    }

    private async Task RequireSlotsAsync(IBlockDevice meta, CancellationToken cancellationToken)
    {
        if (NodeCount == 1)
            return;
        var super = await OfflineVolume.ReadSuperAsync(
            meta, isMeta: true, AlignedBuffer.Create(FormatConstants.SmallBlockBytes), cancellationToken);
        var slots = QuorumSlot.Of(super.QuorumConfig);
        if (slots.Count == NodeCount && slots.All(static slot => slot.Address == Loopback))
            return;
        throw new VolumeException(
            FsError.Invalid,
            $"The volume on {Meta} was not created for {NodeCount} nodes on this host. Choose another directory, or "
            + (slots.Count == 1 ? "use it without --nodes." : $"use it with --nodes {slots.Count}."));
    }

    // A standalone node never uses its slot's address.
    private QuorumSlot[] ChooseSlots()
    {
        if (NodeCount == 1)
            return [new(0, Loopback, 5000)];

        // The nodes bind their ports only later. A fixed start would give the same ones to volumes that are created
        // at the same time, or while another is not mounted.
        int rangeCount = (LastPort - FirstPort) / NodeCount;
        int start = RandomNumberGenerator.GetInt32(rangeCount);
        for (int i = 0; i < rangeCount; i++)
        {
            var ports = Enumerable.Range(FirstPort + ((start + i) % rangeCount * NodeCount), NodeCount);
            if (ports.All(IsFree))
                return [.. ports.Select((port, nr) => new QuorumSlot(nr, Loopback, (ushort)port))];
        }

        throw new VolumeException(
            FsError.DeviceBusy,
            $"There are no {NodeCount} consecutive free ports between {FirstPort} and {LastPort} on this host.");
    }

    private static bool IsFree(int port)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private async Task MakeAsync(CliConsole console, ulong? sizeBytes, CancellationToken cancellationToken)
    {
        var sizes = UpSizes.Choose(FreeBytes(), sizeBytes);

        // The exclusive open of the metadata image guards both files: a concurrent run fails here.
        var meta = await CreateAsync(Meta + Unfinished, sizes.MetaBytes);
        try
        {
            await using (meta)
            await using (var data = await CreateAsync(Data + Unfinished, sizes.DataBytes))
            {
                var request = VolumeChanges.ForUser(new FormatRequest { Slots = ChooseSlots(), AllowSmall = true });
                var plan = MkfsCommand.Plan(request, meta, data, console.Time);
                await Formatter.FormatAsync(meta, data, plan, cancellationToken);
            }

            File.Move(Data + Unfinished, Data);
            File.Move(Meta + Unfinished, Meta);
        }
        finally
        {
            File.Delete(Meta + Unfinished);
            File.Delete(Data + Unfinished);
        }

        console.Print(
            $"Created a volume of {SizeText.Of((ulong)sizes.DataBytes)} in two sparse image files.");
        if (!sizes.IsPromised)
        {
            console.Note(
                "warning: the volume is larger than the free space on its disk. When the disk is full, the volume "
                + "accepts no changes until space is freed.");
        }
    }

    private static async Task<RawBlockDevice> CreateAsync(string path, long bytes)
    {
        // A killed run left this file behind, unless a concurrent run has it open.
        if (File.Exists(path))
        {
            var old = BlockDevices.Open(path, DeviceOpenOptions.ForReading with { Exclusive = true });
            if (old.Device is null && old.Error != FsError.TooSmall)
                throw new VolumeException(old.Error, old.Message);
            if (old.Device is { } device)
                await device.DisposeAsync();
            File.Delete(path);
        }

        return BlockDevices.OpenNewImage(path, bytes);
    }

    private long FreeBytes()
    {
        string directory = Path.GetDirectoryName(Path.GetFullPath(Data))!;
        try
        {
            return new DriveInfo(directory).AvailableFreeSpace;
        }
        catch (Exception exception) when (exception is IOException or ArgumentException)
        {
            throw new VolumeException(
                CliErrors.ErrorOf(exception), $"The directory {directory} for the image files does not exist.");
        }
    }
}

using System;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Sockets;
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

/// <summary>The two devices of the volume that <c>up</c> mounts: what is there is used, what is not is made.</summary>
/// <param name="Meta">Metadata device.</param>
/// <param name="Data">Data device.</param>
internal sealed record UpImages(string Meta, string Data)
{
    // A volume has its names only when it is complete, so that a run that was killed leaves no half one.
    private const string Unfinished = ".new";

    // Enough to notice the warning in time, and little enough to be news.
    private const long MinFreeBytes = 512 << 20;

    private const uint Loopback = 0x7f000001;

    // Beyond what services use, and below what the system gives to connections.
    private const int FirstPort = 15_000;
    private const int LastPort = 32_000;

    /// <summary>Nodes of this machine that are to have the volume at the same time.</summary>
    public int NodeCount { get; init; } = 1;

    /// <summary>Image files beside a mount point, which have its name; those of a drive are in the home directory.
    /// </summary>
    public static UpImages Beside(string mountPoint)
    {
        string place = MountPointPath.IsDrive(mountPoint)
            ? Path.Combine(
                Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), $"scoutfs-{mountPoint[0]}")
            : mountPoint;
        return new UpImages(place + ".meta.img", place + ".data.img");
    }

    /// <summary>Warns when the disk that holds image files has next to no room for them to grow; null: it has, or they
    /// are devices.</summary>
    public string? FindShortage()
    {
        try
        {
            // A device has no length here.
            if (new FileInfo(Data).Length == 0)
                return null;
            long freeBytes = FreeBytes();
            return freeBytes > MinFreeBytes
                ? null
                : $"The disk that holds {Data} has {SizeText.Of((ulong)freeBytes)} left. When it is full, the "
                + "volume takes no more changes until there is room again.";
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or VolumeException)
        {
            return null;
        }
    }

    /// <summary>Makes the volume unless it exists.</summary>
    /// <param name="console">Where to tell what was made.</param>
    /// <param name="sizeBytes">Size of a new data image; null: what the disk has room for.</param>
    /// <param name="cancellationToken">Gives up; nothing is left behind.</param>
    /// <exception cref="VolumeException">There is something else, half a volume, or no room.</exception>
    public async Task PrepareAsync(CliConsole console, ulong? sizeBytes, CancellationToken cancellationToken)
    {
        bool isMetaThere = File.Exists(Meta);
        if (isMetaThere != File.Exists(Data))
        {
            var (there, missing) = isMetaThere ? (Meta, Data) : (Data, Meta);
            throw new VolumeException(
                FsError.DeviceNotFound,
                $"{there} exists, but {missing} does not; a volume needs both. Bring it back, or remove {there} when "
                + "nothing on it is needed.");
        }

        if (!isMetaThere)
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
            ? "holds no volume"
            : $"holds something else: {CliSignatures.TextOf(found)}";
        throw new VolumeException(
            FsError.ForeignSignature,
            $"{Meta} {holds}. If nothing on it and on {Data} is needed, this makes a volume of them: "
            + $"{CliTyping.Program} mkfs -A -Q 0,127.0.0.1,5000 {CliTyping.Quote(Meta)} {CliTyping.Quote(Data)}");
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
            $"The volume on {Meta} was not made for {NodeCount} nodes of this machine. Name another directory, or use "
            + (slots.Count == 1 ? "it without --nodes." : $"it with --nodes {slots.Count}."));
    }

    // One node plays all parts; nobody calls it by its address.
    private QuorumSlot[] ChooseSlots()
    {
        if (NodeCount == 1)
            return [new(0, Loopback, 5000)];
        for (int first = FirstPort; first <= LastPort; first += NodeCount)
        {
            var ports = Enumerable.Range(first, NodeCount);
            if (ports.All(IsFree))
                return [.. ports.Select((port, nr) => new QuorumSlot(nr, Loopback, (ushort)port))];
        }

        throw new VolumeException(
            FsError.DeviceBusy,
            $"There are no {NodeCount} free ports between {FirstPort} and {LastPort} on this machine.");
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

    // /dev/shm has ordinary files.
    private static bool IsAmongDevices(string path) =>
        path.StartsWith("/dev/", StringComparison.Ordinal) && !path.StartsWith("/dev/shm/", StringComparison.Ordinal);

    private async Task MakeAsync(CliConsole console, ulong? sizeBytes, CancellationToken cancellationToken)
    {
        if (IsAmongDevices(Meta) || IsAmongDevices(Data))
        {
            throw new VolumeException(
                FsError.DeviceNotFound, $"There are no devices {Meta} and {Data}. Check the paths.");
        }

        var sizes = UpSizes.Choose(FreeBytes(), sizeBytes);

        // Whoever has this file may also remove the other: a second run stops here.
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
            $"Created a volume of {SizeText.Of((ulong)sizes.DataBytes)} in two image files, which take space only as "
            + "they are filled.");
        if (!sizes.IsPromised)
        {
            console.Note(
                "warning: the disk below has less free than the volume may take. When it is full, the volume stops "
                + "taking changes until there is room again.");
        }
    }

    private static async Task<RawBlockDevice> CreateAsync(string path, long bytes)
    {
        // Left over by a run that was killed, unless another one is at it.
        if (File.Exists(path))
        {
            var old = BlockDevices.Open(path, DeviceOpenOptions.ForWriting);
            if (old.Device is null && old.Error != FsError.TooSmall)
                throw new VolumeException(old.Error, old.Message);
            if (old.Device is { } device)
                await device.DisposeAsync();
            File.Delete(path);
        }

        var made = BlockDevices.Open(path, DeviceOpenOptions.ForWriting with { CreateSizeBytes = bytes });
        if (made.Device is null)
            throw new VolumeException(made.Error, made.Message);

        // Who can read the image can read every file of the volume.
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        return made.Device;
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
                CliErrors.ErrorOf(exception), $"There is no directory {directory} for the volume's image files.");
        }
    }
}

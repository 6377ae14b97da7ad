using System;
using System.IO;
using System.Linq;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Threading.Tasks;
using ScoutFs.Archiver.Simulation.Devices;
using ScoutFs.Archiver.Simulation.Hosts;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Archiver.TapeStores;
using ScoutFs.Tape.Format;
using static ScoutFs.Archiver.Simulation.TapeWorkloads.TapeAdministrator;

namespace ScoutFs.Archiver.Simulation.TapeWorkloads;

/// <summary>Measures a large store. Its full cartridges and their records are made up, as the mover would leave them.
/// </summary>
internal sealed class ScaleFigures(TapeAdministrator admin, Action<string> print)
{
    private const int DriveCount = 8;
    private const int BlockBytes = 256 << 10;

    private long _ino = 1 << 20;

    private World World => admin.World;

    private TapeRoom Room => admin.Room;

    private SimStore Cache => admin.Stores[0];

    /// <summary>Loses the cache, and measures the time until a file is recalled. Every seek may cross the tape.
    /// </summary>
    /// <param name="cartridgeCount">The full cartridges, whose barcodes say nothing about their age.</param>
    /// <param name="objectCount">The objects on each.</param>
    /// <param name="isInterrupted">The cache is lost during a flush, so all labels must be read.</param>
    public async Task RecoverAsync(int cartridgeCount, int objectCount, bool isInterrupted = false)
    {
        await admin.InstallAsync(new()
        {
            DriveCount = DriveCount,
            CartridgeCount = DriveCount,
            SlotCount = cartridgeCount + 24,
            PackCount = 1,
        });
        admin.Files.Write("file", HugeBytes);
        await RunAsync("run --once");
        await RunAsync("release ~");
        var first = JsonSerializer.Deserialize(Cache["tape/cartridges/P001L9"]!.Stored, TapeJson.Default.Cartridge)!;
        var link = new CheckpointLink(first.Barcode, 1, 1);
        foreach (int number in Enumerable.Range(0, cartridgeCount))
            Fill(first.Label with { Barcode = $"{World.Choices.Below(1 << 24):X6}L9", Id = $"{number:x32}" }, link);
        await RunAsync("tape flush");
        await RunAsync("tape flush --evict");
        string[] folders = ["runs/", "pointers/", "places/0", "tombstones/", "indexes/", "resident/"];
        long bytes = folders.SelectMany(folder => Cache.List($"tape/{folder}"))
            .Sum(one => one.Value.Stored.Length + 4096L);
        long perObject = bytes / (cartridgeCount * objectCount);

        if (isInterrupted)
        {
            var last = Cache.List(TapeKeys.Cartridges)
                .Select(one => JsonSerializer.Deserialize(one.Value.Stored, TapeJson.Default.Cartridge)!)
                .MaxBy(one => one.Checkpoint?.Sequence)!;
            var holder = Room[last.Barcode];
            int file = holder.Objects.Count(one => one.IsFileMark);
            long sequence = World.Scheduler.Now.ToUnixTimeMilliseconds();
            var header = new BundleHeader(1, last.Label, file, sequence, false, [[1, file - 1]])
            {
                LastCheckpoint = new(last.Barcode, last.Checkpoint!.File, last.Checkpoint.Sequence),
            };
            Append(holder, Bundle.Of(header, []));
        }

        World.RestoreBackup(new SimStore(Cache.Name));
        foreach (var loaded in Room.Drives.Select(drive => drive.Cartridge).OfType<SimCartridge>().ToList())
        {
            if (Room.TryTakeOut(loaded))
                Room.PutIn(loaded);
        }

        Room.Mechanics = Mechanics.Realistic with { WrapBlocks = 3, Gap = TimeSpan.FromSeconds(21) };
        var (start, mounts) = (World.Scheduler.Now, -Room.Cartridges.Sum(one => one.MountCount));
        await RunAsync("tape recover");
        await RunAsync("recall ~");
        mounts += Room.Cartridges.Sum(one => one.MountCount);
        var time = World.Scheduler.Now - start;
        print($"{cartridgeCount} cartridges and {DriveCount} drives: {time.TotalHours:0.00} hours and {mounts} mounts "
            + $"from a lost cache to the first recall; {perObject} bytes of records for each object");
        Require((isInterrupted || mounts < 100) && time < TimeSpan.FromHours(24), "a recovery takes too long");
        Require(perObject <= 200, "the records are too large");
        Require(admin.Volume.Files.All(file => file.Offline == 0), "no file is recalled");

        void Fill(TapeLabel label, CheckpointLink checkpoint)
        {
            var header = new BundleHeader(1, label, 0, label.Sequence, false, []) { LastCheckpoint = checkpoint };
            var entries = Enumerable.Range(0, objectCount).Select(NewEntry).ToList();
            var bundle = Bundle.Of(header with { File = 1, Block = 2 }, entries);
            var cartridge = admin.Buy(Cache, label.Barcode);
            Append(cartridge, Bundle.Of(header, []));
            Append(cartridge, bundle);
            var record = first with { Label = label, State = CartridgeState.Full, Verified = [[1, 1]], LastFile = 1 };
            record = record with { Checkpoint = null };
            Put(TapeKeys.Cartridges + label.Barcode, JsonSerializer.Serialize(record, TapeJson.Default.Cartridge));
            Put($"{TapeKeys.IndexesOf(label)}1", bundle.Index);
            foreach (var member in bundle.Members)
            {
                Put(TapeKeys.Pointers + member.Entry.Key, member.Entry.ToLine());
                Put(
                    TapeKeys.PlaceOf(member.Entry.Version),
                    JsonSerializer.Serialize(TapePlace.Of(bundle.Header, member), TapeJson.Default.TapePlace));
            }
        }
    }

    // The file ends after its index.
    private static void Append(SimCartridge cartridge, Bundle bundle)
    {
        using var block = new MemoryStream();
        foreach (var (name, text) in bundle.ListTexts())
        {
            block.Write([.. PaxHeader.Of(name, text.Length, 0), .. text]);
            block.Write(new byte[-text.Length & 511]);
        }

        cartridge.Objects.AddRange([new TapeObject(block.ToArray(), BlockBytes), new TapeObject([], 0)]);
    }

    // Checksums, lengths and the random part of the version are as incompressible as real ones.
    private BundleEntry NewEntry(int number)
    {
        string hash = Convert.ToHexStringLower(SHA256.HashData(BitConverter.GetBytes(++_ino)));
        string other = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(hash)));
        long time = World.Scheduler.Now.ToUnixTimeMilliseconds() - (1L << 30) + (37 * _ino);
        return new(
            hash,
            (1 << 20) + World.Choices.Below(15 << 20),
            $"{time:x12}{other[..14]}{_ino / 100:x6}",
            $"volumes/{1:x16}/contents/{_ino >> 12:x}/{_ino:x}.{number % 7:x}");
    }

    private void Put(string key, string text) => Cache.Replace(key, new(Encoding.UTF8.GetBytes(text), 0));

    private async Task RunAsync(string line)
    {
        var command = admin.Start(line);
        _ = await World.Scheduler.RunAsync(TimeSpan.FromDays(1), () => !command.Job.IsAlive);
        Require(command.Job.ExitCode == 0, $"{line} fails", command);
    }
}

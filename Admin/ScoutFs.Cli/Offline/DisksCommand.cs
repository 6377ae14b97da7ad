using System.Collections.Generic;
using System.CommandLine;
using System.Linq;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Shared;
using ScoutFs.Devices;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Offline;

/// <summary><c>disks</c>: which disks this machine has, and which of them a volume can use.</summary>
internal static class DisksCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var name = new Argument<string?>("DISK")
        {
            Description = "Id or path of one disk. [default: all disks of this machine]",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var json = CliJson.Option("Print a JSON array of disks.");
        var command = new CliCommand(
            "disks", "Shows the disks of this machine: unique id, size, what they hold, whether a volume can use them.")
        {
            Examples =
            {
                new("disks", "All disks, with the command that mends what keeps one from being used"),
                new("disks /dev/sdb", "One of them"),
                new("disks --json", "For programs: sizes are bytes"),
            },
            Notes =
            {
                "Name a disk by its id in other commands and in the configuration: its path may mean another disk "
                + "after the next start. A disk without an id has only its path.",
                "What disks hold is shown to root and administrators only. This command changes nothing.",
            },
        };
        command.Add(json);
        command.Add(name);
        command.OnRun((parse, console, cancellationToken) => RunAsync(
            console, parse.GetValue(name), parse.GetValue(json), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        CliConsole console, string? name, bool isJson, CancellationToken cancellationToken)
    {
        var disks = new List<(MachineDisk Disk, IReadOnlyList<DeviceSignature>? Held)>();
        foreach (var disk in await MachineDisks.FindAsync(name))
            disks.Add((disk, await FindHeldAsync(disk, cancellationToken)));
        if (name is not null && disks.Count == 0)
        {
            throw new VolumeException(
                FsError.DeviceNotFound,
                $"This machine has no disk {name} now. \"{CliTyping.Program} disks\" shows those that are there.");
        }

        if (isJson)
            CliJson.WriteDocument(console, writer => Write(writer, disks));
        else if (disks.Count == 0)
            console.Print("This machine shows no disks. Volumes can be in image files, too.");
        foreach (var (disk, held) in isJson ? [] : disks)
            Print(console, disk, held);
        return 0;
    }

    /// <summary>Null: it cannot be read, which its fault explains.</summary>
    private static async Task<IReadOnlyList<DeviceSignature>?> FindHeldAsync(
        MachineDisk disk, CancellationToken cancellationToken)
    {
        try
        {
            await using var device = await CliDevices.OpenForReadingAsync(disk.Path, cancellationToken);
            return await CliSignatures.FindAsync(device, cancellationToken);
        }
        catch (VolumeException)
        {
            return null;
        }
    }

    private static void Print(CliConsole console, MachineDisk disk, IReadOnlyList<DeviceSignature>? held)
    {
        string verdict = disk.Fault is not null ? "cannot be used"
            : held is null ? "cannot be read"
            : held.Any(CliSignatures.IsScoutFs) ? "has a volume"
            : held.Count > 0 ? "can be used, but holds something"
            : "free";
        console.Print($"{disk.Path}: {verdict}");
        CliQuorum.PrintField(console, "id", disk.Ids.FirstOrDefault("none"));
        if (disk.Model.Length > 0)
            CliQuorum.PrintField(console, "model", disk.Model);
        CliQuorum.PrintField(console, "size", SizeText.Of((ulong)disk.SizeBytes));
        string[] states = [disk.IsOffline ? "offline" : "online", .. disk.IsReadOnly ? new[] { "read-only" } : []];
        CliQuorum.PrintField(console, "state", string.Join(", ", states));
        if (held is not null)
            CliQuorum.PrintField(console, "holds", held.Count > 0 ? CliSignatures.TextOf(held) : "nothing known");
        if (disk.Fault is not null)
            CliQuorum.PrintField(console, "why", disk.Fault);
    }

    private static void Write(
        Utf8JsonWriter writer, List<(MachineDisk Disk, IReadOnlyList<DeviceSignature>? Held)> disks)
    {
        writer.WriteStartArray();
        foreach (var (disk, held) in disks)
        {
            writer.WriteStartObject();
            writer.WriteString("path", NameText.Readable(disk.Path));
            writer.WriteString("id", disk.Ids.Count > 0 ? disk.Ids[0] : null);
            if (disk.Number is { } number)
                writer.WriteNumber("number", number);
            writer.WriteString("model", NameText.Readable(disk.Model));
            writer.WriteNumber("size_bytes", disk.SizeBytes);
            writer.WriteBoolean("offline", disk.IsOffline);
            writer.WriteBoolean("read_only", disk.IsReadOnly);
            writer.WriteBoolean("usable", disk.Fault is null && held is not null);
            writer.WriteString("fault", disk.Fault);
            WriteHeld(writer, held);
            writer.WriteEndObject();
        }

        writer.WriteEndArray();
    }

    private static void WriteHeld(Utf8JsonWriter writer, IReadOnlyList<DeviceSignature>? held)
    {
        if (held is null)
        {
            writer.WriteNull("holds");
            return;
        }

        writer.WriteStartArray("holds");
        foreach (var signature in held)
        {
            writer.WriteStartObject();
            writer.WriteString("name", signature.Name);
            writer.WriteNumber("offset_bytes", signature.OffsetBytes);
            writer.WriteEndObject();
        }

        writer.WriteEndArray();
    }
}

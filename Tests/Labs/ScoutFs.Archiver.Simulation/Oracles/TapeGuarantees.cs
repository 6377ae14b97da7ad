using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.Json;
using ScoutFs.Archiver.Simulation.Devices;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Archiver.Simulation.Scheduling;
using ScoutFs.Testing.Archive;

namespace ScoutFs.Archiver.Simulation.Oracles;

/// <summary>What must hold for drives and cartridges. It reads the media, never the mover's records.</summary>
internal sealed class TapeGuarantees(Site site, TapeRoom room, Guarantees archive)
{
    public const string Overwrite = "a write destroys data on tape";
    public const string Interleaving = "two movers use a drive at once";
    public const string EarlyRelease = "a file was released before it was read back from tape";
    public const string Loss = "the tapes have lost data";

    private const string CheckpointKey = "scoutfs-tape/checkpoint.json";

    // A mover takes some time to notice that the command for which it works has died.
    private static readonly TimeSpan JobAfterlife = TimeSpan.FromMinutes(1);

    private readonly List<(SimProcess Process, string[] Args)> _erasers = [];
    private readonly Dictionary<SimDrive, SimProcess> _lastUsers = [];

    // The processes after which another has moved the tape, and that have not asked for the drive again.
    private readonly HashSet<(SimDrive, SimProcess)> _superseded = [];

    // Data that a release or a flush has relied on. It must stay on that store's tapes while a file has it.
    private readonly HashSet<(SimStore Store, Content Content)> _held = [];
    private ILookup<string, TapeFile.Member>? _members;

    /// <summary>The data that a rebuild from the tapes of a store must bring back.</summary>
    public HashSet<(SimStore Store, Content Content)> Covered { get; } = [];

    /// <summary>The readable objects on the cartridges of a store, the newest last.</summary>
    public IEnumerable<TapeFile.Member> MembersOf(SimStore store) => (_members ??= (
        from cartridge in room.Cartridges
        from file in TapeFile.List(cartridge, site)
        orderby file.Sequence
        from member in file.Members
        where !member.Blocks.Exists(block => block.IsUnreadable || block.IsEncrypted)
        select (Store: file.Store ?? "", member)).ToLookup(one => one.Store, one => one.member))[store.Name];

    public string? Search(SimStore store, Content content) =>
        MembersOf(store).FirstOrDefault(member => member.Has(content))?.Key;

    public void NoteCommand(SimProcess process, string[] args)
    {
        if (args is ["tape", "label" or "reuse" or "test", ..])
            _erasers.Add((process, args));
    }

    /// <summary>What a flush that begins now has to cover: all that the catalogue in the cache has.</summary>
    public List<Content> ListRecorded(SimStore store) => [.. ManualRecovery.ListRecords(store)
        .Select(record => site.Contents.GetValueOrDefault(record.Line.Copy.Sha256)).OfType<Content>()];

    public void NoteFlush(SimStore store, IEnumerable<Content> recorded)
    {
        Covered.UnionWith(recorded.Select(content => (store, content)));
        _held.UnionWith([.. Covered]);
    }

    public void CheckCommand(SimProcess process, SimDrive drive, ScsiTask task, Sense? sense)
    {
        _members = null;
        if (task is { Operation: Operation.ReserveOut, Status: 0 } && sense is null or { Key: Sense.IllegalRequest })
            _ = _superseded.Remove((drive, process));
        if (!task.WasExecuted || !task.MovesTape)
            return;
        var last = _lastUsers.GetValueOrDefault(drive, process);
        if (_superseded.Contains((drive, process)) || (last != process && task.IsWrite))
            site.Scheduler.Fail(Interleaving, $"{task.Operation} of {process.Name} follows {last.Name}");
        _ = last != process && _superseded.Add((drive, last));
        _lastUsers[drive] = process;
        var cartridge = drive.Cartridge!;
        if (task.OverwrittenCount > 0 && (task.OverwrittenCount < cartridge.Objects.Count || !MayErase(cartridge)))
            site.Scheduler.Fail(Overwrite, $"{process.Name}: {task.OverwrittenCount} objects of {cartridge.Barcode}");
    }

    public void CheckRelease(SimInode file, ManualRecovery.Copy copy, int requiredCount)
    {
        var content = file.Content!;
        var stores = site.Stores.FindAll(store => store.Tape is null
            ? ManualRecovery.Locate(store, copy, content) is not null
            : MembersOf(store).Any(member => member.Has(content) && member.Blocks.TrueForAll(block => block.WasRead)));
        if (stores.Count < requiredCount)
            site.Scheduler.Fail(EarlyRelease, $"inode {file.Ino}, {copy.Key}: {stores.Count} of {requiredCount}");
        _held.UnionWith(stores.Where(store => store.Tape is not null).Select(store => (store, content)));
    }

    public void Check() => Review(isExcused: false);

    /// <summary>Changes a cartridge as an accident does. That excuses only what it destroys.</summary>
    public void Damage(Action inject) => archive.Damage(() =>
    {
        Check();
        inject();
        _members = null;
        Review(isExcused: true);
    });

    // Without a changer, no barcode tells a foreign cartridge from another.
    private bool MayErase(SimCartridge cartridge) => _erasers.Exists(eraser =>
        !(eraser.Process.ExitTime < site.Scheduler.Now - JobAfterlife)
        && (TapeFile.List(cartridge, site).FirstOrDefault()?.Store == "test" ? eraser.Args.Contains(cartridge.Barcode)
            : eraser.Args[1] == "reuse" || eraser.Args.Contains("--erase-store")
            ? eraser.Args.Contains(cartridge.Barcode)
            : eraser.Args.Contains("--force") && (room.Changer is null || eraser.Args.Contains(cartridge.Barcode))
                && TapeFile.List(cartridge, site).All(file => file.Members is [])));

    private void Review(bool isExcused)
    {
        var current = site.Volumes.Where(volume => !archive.Retired.Contains(volume.Id))
            .SelectMany(volume => volume.Files).Select(file => file.Content).ToHashSet();
        _ = _held.RemoveWhere(one => !current.Contains(one.Content)
            || (Search(one.Store, one.Content) is null && Report(Loss, one)));
        Covered.IntersectWith(_held);
        foreach (var store in Covered.Select(one => one.Store).Distinct().ToList())
        {
            var recorded = ListRecorded(ExtractCatalogue(store));
            _ = Covered.RemoveWhere(one => one.Store == store && !recorded.Contains(one.Content)
                && Report("the catalogue on tape lacks a flushed file", one));
        }

        bool Report(string rule, (SimStore Store, Content Content) lost)
        {
            if (!isExcused)
                site.Scheduler.Fail(rule, $"{lost.Content} of {lost.Store.Name}");
            return true;
        }
    }

    // The parts that the last checkpoint names.
    private SimStore ExtractCatalogue(SimStore store)
    {
        var extracted = new SimStore(store.Name);
        if (MembersOf(store).LastOrDefault(member => member.Key == CheckpointKey) is not { } checkpoint)
            return extracted;
        var parts = JsonElement.Parse(checkpoint.Object.Bytes).GetProperty("parts").EnumerateArray()
            .Select(part => part.GetString()).ToHashSet();
        foreach (var member in MembersOf(store).Where(member => parts.Contains(member.Key)))
            extracted.Replace(member.Key, member.Object);
        return extracted;
    }
}

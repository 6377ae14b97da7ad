using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Archiver.Simulation.Oracles;
using ScoutFs.Archiver.Simulation.Scheduling;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Testing.Archive;

namespace ScoutFs.Archiver.Simulation.Hosts;

/// <summary>Schedules the calls of one process to a <see cref="SimVolume"/>, and shows them to the oracles.</summary>
internal sealed class VolumeConnection : VolumeClient
{
    private readonly Invocation _command;
    private readonly SimVolume _volume;

    public VolumeConnection(Invocation command, string archive)
        : base(command.Volume, command.Node.Mount, archive) =>
        (_command, _volume, Rid) = (command, command.Volume, command.Volume.Rid);

    public override string MountPoint => Node.MountPoint;

    private World World => _command.World;

    public override Task<(ulong Ino, bool IsNew)> CreateAsync(
        ulong directory, string name, InodeRecord record, CancellationToken end)
    {
        if (!record.ToState().IsDirectory)
            World.Scheduler.Fail("a file has a name before it is complete", name);
        return base.CreateAsync(directory, name, record, end);
    }

    protected override Action Hold(Action drop)
    {
        _command.Job.Exited += drop;
        return () =>
        {
            _command.Job.Exited -= drop;
            drop();
        };
    }

    protected override async Task<T> AdmitAsync<T>(string name, Func<T> call)
    {
        await World.Scheduler.AdmitAsync(_command.Job, TimeSpan.Zero);
        _command.Job.Log(EventTrace.Calls, "volume", name);
        return call();
    }

    protected override void Enter(string name) => _volume.Enter(_command.Node.Mount);

    protected override void OnNoted(string? added) => _command.Job.Log(EventTrace.Changes, "note", added ?? "");

    protected override SimInode Free(SimInode file, FileRelease release)
    {
        _command.Job.Log(EventTrace.Changes, $"release inode {file.Ino} to", release.Copy.Key);
        var copy = ManualRecovery.CopyOf(release.Copy);
        int required = World.PlacedCopies?.Invoke(file) ?? _command.Settings.Release.Copies;
        World.Guarantees.CheckRelease(file, copy, required, _command.Job.StartTime);
        World.Tapes?.Guarantees.CheckRelease(file, copy, _command.Settings.Release.Copies);
        return base.Free(file, release);
    }

    protected override SimInode Stage(SimInode file, ulong offset, ReadOnlyMemory<byte> bytes)
    {
        if (!file.Content!.Bytes.AsSpan((int)offset).StartsWith(bytes.Span))
            World.Scheduler.Fail("wrong data was staged", $"inode {file.Ino}, offset {offset}");
        return base.Stage(file, offset, bytes);
    }

    protected override SimInode Punch(SimInode file, ulong offset, ulong length)
    {
        if ((file.Offline & file.MaskOf(offset, length) & file.Content?.Blocks) > 0)
            World.Scheduler.Fail("a hole was punched in data", $"inode {file.Ino}, offset {offset}");
        return base.Punch(file, offset, length);
    }

    protected override Content ContentOf(CopyRecord copy)
    {
        // The copy of a file that changed while it was read may mix versions, so no application has written it.
        if (!World.Site.Contents.TryGetValue(copy.Sha256, out var content))
            throw Refusal("The simulation does not know this data.");
        World.Guarantees.NoteRestore(_volume, ManualRecovery.CopyOf(copy));
        return content;
    }
}

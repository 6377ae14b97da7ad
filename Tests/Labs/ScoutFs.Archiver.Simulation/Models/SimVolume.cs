using System;
using ScoutFs.Archiver.Simulation.Scheduling;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Testing.Archive;

namespace ScoutFs.Archiver.Simulation.Models;

/// <summary>A volume with two mounts, which commits as the scheduler's time passes.</summary>
/// <remarks>At most one mount has an open transaction: a call through the other one commits it, as a lock handoff
/// does.</remarks>
internal sealed class SimVolume : VolumeModel
{
    private static readonly TimeSpan CommitInterval = TimeSpan.FromSeconds(5);

    private Scheduler _scheduler;
    private DateTimeOffset _dirtySince;
    private int _writer;

    public SimVolume(Scheduler scheduler, int id, DiskIdentity disks)
    {
        (_scheduler, Id, Disks, Fsid, Counter) = (scheduler, id, disks, (ulong)(id + 1) << 12, Root);
        Put(new SimInode(new InodeState { Ino = Root, Mode = DirectoryMode }));
        Commit();
        Remount();
    }

    public int Id { get; private set; }

    public override DateTimeOffset Now => _scheduler.Now;

    /// <summary>An independent volume with the same state.</summary>
    public SimVolume Copy(Scheduler scheduler, int id)
    {
        var copy = (SimVolume)Copy();
        (copy._scheduler, copy.Id) = (scheduler, id);
        return copy;
    }

    /// <summary>Begins an operation through a mount.</summary>
    public void Enter(int mount)
    {
        if (mount != _writer || Now - _dirtySince >= CommitInterval)
            Commit();
        _writer = mount;
    }

    public override void Put(SimInode inode)
    {
        if (Committed == Inodes)
            _dirtySince = Now;
        base.Put(inode);
    }

    protected override ulong NextRid() => _scheduler.Choices.Next() >> 1;

    // Three inode groups, so that archivers divide the files among themselves.
    protected override ulong NextIno() => ++Counter + (Counter % 3 * 1024);
}

using System;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Testing.Model;
using ScoutFs.Testing.Simulation;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Nodes;

/// <summary>How a host's I/O fails.</summary>
public enum StorageFault
{
    /// <summary>Requests hang, as while multipath queues them.</summary>
    Hang,

    /// <summary>All requests fail with EIO.</summary>
    Errors,

    /// <summary>Reads work, and writes fail.</summary>
    ReadOnly,
}

/// <summary>The failures of a SAN, each with the result that the manual promises for it.</summary>
/// <remarks>Each needs a healthy cluster without other faults, and returns what went wrong or null.</remarks>
/// <param name="world">The cluster.</param>
/// <param name="prng">Draws the victims and the times.</param>
public sealed class SanFaults(ClusterWorld world, Prng prng)
{
    // The storage timeout and a failover, or a leader's failed fence and its successor's.
    private static readonly TimeSpan Bound = TimeSpan.FromSeconds(75);
    private static readonly TimeSpan SecondLeaderBound = TimeSpan.FromSeconds(120);
    private static readonly TimeSpan ControllerFailover = TimeSpan.FromSeconds(60);
    private static readonly CancellationToken None = CancellationToken.None;

    private int _fileCount;

    private ClusterMember Leader => world.Living.First(static member => member.Node!.IsLeading);

    /// <summary>Runs a random one of the failures that apply to the cluster.</summary>
    public Task<string?> RunOneAsync()
    {
        var living = world.Living.ToArray();
        if (world.SlotCount == 2 && prng.NextInt32(2) == 0)
            return PartitionAsync(prng.NextInt32(3), canLeaderFence: prng.NextInt32(3) != 0);
        if (prng.NextInt32(3) == 0)
            return LoseArrayAsync((StorageFault)prng.NextInt32(2));
        var victim = prng.NextInt32(2) == 0 ? Leader : living[prng.NextInt32(living.Length)];
        return LoseStorageAsync(victim, (StorageFault)prng.NextInt32(3), isDataOnly: prng.NextInt32(4) == 0);
    }

    /// <summary>Makes a host's I/O fail for a while, without any expectation.</summary>
    public async Task FailAsync(ClusterMember host, StorageFault fault, TimeSpan length, bool isDataOnly = false)
    {
        world.Note($"the {(isDataOnly ? "data disk" : "storage")} of {host.Name} fails for {length}: {fault}");
        SimDiskView[] views = isDataOnly ? [host.Data] : [host.Meta, host.Data];
        foreach (var view in views)
        {
            if (fault == StorageFault.Hang)
                view.StalledUntilTicks = Math.Max(view.StalledUntilTicks, world.Scheduler.NowTicks + length.Ticks);
            (view.HasNoPaths, view.IsWriteProtected) = (fault == StorageFault.Errors, fault == StorageFault.ReadOnly);
        }

        await Task.Delay(length, world.Time);
        foreach (var view in views)
            view.HasNoPaths = view.IsWriteProtected = false;
    }

    /// <summary>One host loses its storage while it holds a dirty lock. The others must continue without it. If it
    /// has the only quorum slot, all must wait for it instead.</summary>
    public async Task<string?> LoseStorageAsync(ClusterMember victim, StorageFault fault, bool isDataOnly = false)
    {
        var before = world.Living.ToArray();
        var other = before.First(member => member != victim);
        bool isNeeded = victim.Slot is not null && before.Count(static member => member.Slot is not null)
            <= QuorumMember.VotesNeeded((ushort)((1 << world.SlotCount) - 1));
        if (await WriteAsync(victim, isSynced: false) is { } early)
            return early;
        var failing = FailAsync(victim, fault, Bound + TimeSpan.FromSeconds(5), isDataOnly);
        var writing = WriteAsync(other, isSynced: true);
        await Task.Delay(Bound, world.Time);
        if (!isNeeded && !writing.IsCompleted)
            return $"{other.Name} still waits for {victim.Name}, whose storage has failed";
        await failing;
        return await writing ?? FindLost(before, isNeeded ? null : victim);
    }

    /// <summary>All hosts lose the array, and their paths return up to 10 seconds apart. A connection breaks in the
    /// middle. Every call must wait, and no node may be lost.</summary>
    public async Task<string?> LoseArrayAsync(StorageFault fault)
    {
        var before = world.Living.ToArray();
        var failing = before.Select(member =>
            FailAsync(member, fault, ControllerFailover + TimeSpan.FromSeconds(prng.NextInt32(10)))).ToArray();
        var writing = before.Select(member => WriteAsync(member, isSynced: true)).ToArray();
        await Task.Delay(TimeSpan.FromSeconds(5), world.Time);
        world.Network.Break(before[prng.NextInt32(before.Length)].Network);
        await Task.WhenAll(failing);
        await Task.Delay(TimeSpan.FromSeconds(30), world.Time);
        return FindLost(before, null)
            ?? (await Task.WhenAll(writing)).FirstOrDefault(static wrong => wrong is not null);
    }

    /// <summary>The network between the two voters fails. Exactly one must continue: the leader, unless it cannot
    /// reach the other's power controller either.</summary>
    /// <param name="direction">0: both; 1: only from the leader; 2: only to the leader.</param>
    /// <param name="canLeaderFence">False: the leader's fences fail.</param>
    public async Task<string?> PartitionAsync(int direction, bool canLeaderFence)
    {
        var before = world.Living.ToArray();
        var leader = Leader;
        var follower = before.First(member => member.Slot is not null && member != leader);
        var (winner, loser) = canLeaderFence ? (leader, follower) : (follower, leader);
        if (await WriteAsync(loser, isSynced: false) is { } early)
            return early;
        world.Note($"{leader.Name} and {follower.Name} are partitioned, direction {direction}");
        world.CannotFence = canLeaderFence ? null : leader;
        if (direction != 2)
            world.Network.Cut(leader.Network, follower.Network);
        if (direction != 1)
            world.Network.Cut(follower.Network, leader.Network);
        var writing = WriteAsync(winner, isSynced: true);
        await Task.Delay(canLeaderFence ? Bound : SecondLeaderBound, world.Time);
        string? wrong = FindLost(before, loser)
            ?? (!writing.IsCompleted || !loser.IsGone ? $"{winner.Name} has not continued alone" : await writing);
        world.CannotFence = null;
        world.Network.Heal();
        return wrong;
    }

    /// <summary>Creates and writes a file in the root directory, which needs a lock that all nodes use.</summary>
    public async Task<string?> WriteAsync(ClusterMember member, bool isSynced)
    {
        var fs = member.Node!.Fs;
        string name = string.Create(CultureInfo.InvariantCulture, $"san{_fileCount++}");
        var (error, ino, _) = await fs.CreateAsync(
            FormatConstants.RootIno, ModelText.ToBytes(name), FileMode.Regular | 0x1a4, 0, default,
            new Creator(0, 0, fs.Now), None);
        if (error == FsError.None)
            (error, _) = await fs.WriteAsync(ino, 0, new byte[5000], isAppend: false, clearsSetId: false, None);
        if (error == FsError.None && isSynced)
            error = await fs.SyncAsync(None);
        return error == FsError.None ? null : $"{member.Name} cannot write {name}: {error}";
    }

    private string? FindLost(ClusterMember[] members, ClusterMember? expected)
    {
        world.NoteIsolated();
        return members.FirstOrDefault(member => member.IsGone && member != expected) is { } lost
            ? $"{lost.Name} was lost, although it should have continued or waited"
            : null;
    }
}

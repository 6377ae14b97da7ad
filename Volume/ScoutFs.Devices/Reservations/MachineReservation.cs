using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Devices.Reservations;

/// <summary>Does with the disks of a volume, for a machine that runs the Linux module, what nodes of this product do
/// themselves.</summary>
/// <remarks>It remembers nothing: the disks say what key the machine has (<see cref="DiskUser"/>). Calls block, and
/// throw <see cref="VolumeException"/>.</remarks>
/// <param name="disks">Metadata disk and data disk, with any key; they stay the caller's.</param>
/// <param name="address">IPv4 address by which leaders know the machine.</param>
/// <param name="users">Mounts that the volume knows.</param>
public sealed class MachineReservation(
    IReadOnlyList<DiskReservation> disks, uint address, IReadOnlyList<DiskUser> users)
{
    private readonly DiskUser _machine = new(0, address);

    /// <summary>Registers the machine. Nothing is reserved by that, so that others can follow while they work.
    /// </summary>
    /// <param name="isInUse">Something on this machine has the disks: a mount, which may have been cut off.</param>
    public void Join(bool isInUse)
    {
        var states = disks.Select(Read).ToArray();
        if (isInUse && states.Any(static state => state is { IsReserved: true, Keys.Length: 0 }))
        {
            throw new VolumeException(
                FsError.VolumeInUse,
                $"{disks[0].Name} is in use on this machine, which may have been cut off: what it writes now could "
                + "destroy the volume. Unmount with \"umount -f\" first.");
        }

        var ended = isInUse ? _machine : users.FirstOrDefault(user => user.Address == address, _machine);
        foreach (var (disk, state) in disks.Zip(states))
        {
            ulong key = isInUse ? state.Keys.FirstOrDefault(ended.SuccessorKey) : ended.SuccessorKey;
            if (!isInUse || !state.IsReserved)
                Require(disk.WithKey(key).Enrol(state.Keys));
        }
    }

    /// <summary>Makes sure that a mount of either kind can never write to the disks again.</summary>
    /// <returns>How long what it has sent before may still be written.</returns>
    public TimeSpan Fence(DiskUser gone)
    {
        var own = disks.Select(disk => FindOwn(disk) ?? throw new VolumeException(
            FsError.Isolated,
            $"This machine is not registered on {disk.Name}: others have cut it off, or \"scoutfs reservation join\" "
            + "was not run on it.")).ToArray();
        if (disks.Any(disk => Read(disk).Keys.Any(gone.MayWriteBy)))
        {
            throw new VolumeException(
                FsError.VolumeInUse,
                $"Mount {gone.Rid:x16} may be the one that this machine has now, and no machine can cut itself off. "
                + "Another leader can; or unmount here with \"umount -f\", join, and mount again.");
        }

        foreach (var disk in own)
            Require(disk.MayReserve(users.Where(user => user.Rid != gone.Rid)));
        foreach (var disk in own)
            Require(disk.Fence(gone.Rid, gone.Address));
        return own.Max(static disk => disk.LastWrites);
    }

    /// <summary>Ends the registration of a machine that has unmounted; nothing when there is none.</summary>
    public void Leave()
    {
        foreach (var disk in disks)
        {
            if (FindOwn(disk) is { } own)
                Require(Read(disk).IsReserved ? own.Leave() : own.Withdraw());
        }
    }

    // A way to the disk that is not registered would cut the machine off later.
    private static void Require(ReservationAnswer answer)
    {
        if (!answer.IsHeld || answer.Text.Length > 0)
            throw new VolumeException(FsError.Io, answer.Text);
    }

    private DiskReservation? FindOwn(DiskReservation disk) =>
        Read(disk).Keys is [var key, ..] ? disk.WithKey(key) : null;

    private (ulong[] Keys, bool IsReserved) Read(DiskReservation disk)
    {
        Require(disk.Read(out var keys, out bool isReserved));
        return ([.. keys.Where(_machine.IsMachineKey).Distinct()], isReserved);
    }
}

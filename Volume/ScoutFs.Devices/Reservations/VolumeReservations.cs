using System.Collections.Generic;
using System.Linq;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Devices.Reservations;

/// <summary>Whom a registered key belongs to.</summary>
public enum KeyOwner
{
    /// <summary>No mount that the volume records: one that is starting or has crashed, or other software.</summary>
    Unknown,

    /// <summary>A mount that the volume records.</summary>
    Mount,

    /// <summary>The host of a recorded mount, registered by <c>reservation join</c>.</summary>
    Host,

    /// <summary>A host that has unmounted: <see cref="DiskReservation.LeftKey"/>.</summary>
    Unmounted,

    /// <summary>A host that fenced others and then unmounted: <see cref="DiskReservation.KeptKey"/>.</summary>
    Fencer,
}

/// <summary>Lets an administrator inspect and clear the reservations of a volume's disks.</summary>
/// <remarks>Calls block, and throw <see cref="VolumeException"/>.</remarks>
/// <param name="disks">Metadata disk and data disk, with any key; they stay the caller's.</param>
/// <param name="users">Mounts that the volume records; null when they cannot be read.</param>
public sealed class VolumeReservations(IReadOnlyList<DiskReservation> disks, IReadOnlyList<DiskUser>? users)
{
    /// <summary>Reads the state of each disk; changes nothing.</summary>
    public IReadOnlyList<DiskRegistrations> Read() => [.. disks.Select(static disk =>
    {
        var answer = disk.Read(out var registrations);
        return answer.IsHeld ? registrations : throw new VolumeException(
            answer.State == ReservationState.Impossible ? FsError.Unsupported : FsError.Io,
            $"{answer.Text} Check that it is a connected SCSI disk, and that this command runs as root or as an "
            + "administrator.");
    })];

    /// <summary>Finds out whom a key belongs to.</summary>
    /// <param name="key">A registered key.</param>
    /// <param name="user">The mount, for <see cref="KeyOwner.Mount"/> and <see cref="KeyOwner.Host"/>.</param>
    public KeyOwner OwnerOf(ulong key, out DiskUser user)
    {
        user = (users ?? []).FirstOrDefault(known => known.Rid == key || known.IsHostKey(key));
        return key switch
        {
            DiskReservation.LeftKey => KeyOwner.Unmounted,
            DiskReservation.KeptKey => KeyOwner.Fencer,
            _ when user == default => KeyOwner.Unknown,
            _ => user.Rid == key ? KeyOwner.Mount : KeyOwner.Host,
        };
    }

    /// <summary>Removes the reservation and all registrations from each disk.</summary>
    /// <param name="isForced">Do so even if a mount may still be running.</param>
    /// <returns>What the disks had before.</returns>
    public IReadOnlyList<DiskRegistrations> Clear(bool isForced)
    {
        var found = Read();
        if (!isForced && found.Any(static disk => disk.Keys.Count > 0) && FindSignOfLife(found) is { } sign)
        {
            throw new VolumeException(
                FsError.VolumeInUse,
                $"Nothing was cleared: {sign}. Clearing isolates every running node and lets fenced hosts write again. "
                + "Unmount the volume everywhere, or use --force if every host that had it mounted is down or has been "
                + "restarted.");
        }

        foreach (var (disk, state) in disks.Zip(found))
        {
            if (state.Keys.Count > 0 && disk.Clear() is { IsHeld: false } failure)
                throw new VolumeException(FsError.Io, $"{failure.Text} Check the disk and run the command again.");
        }

        return found;
    }

    // An idle mount writes nothing, so the disks cannot tell it from one that crashed: every trace of a mount counts.
    private string? FindSignOfLife(IReadOnlyList<DiskRegistrations> found)
    {
        if (users is null)
            return $"the mounts of a volume on {found[0].Disk} cannot be read";
        if (users is [var user, ..])
        {
            string where = user.Address == 0 ? "" : $" at {QuorumSlot.TextOf(user.Address)}";
            return $"mount {user.Rid:x16}{where} is running or was not cleanly unmounted";
        }

        ulong key = found.SelectMany(static disk => disk.Keys)
            .FirstOrDefault(registered => OwnerOf(registered, out _) == KeyOwner.Unknown);
        return key == 0 ? null : $"key {key:x16} may belong to a node that is mounting, or to other software";
    }
}

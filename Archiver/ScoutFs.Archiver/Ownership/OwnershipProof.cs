using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Ownership;

/// <summary>Evidence that the mounted volume is the one to which a number belongs: it has the last claim, and the
/// recorded disks. Nothing expires without it.</summary>
internal sealed class OwnershipProof
{
    /// <summary>Why there is no proof for <see cref="DiskVerdict.Unknown"/>.</summary>
    public const string UnknownDisks =
        "Nothing is deleted from the archive, because this node cannot prove that its disks are not a copy. If they "
        + "are the volume's own, or it was moved or repaired, run \"scoutfs-archiver adopt\" on this node.";

    private readonly VolumeEpoch _epoch;

    private OwnershipProof(VolumeEpoch epoch) => _epoch = epoch;

    /// <summary>The volume's number in the archive.</summary>
    public ulong Number => _epoch.Number;

    /// <summary>Checks the disks, and makes a claim that no existing copy of them has.</summary>
    /// <exception cref="StoreException">The number is not proven to be this volume's.</exception>
    public static async Task<OwnershipProof> AcquireAsync(
        IArchiveVolume volume, ArchiveView store, ulong number, CancellationToken cancellationToken)
    {
        var epoch = await VolumeEpoch.FindAsync(volume, store, cancellationToken);
        if (epoch.Number != number)
            throw epoch.Diverged();
        if (await epoch.JudgeDisksAsync(cancellationToken) == DiskVerdict.Unknown)
            throw new StoreException(UnknownDisks);
        if (!store.IsDryRun)
        {
            await epoch.BeginAsync(cancellationToken);
            await epoch.ClaimAsync(cancellationToken);
        }

        return new OwnershipProof(epoch);
    }

    /// <inheritdoc cref="VolumeEpoch.RequireCurrentAsync"/>
    public Task RequireCurrentAsync(CancellationToken cancellationToken) =>
        _epoch.RequireCurrentAsync(cancellationToken);
}

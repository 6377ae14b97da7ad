using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Hosting;

namespace ScoutFs.Archiver.Ownership;

/// <summary>Decides whether a process may archive, release and clean. Recalls are always allowed.</summary>
/// <remarks>A file has one tag, so a volume has one archive: the one whose mark at the root is the newest.</remarks>
internal static class ArchiveAccess
{
    /// <summary>Fails unless the volume belongs to the archive, and the configuration matches the labels.</summary>
    /// <exception cref="NodeException">The archive has never had this volume, and so has nothing to recall.</exception>
    /// <exception cref="StoreException">Another refusal, or the store is unavailable.</exception>
    public static async Task RequireAsync(
        IArchiveVolume volume, ArchiveView store, CancellationToken cancellationToken)
    {
        if (await FindRefusalAsync(volume, store, cancellationToken) is not { } refusal)
            return;
        bool isStranger = (await volume.FindMarkAsync(cancellationToken)).Seq == 0
            && await FindOwnerAsync(volume, cancellationToken) is not null;
        throw isStranger
            ? new NodeException(refusal)
            : new StoreException($"{refusal} Until then files are only recalled.");
    }

    /// <summary>Why <see cref="RequireAsync"/> would refuse; null when it would not.</summary>
    public static async Task<string?> FindRefusalAsync(
        IArchiveVolume volume, ArchiveView store, CancellationToken cancellationToken) =>
        await FindOwnerAsync(volume, cancellationToken) is { } owner
            ? DescribeOwner(owner, store.Name)
            : await store.Set.First.FindLabelFaultAsync(cancellationToken);

    /// <summary>The ID of the other archive that the volume belongs to; null when there is none.</summary>
    public static async Task<string?> FindOwnerAsync(IArchiveVolume volume, CancellationToken cancellationToken) =>
        await volume.FindOtherMarkAsync(cancellationToken) is var (archive, seq)
        && seq > (await volume.FindMarkAsync(cancellationToken)).Seq
            ? archive
            : null;

    /// <summary>The refusal for a store, when the volume belongs to another archive.</summary>
    public static string DescribeOwner(string owner, string store) =>
        $"The volume belongs to the archive {owner}, which is not the one in {store}; a volume has one archive. If "
        + "the disk of that archive is not mounted, mount it. For a second copy, add an empty store to \"stores\" in "
        + "its configuration and run \"scoutfs-archiver init\". To abandon it, stop its archivers and run "
        + "\"scoutfs-archiver init --take-over\"; offline files still need the old archive.";

    /// <summary>Makes the volume belong to this archive. The other one's marks, tags and release notes stay, so it can
    /// still recall its offline files.</summary>
    public static async Task TakeOverAsync(
        IArchiveVolume volume, ArchiveView store, CancellationToken cancellationToken)
    {
        var life = await VolumeEpoch.FindAsync(volume, store, cancellationToken);
        if (await FindOwnerAsync(volume, cancellationToken) is not null
            && await OfflineCoverage.HasUnknownAsync(volume, cancellationToken))
            await store.Set.Damage.RecordAsync(life.Number, DamageLedger.LostFiles, cancellationToken);
        await life.MarkAsync(await volume.CommitAsync(cancellationToken), cancellationToken);
    }
}

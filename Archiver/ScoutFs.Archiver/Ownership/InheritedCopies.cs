using System.Collections.Concurrent;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Ownership;

/// <summary>Restores the heir marks that keep other volumes from cleaning copies which a volume uses. A store loses
/// them when it is rolled back to before a rebuild. Thread-safe.</summary>
/// <param name="store">The first store.</param>
/// <param name="heir">The volume's number in the archive.</param>
internal sealed class InheritedCopies(ArchiveView store, ulong heir)
{
    private readonly ConcurrentDictionary<ulong, bool> _origins = new();

    /// <summary>Protects the copy that a file of the volume has.</summary>
    public async ValueTask ProtectAsync(CopyRecord? copy, CancellationToken cancellationToken)
    {
        if (copy is not null && StoreKeys.FsidOf(copy.Key) is { } origin && origin != heir
            && _origins.TryAdd(origin, true))
            await VolumeRecord.EnsureHeirAsync(store, origin, heir, cancellationToken);
    }
}

using System.Collections.Concurrent;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Replication;

/// <summary>Looks in all stores for the copies that xattrs and records name, without reading data. For one command.
/// Thread-safe.</summary>
internal sealed class CopySearch(ContentsArchive contents)
{
    /// <summary>Concurrent searches of a command.</summary>
    public const int ParallelCount = 32;

    /// <summary>The message for a copy that only an unavailable store may have.</summary>
    public const string Unavailable =
        "No available store has its copy. \"scoutfs-archiver status\" names the store that is unavailable.";

    private readonly ConcurrentDictionary<ArchiveStore, CopyPresence> _stores = new();

    /// <summary>Where it looks.</summary>
    public StoreSet Stores => contents.Store.Set;

    /// <summary>Whether any store has a copy; null if only an unavailable one may have it.</summary>
    public async Task<bool?> IsThereAsync(CopyRecord copy, CancellationToken end)
    {
        bool? isThere = false;
        foreach (var store in Stores.InReadOrder)
        {
            var presence = _stores.GetOrAdd(store, one => new CopyPresence(contents.ForStore(one)));
            try
            {
                if (!store.IsReadable)
                    isThere = null;
                else if (await presence.IsThereAsync(copy, end))
                    return true;
            }
            catch (StoreException)
            {
                // If it is down, the other searches skip it.
                _ = await store.CheckAsync(end);
                isThere = null;
            }
        }

        return isThere;
    }

    /// <summary>Says why the stores lack data that the file's xattrs promise; null: they have it. A loss is noted
    /// for <c>status</c>.</summary>
    public async Task<string?> FindLossAsync(InodeDescription file, CancellationToken end)
    {
        bool isOffline = file.Inode.OfflineBlocks > 0;
        if (file.IsDamaged)
            return null;
        if ((isOffline ? OfflineCopy.Of(file) : DataComparer.CurrentCopyOf(file)) is not { } copy)
        {
            return isOffline && file.Tag?.Copy is not null
                ? "It is offline, and its copy is of an earlier version. Restore that, or use \"scoutfs stage\"."
                : null;
        }

        bool? isThere = await IsThereAsync(copy, end);
        if (isThere == false)
            Stores.Damage.Note(isOffline ? DamageLedger.LostFiles : DamageLedger.BadCopies);
        return isThere switch
        {
            true => null,
            null => Unavailable,
            false when isOffline => "No available store has its copy, so its offline data cannot be recalled.",
            false => "No available store has its copy. \"scoutfs-archiver archive\" copies it again.",
        };
    }
}

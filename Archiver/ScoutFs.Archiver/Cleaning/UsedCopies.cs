using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Deleting;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Replication;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Cleaning;

/// <summary>The objects of an expired volume that a living one uses. The first question reads all its inodes and its
/// whole catalogue, and keeps the sorted hashes of the keys in a temporary file. Not thread-safe.</summary>
internal sealed class UsedCopies(
    IArchiveVolume volume, ArchiveView store, ulong fsid, ulong origin, CatalogueSnapshot catalogue) : IDisposable
{
    private readonly ScratchFile _hashes = new();
    private Task? _reading;

    /// <summary>Whether an object of a store must stay. So must any whose name or index is not understood.</summary>
    /// <exception cref="StoreException">Some of the volume or of its catalogue cannot be read.</exception>
    public async Task<bool> MayNeedAsync(ArchiveView holder, string key, CancellationToken cancellationToken)
    {
        await (_reading ??= ReadAsync(cancellationToken));
        if (ObjectKind.Forward.Has(key) && ObjectKind.NamesOf(key) is [var id])
            key = $"{ContainerKey.Containers(origin)}{id}.0.tar";
        if (ContainerKey.TryParse(key) is not var (first, generation, _))
            return !StoreKeys.IsOfContents(key) || ArchiveKeys.InoOf(key) is null
                || Has(ArchiveKeys.RecordedKeyOf(key));
        if (!ContainerKey.IsMerged(first))
            return Has(first);
        var index = await ContainerTransfer.FindIndexAsync(
            holder, ContainerKey.WithGeneration(first, generation), cancellationToken);
        return index?.Any(member => Has(member.Origin!)) != false;
    }

    /// <inheritdoc/>
    public void Dispose() => _hashes.Dispose();

    private bool Has(string key)
    {
        ulong wanted = IndexEntries.KeyOfObject(key);
        Span<byte> bytes = stackalloc byte[sizeof(ulong)];
        for (long low = 0, high = _hashes.Length / sizeof(ulong); low < high;)
        {
            long middle = (low + high) / 2;
            _hashes.Read(middle * sizeof(ulong), bytes);
            ulong found = BitConverter.ToUInt64(bytes);
            if (found == wanted)
                return true;
            (low, high) = found < wanted ? (middle + 1, high) : (low, middle);
        }

        return false;
    }

    private async Task ReadAsync(CancellationToken cancellationToken)
    {
        using var sorted = new ScratchSort<ulong>(
            Comparer<ulong>.Default, (to, hash) => to.Write(hash), from => from.ReadUInt64());
        var leases = await DeferredObjects.ListLeasesAsync(volume, store, fsid, cancellationToken);
        string? previous = null;

        // The volume first: a copy that leaves it meanwhile is then found in the catalogue.
        ulong committed = await volume.CommitAsync(cancellationToken);
        await foreach (ulong[] inos in volume.ListAllInodesAsync(committed, cancellationToken))
        {
            foreach (var file in await volume.PeekAsync(inos, cancellationToken))
            {
                if (UntaggedCopies.IsUntagged(file))
                    Refuse(
                        $"{await volume.NameAsync(file.Inode.Ino, cancellationToken)} is offline, and names no copy.");
                Add(file.Tag?.Copy);
                Add(InodeRecords.TagOf(file)?.Copy);
            }
        }

        // A crash must not bring back a file that the scan has not seen.
        await volume.SyncAsync(cancellationToken);
        for (ulong low = 0, high; low <= KeyRanges.LastIno; low = high + 1)
        {
            high = await catalogue.FindEndAsync(low, 64 << 20, cancellationToken);
            await catalogue.RefreshAsync(KeyRanges.Between(low, high), cancellationToken);
            await foreach (var records in catalogue.ReadInodesAsync(gap => Refuse(gap.Message), cancellationToken))
                records.ToList().ForEach(record => Add(record.Copy));
        }

        // A restore may have borrowed a copy after the scan, from a record that has expired since.
        if ((await DeferredObjects.ListLeasesAsync(volume, store, fsid, cancellationToken)).Except(leases).Any())
            throw new StaleCleaningException();
        foreach (ulong hash in sorted.Read())
            _hashes.Writer.Write(hash);
        _hashes.Writer.Flush();

        void Add(CopyRecord? copy)
        {
            if (copy is not null && copy.Key != previous && StoreKeys.FsidOf(copy.Key) == origin)
                sorted.Add(IndexEntries.KeyOfObject(previous = copy.Key), sizeof(ulong));
        }

        void Refuse(string cause) =>
            throw new StoreException(
                $"The copies of the retired volume {origin:x16} stay. {cause} Run \"scoutfs-archiver verify\".");
    }
}

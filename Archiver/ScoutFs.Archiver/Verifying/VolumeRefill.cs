using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Verifying;

/// <summary>Records again what the volume knows to have been archived, but the catalogue lacks. For one run.</summary>
/// <remarks>A file that has changed since its last copy is recorded with that copy. It may never become quiet, and a
/// rebuild would otherwise omit it without notice.</remarks>
internal sealed class VolumeRefill(IArchiveVolume volume, ArchiveView store, ulong fsid, TimeProvider time)
{
    /// <summary>Records that are added to the catalogue together.</summary>
    public const int BatchRecords = 20_000;

    private readonly List<InodeRecord> _missing = [];

    /// <summary>Compares the inodes in the ranges of some gaps with the catalogue.</summary>
    public async Task RunAsync(IReadOnlyList<CatalogueGap> gaps, CancellationToken cancellationToken)
    {
        ulong committedSeq = await volume.CommitAsync(cancellationToken);
        await using var snapshot = await CatalogueSnapshot.TakeAsync(store, fsid, cancellationToken);
        await using var catalogue = snapshot.ReadInodesAsync(_ => { }, cancellationToken)
            .GetAsyncEnumerator(cancellationToken);
        bool hasMore = await catalogue.MoveNextAsync();
        await foreach (ulong[] batch in volume.ListAllInodesAsync(committedSeq, cancellationToken))
        {
            ulong[] inos = [.. batch.Where(ino => gaps.Any(gap => gap.Range.Contains(ino)))];
            if (inos.Length == 0)
                continue;

            // An inode that cannot be described is among the failures of the archiver.
            var files = await volume.DescribeEachAsync(inos, null, cancellationToken);
            foreach (var file in files.OrderBy(file => file.Inode.Ino))
            {
                while (hasMore && catalogue.Current[0].Ino < file.Inode.Ino)
                    hasMore = await catalogue.MoveNextAsync();
                var last = hasMore && catalogue.Current[0].Ino == file.Inode.Ino ? catalogue.Current[^1] : null;
                await CompareAsync(file, last, committedSeq, cancellationToken);
            }

            if (_missing.Count >= BatchRecords)
                await WriteAsync(cancellationToken);
        }

        await WriteAsync(cancellationToken);
    }

    private async Task CompareAsync(
        InodeDescription file, InodeRecord? last, ulong committedSeq, CancellationToken cancellationToken)
    {
        var (inode, tag) = (file.Inode, InodeRecords.TagOf(file));
        if (inode.IsFile && tag is null)
            return;
        InodeRecord record;
        try
        {
            record = await InodeRecords.MakeAsync(volume, file, tag?.Copy, time, cancellationToken);
        }
        catch (VolumeCallException exception) when (exception.Fault is VolumeFault.Gone or VolumeFault.Changed)
        {
            return;
        }

        // The change that the archiver has yet to record must come after this record.
        ulong seq = Math.Min(inode.MetaSeq, committedSeq);
        if (inode.IsFile && tag!.Record != InodeRecords.DigestOf(fsid, record))
        {
            if (last is not null && (last.Copy?.Version ?? 0) >= (tag.Copy?.Version ?? 0))
                return;
            var xattrs = record.Xattrs?.Where(xattr => xattr.Key != InodeDescription.DamagedXattr).ToDictionary();
            record = record with { Size = tag.Copy?.Size ?? record.Size, Xattrs = xattrs };
            seq = Math.Max(seq, 1) - 1;
        }

        if (last is not null && InodeRecords.DigestOf(fsid, last) == InodeRecords.DigestOf(fsid, record))
            return;
        _missing.Add(last is null || last.Seq < seq
            ? record with { Seq = seq }
            : record with { Seq = last.Seq, Time = Math.Max(record.Time, last.Time + 1) });
    }

    private async Task WriteAsync(CancellationToken cancellationToken)
    {
        await CatalogueWriter.AppendAsync(store, fsid, _missing, time.GetUtcNow(), cancellationToken);
        _missing.Clear();
    }
}

using System;
using System.Collections.Generic;
using System.Security.Cryptography;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Catalogue;

/// <summary>Makes the catalogue record and the tag that belong to the state of an inode.</summary>
internal static class InodeRecords
{
    /// <summary>The tag of a file. Of an offline one it names the copy that a recall would use.</summary>
    /// <remarks>A tag without a copy on such a file is from an archiver that saw it still empty, and may have
    /// overwritten the tag of a restore. So that copy counts as borrowed.</remarks>
    public static FileTag? TagOf(InodeDescription found) =>
        found.Inode.OfflineBlocks > 0 && OfflineCopy.Of(found) is { } copy
            ? (found.Tag ?? new FileTag()) with
            {
                Copy = copy,
                IsBorrowed = found.Tag is { IsBorrowed: true } or { Copy: null },
            }
            : found.Tag;

    /// <summary>The copies of an inode whose loss is no fault: see <see cref="InodeHistory.ListReplaced"/>. The volume
    /// is asked only if there are any.</summary>
    public static async ValueTask<IReadOnlyList<CopyRecord>> ListReplacedAsync(
        IArchiveVolume volume, IReadOnlyList<InodeRecord> records, CancellationToken cancellationToken)
    {
        if (InodeHistory.ListReplaced(records, inUse: null).Count == 0)
            return [];
        var files = await volume.PeekEachAsync([records[0].Ino], null, cancellationToken);
        return InodeHistory.ListReplaced(records, files is [var file] ? TagOf(file)?.Copy : null);
    }

    /// <summary>The tag change that makes the archiver process a file again.</summary>
    public static TagChange Requeue(InodeDescription file) =>
        new(file.Inode.Ino, (file.Tag ?? new FileTag()) with { Record = "" }, null, null);

    /// <summary>The record of an inode with a copy.</summary>
    public static async Task<InodeRecord> MakeAsync(
        IArchiveVolume volume,
        InodeDescription file,
        CopyRecord? copy,
        TimeProvider time,
        CancellationToken cancellationToken)
    {
        var inode = file.Inode;
        var (target, device) = await volume.ReadNodeAsync(inode, cancellationToken);
        return new InodeRecord
        {
            Ino = inode.Ino,
            Seq = inode.MetaSeq,
            Time = time.GetUtcNow().ToUnixTimeSeconds(),
            Mode = inode.Mode,
            Uid = inode.Uid,
            Gid = inode.Gid,
            Size = inode.Size,
            Mtime = inode.Mtime,
            Atime = inode.Atime,
            Crtime = inode.Crtime,
            Project = inode.Project,
            IsRetained = inode.IsRetained,
            Device = device,
            Target = target is null ? null : RecordText.Encode(target),
            Links = file.Links,
            Xattrs = file.Xattrs.Count == 0 ? null : file.Xattrs,
            Copy = copy,
            Placement = file.Tag?.Placement,
        };
    }

    /// <summary>Digest of everything that a rebuilt volume gets, and of the volume that the record is of.</summary>
    public static string DigestOf(ulong fsid, InodeRecord record) =>
        Convert.ToHexStringLower(SHA256.HashData(StateOf(fsid, record)).AsSpan(0, 16));

    /// <summary>Whether two records of a volume have the same digest.</summary>
    public static bool AreSame(InodeRecord? last, InodeRecord record) =>
        last is not null && StateOf(0, last).AsSpan().SequenceEqual(StateOf(0, record));

    // Ignore atime, so that a read does not cause a new record.
    private static byte[] StateOf(ulong fsid, InodeRecord record) => JsonSerializer.SerializeToUtf8Bytes(
        record with { Seq = fsid, Time = 0, Atime = null }, CatalogueJson.Default.InodeRecord);
}

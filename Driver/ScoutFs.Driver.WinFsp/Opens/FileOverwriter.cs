using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Driver.WinFsp.Coherence;
using ScoutFs.Driver.WinFsp.Contents;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Links;
using ScoutFs.Driver.WinFsp.Metadata;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Driver.WinFsp.Waiting;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Opens;

/// <summary>Overwrites and supersedes open files.</summary>
internal sealed class FileOverwriter(
    FileSystem fs,
    WindowsMetadataCache metadata,
    OpenFiles open,
    FileStats stats,
    StreamStore streamStore,
    StreamContents streams,
    BasicAttributes basic,
    ShareClaims sharing,
    MappedWrites mapped,
    ReparsePoints reparse,
    Allocations allocations)
{
    private readonly FileSystem _fs = fs;
    private readonly WindowsMetadataCache _metadata = metadata;
    private readonly OpenFiles _open = open;
    private readonly FileStats _stats = stats;
    private readonly StreamStore _streamStore = streamStore;
    private readonly StreamContents _streams = streams;
    private readonly BasicAttributes _basic = basic;
    private readonly ShareClaims _sharing = sharing;
    private readonly MappedWrites _mapped = mapped;
    private readonly ReparsePoints _reparse = reparse;
    private readonly Allocations _allocations = allocations;

    /// <summary>Truncates an open file to zero, and removes its streams and extended attributes.</summary>
    /// <param name="file">The file.</param>
    /// <param name="attributes">Attributes to set, in addition to FILE_ATTRIBUTE_ARCHIVE.</param>
    /// <param name="replacesAttributes">Whether to discard the existing attributes (supersede).</param>
    /// <param name="extendedAttributes">List of its new extended attributes; empty: none.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    /// <param name="allocatedBytes">New allocation size; 0 if not specified.</param>
    public async ValueTask<NtResult<FileStat>> OverwriteAsync(
        OpenFile file,
        WindowsAttributes attributes,
        bool replacesAttributes,
        ReadOnlyMemory<byte> extendedAttributes,
        CancellationToken cancellationToken,
        ulong allocatedBytes = 0)
    {
        // Regardless of the granted access, overwrite counts as a write and supersede as a delete.
        var bits = ShareClaims.BitsOf(replacesAttributes ? AccessRights.Delete : AccessRights.WriteData);
        var (status, claim) = await _sharing.ClaimOverwriteAsync(file, bits, cancellationToken);
        if (status != NtStatus.Success)
            return status;
        try
        {
            return await EmptyAsync(
                file, attributes, replacesAttributes, extendedAttributes, allocatedBytes, cancellationToken);
        }
        finally
        {
            _sharing.Release(claim);
        }
    }

    private async ValueTask<NtResult<FileStat>> EmptyAsync(
        OpenFile file,
        WindowsAttributes attributes,
        bool replacesAttributes,
        ReadOnlyMemory<byte> extendedAttributes,
        ulong allocatedBytes,
        CancellationToken cancellationToken)
    {
        if (file.AppearsAsDirectory)
            return NtStatus.FileIsADirectory;
        if (file.Stream is not null)
        {
            _open.SetAllocation(file, allocatedBytes);
            return await _streams.ResizeStreamAsync(file, 0, cancellationToken);
        }

        var list = new List<ExtendedAttribute>();
        var status = ExtendedAttributes.Read(extendedAttributes.Span, list);
        if (status == NtStatus.Success)
            status = LinuxAttributes.Take(list, out _);
        if (status != NtStatus.Success)
            return status;
        FsError error;
        var emptied = default(InodeItem);
        do
        {
            (error, var item, var metadata) = await _stats.GetMetadataAsync(file.Ino, cancellationToken);
            if (error == FsError.None && allocatedBytes != 0)
            {
                // Before the old data is destroyed.
                error = InodeAccess.IsRegular(item)
                    ? await _allocations.CheckAsync(file.Ino, 0, allocatedBytes, file.ProcessId, cancellationToken)
                    : await _allocations.CheckNewAsync(file.Ino, allocatedBytes, file.ProcessId, cancellationToken);
            }

            if (error == FsError.None && !InodeAccess.IsRegular(item))
            {
                // Overwriting a link or special file itself turns it into a regular file.
                status = await _reparse.BecomeAsync(
                    file, item, new StoredReparse(FileMode.Regular, [], null), cancellationToken);
                if (status != NtStatus.Success)
                    return status;
                (error, item, metadata) = await _stats.GetMetadataAsync(file.Ino, cancellationToken);
            }

            if (error != FsError.None)
                return StatusMap.Of(error);
            var wanted = (attributes & WindowsAttributes.Stored) | WindowsAttributes.Archive;
            if (!replacesAttributes)
                wanted |= _stats.StoredAttributes(item, metadata, isDirectory: false, file.IsDotName);
            (error, var xattrs) = await ReplaceExtrasAsync(file.Ino, metadata, list, cancellationToken);
            xattrs.AddRange(_basic.ToXattrs(file, item, metadata, wanted, 0) ?? []);
            var changes = new AttributeChanges { Xattrs = xattrs, Version = item.Version };
            if (error == FsError.None && _open.HasStreams(file.Ino))
                error = await TruncateWithOpenStreamsAsync(file.Ino, changes, cancellationToken);
            else if (error == FsError.None)
                (error, emptied) = await _fs.TruncateAsync(file.Ino, 0, changes, cancellationToken);
            if (error == FsError.None)
                _mapped.Resized(file, item, emptied);
            if (error == FsError.None && xattrs.Count == 0)
                _metadata.KeepAfterTruncation(file.Ino, item, emptied);
            if (error == FsError.None && item.Size != 0UL)
                await _fs.ReportAsync(NoticeKind.Truncated, file.Ino);
        }
        while (error == FsError.Stale);

        if (error != FsError.None)
            return StatusMap.Of(error);

        // The overwrite has happened. If another writer took the space since the check, the file just has none.
        if (allocatedBytes != 0)
            error = await _fs.FallocateAsync(file.Ino, 0, allocatedBytes, keepsSize: true, cancellationToken);
        _open.SetAllocation(file, error == FsError.None ? allocatedBytes : 0);
        if (allocatedBytes != 0 || emptied.Version == 0UL)
            (error, emptied) = await _fs.GetAttributesAsync(file.Ino, cancellationToken);
        return error != FsError.None
            ? StatusMap.Of(error)
            : await _stats.DescribeAsync(file, emptied, cancellationToken);
    }

    private ValueTask<FsError> TruncateWithOpenStreamsAsync(
        ulong ino, AttributeChanges changes, CancellationToken cancellationToken) => _streamStore.DetachStreamsAsync(
        ino, null, async () => (await _fs.TruncateAsync(ino, 0, changes, cancellationToken)).Error, cancellationToken);

    // Returns the xattr changes that remove all streams and extended attributes and set the given ones.
    private async ValueTask<(FsError Error, List<XattrChange> Xattrs)> ReplaceExtrasAsync(
        ulong ino, WindowsMetadata metadata, List<ExtendedAttribute> attributes, CancellationToken cancellationToken)
    {
        var xattrs = new List<XattrChange>();
        foreach (var attribute in attributes)
        {
            if (attribute.Value.Length > 0)
                xattrs.Add(new XattrChange(attribute.Name, attribute.Value));
        }

        if (attributes.Count > 0)
            xattrs.Add(new XattrChange(FileEas.NeededXattr, NeededEas.Update([], attributes)));
        if (!metadata.HasExtras)
            return (FsError.None, xattrs);
        var (error, names) = await _fs.ListXattrsAsync(ino, cancellationToken);
        foreach (var listed in names)
        {
            byte[] name = listed.Name;
            if (WindowsMetadataCache.IsExtra(name) && !xattrs.Exists(xattr => xattr.Name.AsSpan().SequenceEqual(name)))
                xattrs.Add(new XattrChange(name, null));
        }

        return (error, xattrs);
    }
}

using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using Grpc.Core;
using ScoutFs.AdminApi;
using ScoutFs.Cluster.Grpc.Archive;

namespace ScoutFs.Client;

/// <content>Batch calls, which are many times faster than one call per file.</content>
public sealed partial class ScoutFsVolume
{
    /// <summary>Returns the attributes, links and extended attributes of many files, in input order.</summary>
    /// <param name="inos">Up to a few hundred inode numbers. Deleted inodes are omitted.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public IAsyncEnumerable<FileDescription> DescribeFilesAsync(
        IEnumerable<ulong> inos, CancellationToken cancellationToken = default) =>
        Stub.ListAsync(
            Stub.DescribeFiles,
            new DescribeFilesRequest { Inos = { inos } },
            piece => piece.Files.Select(ToDescription),
            cancellationToken);

    /// <summary>Like <see cref="DescribeFilesAsync"/>, but much faster: it waits neither for writers nor for a
    /// commit.</summary>
    /// <remarks>Changes made through memory mappings may be missing. Use the returned versions only for comparison with
    /// versions from other calls; never name a copy after one.</remarks>
    /// <param name="inos">Up to a few hundred inode numbers. Deleted inodes are omitted.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public IAsyncEnumerable<FileDescription> DescribeFilesRelaxedAsync(
        IEnumerable<ulong> inos, CancellationToken cancellationToken = default) =>
        Stub.ListAsync(
            Stub.DescribeFiles,
            new DescribeFilesRequest { Inos = { inos }, IsGlance = true },
            piece => piece.Files.Select(ToDescription),
            cancellationToken);

    /// <summary>The earlier name of <see cref="DescribeFilesRelaxedAsync"/>.</summary>
    /// <param name="inos">Up to a few hundred inode numbers. Deleted inodes are omitted.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public IAsyncEnumerable<FileDescription> GlanceAtFilesAsync(
        IEnumerable<ulong> inos, CancellationToken cancellationToken = default) =>
        DescribeFilesRelaxedAsync(inos, cancellationToken);

    /// <summary>Reads many small files, in input order. The data of each is exactly that of its version.</summary>
    /// <remarks>A file is omitted if it is larger than 1 MiB or cannot be read in that version, and all are omitted if
    /// the node does not implement this call. Read those with <see cref="OpenContents"/>, which reports the
    /// cause.</remarks>
    /// <param name="versions">Up to a few hundred. They may come from <see cref="DescribeFilesRelaxedAsync"/>: the
    /// version of a returned file is safe to name a copy after.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async IAsyncEnumerable<(FileVersion Version, ReadOnlyMemory<byte> Data)> ReadFilesAsync(
        IEnumerable<FileVersion> versions, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(versions);
        var request = new ReadFilesRequest
        {
            Files = { versions.Select(file => new VersionedFile { Ino = file.Ino, DataVersion = file.DataVersion }) },
        };
        await using var files = Stub.ListAsync(Stub.ReadFiles, request, piece => piece.Files, cancellationToken)
            .GetAsyncEnumerator(cancellationToken);
        while (await MoveNextAsync())
            yield return (new FileVersion(files.Current.Ino, files.Current.DataVersion), files.Current.Contents.Memory);

        async ValueTask<bool> MoveNextAsync()
        {
            try
            {
                return await files.MoveNextAsync();
            }
            catch (ScoutFsException exception) when (exception.Error == ScoutFsError.NodeTooOld)
            {
                return false;
            }
        }
    }

    /// <summary>Applies a batch of changes in order. A failed change skips later changes to the same file, but not
    /// changes to other files.</summary>
    /// <param name="changes">Up to a few hundred, with at most 3 MB of values and data.</param>
    /// <param name="cancellationToken">Cancels the call; some changes may already have been applied.</param>
    /// <returns>The failures, keyed by index in the batch.</returns>
    public async Task<IReadOnlyDictionary<int, ScoutFsException>> ChangeFilesAsync(
        IEnumerable<FileEdit> changes, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(changes);
        var request = new ChangeFilesRequest { Changes = { changes.Select(change => change.Change) } };
        var failures = (await Stub.CallAsync(Stub.ChangeFilesAsync, request, cancellationToken)).Failures;
        return failures.ToDictionary(
            failure => (int)failure.Change,
            failure => Failure(new NodeAdminException((StatusCode)failure.Code, failure.Message)
            {
                Errno = (int)failure.Errno,
            }));
    }

    private static FileDescription ToDescription(Description file) => new(
        ToState(file.State),
        [.. file.Links.Select(link => new FileName(link.DirectoryIno, ArchiveStub.ToText(link.Name)))],
        file.Xattrs.ToDictionary(xattr => ArchiveStub.ToText(xattr.Name), xattr => xattr.Value.ToByteArray()));
}

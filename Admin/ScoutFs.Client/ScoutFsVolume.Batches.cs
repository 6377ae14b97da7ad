using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using Grpc.Core;
using ScoutFs.AdminApi;
using ScoutFs.AdminApi.Archive;

namespace ScoutFs.Client;

/// <content>Many files in one call, which is many times as fast as calls for each.</content>
public sealed partial class ScoutFsVolume
{
    /// <summary>State, names and extended attributes of many files, in the order of the list.</summary>
    /// <param name="inos">Inode numbers, some hundreds. Those that are gone are left out.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public IAsyncEnumerable<FileDescription> DescribeFilesAsync(
        IEnumerable<ulong> inos, CancellationToken cancellationToken = default) =>
        ListAsync(_node.Archive.DescribeFilesAsync(inos, cancellationToken), ToDescription, cancellationToken);

    /// <summary>As <see cref="DescribeFilesAsync"/>, and much faster: it waits neither for programs that write nor for
    /// a commit.</summary>
    /// <remarks>What programs have changed in mappings may be missing. A version is good only for comparing it with one
    /// that another call has told: no copy may be named by it.</remarks>
    /// <param name="inos">Inode numbers, some hundreds. Those that are gone are left out.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public IAsyncEnumerable<FileDescription> GlanceAtFilesAsync(
        IEnumerable<ulong> inos, CancellationToken cancellationToken = default) =>
        ListAsync(_node.Archive.GlanceAtFilesAsync(inos, cancellationToken), ToDescription, cancellationToken);

    /// <summary>All data of many small files, in the order of the list. Each is exactly that of its version.</summary>
    /// <remarks>A file is left out if it is longer than 1 MiB or cannot be read in that version, and all are if the
    /// node is older than this call. Read those with <see cref="OpenContents"/>, which says why it fails.</remarks>
    /// <param name="versions">Some hundreds. They may be from <see cref="GlanceAtFilesAsync"/>: the version of a file
    /// that is returned may name a copy.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async IAsyncEnumerable<(FileVersion Version, ReadOnlyMemory<byte> Data)> ReadFilesAsync(
        IEnumerable<FileVersion> versions, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(versions);
        var request = new ReadFilesRequest
        {
            Files = { versions.Select(file => new VersionedFile { Ino = file.Ino, DataVersion = file.DataVersion }) },
        };
        await using var files = _node.Archive.ReadFilesAsync(request, cancellationToken)
            .GetAsyncEnumerator(cancellationToken);
        while (await MoveNextAsync())
            yield return (new FileVersion(files.Current.Ino, files.Current.DataVersion), files.Current.Contents.Memory);

        async ValueTask<bool> MoveNextAsync()
        {
            try
            {
                return await files.MoveNextAsync();
            }
            catch (NodeAdminException exception)
            {
                return exception.Code == StatusCode.Unimplemented ? false : throw Failure(exception);
            }
        }
    }

    /// <summary>Makes many changes in their order. When one fails, the others are made all the same, but for later ones
    /// of the same file.</summary>
    /// <param name="changes">Some hundreds, and 3 MB of values and contents at most.</param>
    /// <param name="cancellationToken">Gives up; some may have been made.</param>
    /// <returns>What failed, by its place in the list.</returns>
    public async Task<IReadOnlyDictionary<int, ScoutFsException>> ChangeFilesAsync(
        IEnumerable<FileEdit> changes, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(changes);
        var request = new ChangeFilesRequest { Changes = { changes.Select(change => change.Change) } };
        var failures = await RunAsync(_node.Archive.ChangeFilesAsync(request, cancellationToken));
        return failures.ToDictionary(
            failure => (int)failure.Change,
            failure => Failure(new NodeAdminException((StatusCode)failure.Code, failure.Message)
            {
                Errno = (int)failure.Errno,
            }));
    }

    private static FileDescription ToDescription(Description file) => new(
        ToState(file.State),
        [.. file.Links.Select(link => new FileName(link.DirectoryIno, ArchiveClient.ToText(link.Name)))],
        file.Xattrs.ToDictionary(xattr => ArchiveClient.ToText(xattr.Name), xattr => xattr.Value.ToByteArray()));
}

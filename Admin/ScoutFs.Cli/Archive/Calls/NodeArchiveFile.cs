using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Grpc.Archive;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cli.Archive.Calls;

/// <summary>Implements the archive calls over the daemon's admin socket.</summary>
internal sealed class NodeArchiveFile : IArchiveFile
{
    private readonly NodeAdminClient _node;
    private readonly string _path;
    private readonly ulong _ino;

    // The path is relative to the volume root.
    private NodeArchiveFile(NodeAdminClient node, string path, ulong ino)
    {
        _node = node;
        _path = path;
        _ino = ino;
    }

    private ArchiveClient Archive => _node.Archive;

    /// <summary>Opens a file if it is on a mount that this user can administer.</summary>
    /// <returns>Null if it is not.</returns>
    /// <exception cref="ArchiveCallException">There is no such file.</exception>
    public static async Task<NodeArchiveFile?> TryOpenAsync(string path, CancellationToken cancellationToken)
    {
        if (await NodeAdminClient.FindOfFileAsync(path, cancellationToken) is not var (node, inside))
            return null;
        try
        {
            ulong ino = await CallAsync(() => node.Archive.FindFileAsync(inside, cancellationToken));
            return new NodeArchiveFile(node, inside, ino);
        }
        catch
        {
            node.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public Task<bool> AllowsLinuxNodesAsync(CancellationToken cancellationToken) =>
        AllowsLinuxNodesAsync(Archive, cancellationToken);

    /// <summary>Whether a node's volume allows kernel-module nodes; false if that cannot be read.</summary>
    public static async Task<bool> AllowsLinuxNodesAsync(ArchiveClient archive, CancellationToken cancellationToken)
    {
        try
        {
            var value = await archive.GetXattrAsync(FormatConstants.RootIno, LinuxNodes.XattrName, cancellationToken);
            return LinuxNodes.AllowsAny(value.Span);
        }
        catch (NodeAdminException)
        {
            return false;
        }
    }

    /// <inheritdoc/>
    public Task<VolumeState> GetVolumeAsync(CancellationToken cancellationToken) =>
        CallAsync(() => Archive.GetVolumeAsync(cancellationToken));

    /// <inheritdoc/>
    public Task<IReadOnlyList<Allocator>> ListAllocatorsAsync(CancellationToken cancellationToken) =>
        CallAsync(() => Archive.ListAllocatorsAsync(cancellationToken));

    /// <inheritdoc/>
    public Task ResizeAsync(ulong totalMetaBlocks, ulong totalDataBlocks, CancellationToken cancellationToken) =>
        CallAsync(() => Archive.ResizeAsync(totalMetaBlocks, totalDataBlocks, cancellationToken));

    /// <inheritdoc/>
    public Task<FileState> GetStateAsync(CancellationToken cancellationToken) =>
        CallAsync(() => Archive.GetFileAsync(_ino, cancellationToken));

    /// <inheritdoc/>
    public Task<FileState> GetStateOfAsync(string name, CancellationToken cancellationToken) => CallAsync(async () =>
    {
        ulong ino = await Archive.FindFileAsync($"{_path}/{name}".TrimStart('/'), cancellationToken);
        return await Archive.GetFileAsync(ino, cancellationToken);
    });

    /// <inheritdoc/>
    public Task<FileState> GetAttributesAsync(ArchiveFields fields, CancellationToken cancellationToken) =>
        GetStateAsync(cancellationToken);

    /// <inheritdoc/>
    public Task SetAttributesAsync(SetFileRequest changes, CancellationToken cancellationToken)
    {
        changes.Ino = _ino;
        return CallAsync(() => Archive.SetFileAsync(changes, cancellationToken));
    }

    /// <inheritdoc/>
    public Task RestoreAsync(
        ulong dataVersion, ulong size, bool isOffline, Time ctime, Time crtime, CancellationToken cancellationToken)
    {
        var changes = new SetFileRequest { Size = size, IsOffline = isOffline, Ctime = ctime, Crtime = crtime };
        if (dataVersion != 0)
            changes.DataVersion = dataVersion;
        return SetAttributesAsync(changes, cancellationToken);
    }

    /// <inheritdoc/>
    public Task ReleaseAsync(ulong dataVersion, ulong offset, ulong length, CancellationToken cancellationToken) =>
        CallAsync(() => Archive.ReleaseAsync(_ino, dataVersion, offset, length, cancellationToken));

    /// <inheritdoc/>
    public async Task<int> StageAsync(
        ulong dataVersion, ulong offset, ReadOnlyMemory<byte> contents, CancellationToken cancellationToken)
    {
        _ = MemoryMarshal.TryGetArray(contents, out var bytes);
        using var stream = new MemoryStream(bytes.Array!, bytes.Offset, bytes.Count);
        return (int)await CallAsync(() => Archive.StageAsync(_ino, dataVersion, offset, stream, cancellationToken));
    }

    /// <inheritdoc/>
    public Task PunchOfflineAsync(
        ulong dataVersion, ulong offset, ulong length, CancellationToken cancellationToken) =>
        CallAsync(() => Archive.PunchOfflineAsync(_ino, dataVersion, offset, length, cancellationToken));

    /// <inheritdoc/>
    public Task MoveBlocksAsync(
        IArchiveFile from, ulong fromOffset, ulong length, ulong toOffset, CancellationToken cancellationToken)
    {
        if (from is not NodeArchiveFile source || source._node.SocketPath != _node.SocketPath)
            throw new ArchiveCallException(CliErrno.OtherDevice, "The files are on different volumes. Copy instead.");
        var request = new MoveBlocksRequest
        {
            FromIno = source._ino,
            FromOffset = fromOffset,
            Length = length,
            ToIno = _ino,
            ToOffset = toOffset,
        };
        return CallAsync(() => Archive.MoveBlocksAsync(request, cancellationToken));
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<Extent> ListExtentsAsync(CancellationToken cancellationToken) =>
        ListAsync(Archive.ListExtentsAsync(_ino, 0, 0, cancellationToken));

    /// <inheritdoc/>
    public async IAsyncEnumerable<InodePlace> WalkInodesAsync(
        InodeIndex index,
        InodePlace first,
        InodePlace last,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var request = new WalkRequest { Index = index, First = first, Last = last };
        await foreach (var piece in ListAsync(Archive.WalkInodesAsync(request, cancellationToken)))
        {
            foreach (var inode in piece.Inodes)
                yield return inode;
        }
    }

    /// <inheritdoc/>
    public Task<IReadOnlyList<ulong>> ListInodesAsync(ulong firstIno, CancellationToken cancellationToken) =>
        CallAsync(() => Archive.ListInodesAsync(firstIno, cancellationToken));

    /// <inheritdoc/>
    public IAsyncEnumerable<Link> ListLinksAsync(ulong ino, CancellationToken cancellationToken) =>
        ListAsync(Archive.ListLinksAsync(ino, withPaths: false, cancellationToken));

    /// <inheritdoc/>
    public IAsyncEnumerable<string> ListPathsAsync(ulong ino, CancellationToken cancellationToken) =>
        ListAsync(Archive.ListLinksAsync(ino, withPaths: true, cancellationToken))
            .Select(link => ArchiveClient.ToText(link.Path));

    /// <inheritdoc/>
    public IAsyncEnumerable<ulong> SearchXattrsAsync(string name, CancellationToken cancellationToken) =>
        ListAsync(Archive.SearchXattrsAsync(name, cancellationToken));

    /// <inheritdoc/>
    public IAsyncEnumerable<string> ListHiddenXattrsAsync(CancellationToken cancellationToken) =>
        ListAsync(Archive.ListHiddenXattrsAsync(_ino, cancellationToken));

    /// <inheritdoc/>
    public IAsyncEnumerable<Total> ListTotalsAsync(CancellationToken cancellationToken) =>
        ListAsync(Archive.ListTotalsAsync(cancellationToken));

    /// <inheritdoc/>
    public IAsyncEnumerable<XattrIndexPlace> ListXattrIndexAsync(
        XattrIndexPlace first, XattrIndexPlace last, CancellationToken cancellationToken) =>
        ListAsync(Archive.ListXattrIndexAsync(
            new XattrIndexRequest { First = first, Last = last }, cancellationToken));

    /// <inheritdoc/>
    public IAsyncEnumerable<QuotaRule> ListQuotaRulesAsync(CancellationToken cancellationToken) =>
        ListAsync(Archive.ListQuotaRulesAsync(cancellationToken));

    /// <inheritdoc/>
    public Task ChangeQuotaRuleAsync(QuotaRule rule, bool isAdded, CancellationToken cancellationToken) =>
        CallAsync(() => isAdded
            ? Archive.AddQuotaRuleAsync(rule, cancellationToken)
            : Archive.DeleteQuotaRuleAsync(rule, cancellationToken));

    /// <inheritdoc/>
    public async IAsyncEnumerable<WaitingBlock> ListWaitingAsync(
        ulong afterIno, ulong afterBlock, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var last = default(WaitingBlock);
        await foreach (var wait in ListAsync(Archive.ListWaitingAsync(follows: false, cancellationToken)))
        {
            ulong block = wait.Offset / FormatConstants.SmallBlockBytes;
            if ((wait.Ino, block).CompareTo((afterIno, afterBlock)) <= 0)
                continue;

            // Merge all waiters for the same block into one entry.
            if ((last.Ino, last.Block) != (wait.Ino, block))
            {
                if (last.Operations != 0)
                    yield return last;
                last = new WaitingBlock(wait.Ino, block, 0);
            }

            last = last with { Operations = last.Operations | (int)wait.Operation };
        }

        if (last.Operations != 0)
            yield return last;
    }

    /// <inheritdoc/>
    public Task<int> FailWaitingAsync(
        ulong ino,
        ulong dataVersion,
        ulong offset,
        ulong length,
        WaitingOperation operation,
        int errno,
        CancellationToken cancellationToken)
    {
        var request = new FailWaitingRequest
        {
            Ino = ino,
            Offset = offset,
            Length = length,
            Operations = { operation },
            Errno = (uint)errno,
        };
        return CallAsync(() => Archive.FailWaitingAsync(request, cancellationToken));
    }

    /// <inheritdoc/>
    public void Dispose() => _node.Dispose();

    private static async Task<T> CallAsync<T>(Func<Task<T>> call)
    {
        try
        {
            return await call();
        }
        catch (NodeAdminException exception)
        {
            throw Failure(exception);
        }
    }

    private static Task<bool> CallAsync(Func<Task> call) => CallAsync(async () =>
    {
        await call();
        return true;
    });

    private static async IAsyncEnumerable<T> ListAsync<T>(IAsyncEnumerable<T> list)
    {
        await using var entries = list.GetAsyncEnumerator();
        while (await CallAsync(() => entries.MoveNextAsync().AsTask()))
            yield return entries.Current;
    }

    private static ArchiveCallException Failure(NodeAdminException exception) =>
        new(exception.Errno == 0 ? CliErrno.Io : exception.Errno, exception.Message);
}

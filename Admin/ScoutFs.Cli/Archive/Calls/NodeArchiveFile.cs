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
using ScoutFs.Platform.Text;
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
        Archive = node.Archive.WithErrors(Failure);
    }

    private ArchiveStub Archive { get; }

    /// <summary>Opens a file if it is on a mount that this user can administer.</summary>
    /// <returns>Null if it is not.</returns>
    /// <exception cref="ArchiveCallException">There is no such file.</exception>
    public static async Task<NodeArchiveFile?> TryOpenAsync(string path, CancellationToken cancellationToken)
    {
        if (await NodeAdminClient.FindOfFileAsync(path, cancellationToken) is not var (node, inside))
            return null;
        try
        {
            ulong ino = await node.Archive.WithErrors(Failure).FindFileAsync(inside, cancellationToken);
            return new NodeArchiveFile(node, inside, ino);
        }
        catch
        {
            node.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public Task<bool> MayHaveLinuxNodesAsync(CancellationToken cancellationToken) =>
        MayHaveLinuxNodesAsync(_node.Archive, cancellationToken);

    /// <summary>Whether a kernel-module node may have a node's volume mounted.</summary>
    public static async Task<bool> MayHaveLinuxNodesAsync(ArchiveStub archive, CancellationToken cancellationToken)
    {
        var state = await archive.CallAsync(archive.GetVolumeAsync, new VolumeRequest(), cancellationToken);
        return await LinuxNodesText.MayBeMountedAsync(state.Fsid, ReadAsync);

        async Task<byte[]?> ReadAsync(string name)
        {
            try
            {
                var request = new XattrRequest { Ino = FormatConstants.RootIno, Name = archive.ToName(name) };
                return (await archive.CallAsync(archive.GetXattrAsync, request, cancellationToken)).Value.ToByteArray();
            }
            catch (NodeAdminException)
            {
                return [];
            }
        }
    }

    /// <inheritdoc/>
    public Task<VolumeState> GetVolumeAsync(CancellationToken cancellationToken) =>
        Archive.CallAsync(Archive.GetVolumeAsync, new VolumeRequest(), cancellationToken);

    /// <inheritdoc/>
    public async Task<IReadOnlyList<Allocator>> ListAllocatorsAsync(CancellationToken cancellationToken) =>
        (await Archive.CallAsync(Archive.ListAllocatorsAsync, new AllocatorsRequest(), cancellationToken)).Allocators;

    /// <inheritdoc/>
    public Task ResizeAsync(ulong totalMetaBlocks, ulong totalDataBlocks, CancellationToken cancellationToken) =>
        Archive.CallAsync(
            Archive.ResizeAsync,
            new ResizeRequest { TotalMetaBlocks = totalMetaBlocks, TotalDataBlocks = totalDataBlocks },
            cancellationToken);

    /// <inheritdoc/>
    public Task<FileState> GetStateAsync(CancellationToken cancellationToken) =>
        Archive.CallAsync(Archive.GetFileAsync, new FileRequest { Ino = _ino }, cancellationToken);

    /// <inheritdoc/>
    public async Task<FileState> GetStateOfAsync(string name, CancellationToken cancellationToken)
    {
        ulong ino = await Archive.FindFileAsync($"{_path}/{name}".TrimStart('/'), cancellationToken);
        return await Archive.CallAsync(Archive.GetFileAsync, new FileRequest { Ino = ino }, cancellationToken);
    }

    /// <inheritdoc/>
    public Task<FileState> GetAttributesAsync(ArchiveFields fields, CancellationToken cancellationToken) =>
        GetStateAsync(cancellationToken);

    /// <inheritdoc/>
    public Task SetAttributesAsync(SetFileRequest changes, CancellationToken cancellationToken)
    {
        changes.Ino = _ino;
        return Archive.CallAsync(Archive.SetFileAsync, changes, cancellationToken);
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
        Archive.CallAsync(
            Archive.ReleaseAsync,
            new ReleaseRequest { Ino = _ino, DataVersion = dataVersion, Offset = offset, Length = length },
            cancellationToken);

    /// <inheritdoc/>
    public async Task<int> StageAsync(
        ulong dataVersion, ulong offset, ReadOnlyMemory<byte> contents, CancellationToken cancellationToken)
    {
        _ = MemoryMarshal.TryGetArray(contents, out var bytes);
        using var stream = new MemoryStream(bytes.Array!, bytes.Offset, bytes.Count);
        return (int)await Archive.StageAsync(_ino, dataVersion, offset, stream, cancellationToken);
    }

    /// <inheritdoc/>
    public Task PunchOfflineAsync(
        ulong dataVersion, ulong offset, ulong length, CancellationToken cancellationToken) =>
        Archive.CallAsync(
            Archive.PunchOfflineAsync,
            new PunchOfflineRequest { Ino = _ino, DataVersion = dataVersion, Offset = offset, Length = length },
            cancellationToken);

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
        return Archive.CallAsync(Archive.MoveBlocksAsync, request, cancellationToken);
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<Extent> ListExtentsAsync(CancellationToken cancellationToken) =>
        Archive.ListAsync(
            Archive.ListExtents, new ExtentsRequest { Ino = _ino }, piece => piece.Extents, cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<InodePlace> WalkInodesAsync(
        InodeIndex index, InodePlace first, InodePlace last, CancellationToken cancellationToken)
    {
        var request = new WalkRequest { Index = index, First = first, Last = last };
        return Archive.ListAsync(Archive.WalkInodes, request, piece => piece.Inodes, cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<ulong>> ListInodesAsync(ulong firstIno, CancellationToken cancellationToken) =>
        (await Archive.CallAsync(
            Archive.ListInodesAsync, new InodesRequest { FirstIno = firstIno }, cancellationToken)).Inos;

    /// <inheritdoc/>
    public IAsyncEnumerable<Link> ListLinksAsync(ulong ino, CancellationToken cancellationToken) =>
        Archive.ListAsync(Archive.ListLinks, new LinksRequest { Ino = ino }, piece => piece.Links, cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<string> ListPathsAsync(ulong ino, CancellationToken cancellationToken) =>
        Archive.ListAsync(
            Archive.ListLinks,
            new LinksRequest { Ino = ino, WithPaths = true },
            piece => piece.Links.Select(link => ArchiveStub.ToText(link.Path)),
            cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<ulong> SearchXattrsAsync(string name, CancellationToken cancellationToken) =>
        Archive.ListAsync(
            Archive.SearchXattrs,
            new SearchRequest { Name = Archive.ToName(name) },
            piece => piece.Inos,
            cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<string> ListHiddenXattrsAsync(CancellationToken cancellationToken) =>
        Archive.ListAsync(
            Archive.ListHiddenXattrs,
            new FileRequest { Ino = _ino },
            piece => piece.Names.Select(ArchiveStub.ToText),
            cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<Total> ListTotalsAsync(CancellationToken cancellationToken) =>
        Archive.ListAsync(Archive.ListTotals, new TotalsRequest(), piece => piece.Totals, cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<XattrIndexPlace> ListXattrIndexAsync(
        XattrIndexPlace first, XattrIndexPlace last, CancellationToken cancellationToken) =>
        Archive.ListAsync(
            Archive.ListXattrIndex,
            new XattrIndexRequest { First = first, Last = last },
            piece => piece.Places,
            cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<QuotaRule> ListQuotaRulesAsync(CancellationToken cancellationToken) =>
        Archive.ListAsync(Archive.ListQuotaRules, new QuotaRulesRequest(), piece => piece.Rules, cancellationToken);

    /// <inheritdoc/>
    public Task ChangeQuotaRuleAsync(QuotaRule rule, bool isAdded, CancellationToken cancellationToken) =>
        Archive.CallAsync<QuotaRule, QuotaRuleReply>(
            isAdded ? Archive.AddQuotaRuleAsync : Archive.DeleteQuotaRuleAsync, rule, cancellationToken);

    /// <inheritdoc/>
    public async IAsyncEnumerable<WaitingBlock> ListWaitingAsync(
        ulong afterIno, ulong afterBlock, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var last = default(WaitingBlock);
        await foreach (var wait in Archive.ListAsync(
            Archive.ListWaiting, new WaitingRequest(), piece => piece.Waiting, cancellationToken))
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
    public async Task<int> FailWaitingAsync(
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
        return (int)(await Archive.CallAsync(Archive.FailWaitingAsync, request, cancellationToken)).Count;
    }

    /// <inheritdoc/>
    public void Dispose() => _node.Dispose();

    private static ArchiveCallException Failure(NodeAdminException exception) =>
        new(exception.Errno == 0 ? CliErrno.Io : exception.Errno, exception.Message);
}

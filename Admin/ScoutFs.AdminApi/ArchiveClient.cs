using System;
using System.Buffers;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using Google.Protobuf;
using Grpc.Core;
using ScoutFs.Cluster.Grpc.Archive;
using ScoutFs.Platform.Text;

namespace ScoutFs.AdminApi;

/// <summary>Client of the archive API, for archive agents and administrators. archive.proto defines the contract of
/// each call. Thread-safe.</summary>
/// <remarks>
/// <para>Get an instance from <see cref="NodeAdminClient.Archive"/>. A failed call throws
/// <see cref="NodeAdminException"/> with an error message and <see cref="NodeAdminException.Errno"/>; a canceled call
/// throws <see cref="OperationCanceledException"/>.</para>
/// <para>Names and paths are strings. Bytes that are not valid UTF-8 are escaped by <see cref="NameText"/>.</para>
/// </remarks>
public sealed class ArchiveClient
{
    private const int PieceBytes = 1 << 20;

    private readonly AdminChannel _channel;
    private readonly VolumeArchive.VolumeArchiveClient _calls;

    /// <summary>Called by <see cref="NodeAdminClient"/>.</summary>
    internal ArchiveClient(AdminChannel channel)
    {
        _channel = channel;
        _calls = new VolumeArchive.VolumeArchiveClient(channel.Calls);
    }

    /// <summary>Returns the volume's size, its free space and the seq up to which changes are durable.</summary>
    public Task<VolumeState> GetVolumeAsync(CancellationToken cancellationToken) =>
        CallAsync(options => _calls.GetVolumeAsync(new VolumeRequest(), options), cancellationToken);

    /// <summary>Identifies the mounted disks and lists the node's health problems.</summary>
    public Task<NodeReport> GetNodeReportAsync(CancellationToken cancellationToken) =>
        CallAsync(options => _calls.GetNodeReportAsync(new NodeReportRequest(), options), cancellationToken);

    /// <summary>Commits all changes made through this mount.</summary>
    public Task SyncAsync(CancellationToken cancellationToken) =>
        CallAsync(options => _calls.SyncAsync(new SyncRequest(), options), cancellationToken);

    /// <summary>Lists the allocators that hold free blocks.</summary>
    public async Task<IReadOnlyList<Allocator>> ListAllocatorsAsync(CancellationToken cancellationToken) =>
        (await CallAsync(options => _calls.ListAllocatorsAsync(new AllocatorsRequest(), options), cancellationToken))
        .Allocators;

    /// <summary>Grows the volume after its devices have been enlarged.</summary>
    /// <param name="totalMetaBlocks">New size in 64 KiB blocks; 0: unchanged.</param>
    /// <param name="totalDataBlocks">New size in 4 KiB blocks; 0: unchanged.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task ResizeAsync(ulong totalMetaBlocks, ulong totalDataBlocks, CancellationToken cancellationToken)
    {
        var request = new ResizeRequest { TotalMetaBlocks = totalMetaBlocks, TotalDataBlocks = totalDataBlocks };
        return CallAsync(options => _calls.ResizeAsync(request, options), cancellationToken);
    }

    /// <summary>Resolves a path to an inode number.</summary>
    /// <param name="path">Relative to the volume root and separated by "/", as returned by
    /// <see cref="NodeAdminClient.FindOfFileAsync"/>.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="NodeAdminException">NotFound.</exception>
    public async Task<ulong> FindFileAsync(string path, CancellationToken cancellationToken)
    {
        var request = new FindFileRequest { Path = ToBytes(path) };
        return (await CallAsync(options => _calls.FindFileAsync(request, options), cancellationToken)).Ino;
    }

    /// <summary>Returns the versions, block counts and timestamps of a file.</summary>
    public Task<FileState> GetFileAsync(ulong ino, CancellationToken cancellationToken) =>
        CallAsync(options => _calls.GetFileAsync(new FileRequest { Ino = ino }, options), cancellationToken);

    /// <summary>Sets attributes.</summary>
    public Task SetFileAsync(SetFileRequest request, CancellationToken cancellationToken) =>
        CallAsync(options => _calls.SetFileAsync(request, options), cancellationToken);

    /// <summary>Lists the extents of a file.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">Byte offset.</param>
    /// <param name="length">Length in bytes; 0: to EOF.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public IAsyncEnumerable<Extent> ListExtentsAsync(
        ulong ino, ulong offset, ulong length, CancellationToken cancellationToken)
    {
        var request = new ExtentsRequest { Ino = ino, Offset = offset, Length = length };
        return ListAsync(options => _calls.ListExtents(request, options), piece => piece.Extents, cancellationToken);
    }

    /// <summary>Streams file data in offset order.</summary>
    /// <param name="request">The file and range to read.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public IAsyncEnumerable<ContentsPiece> ReadContentsAsync(
        ReadRequest request, CancellationToken cancellationToken) =>
        _channel.ListAsync(options => _calls.ReadContents(request, options), cancellationToken);

    /// <summary>As <see cref="ReadContentsAsync"/>, through a <see cref="SharedBuffer"/> where that is faster. Each
    /// chunk is valid until the next one is requested.</summary>
    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadBytesAsync(
        ReadRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // Small enough to stay in the CPU's cache until the caller has copied it.
        const int ChunkBytes = 1 << 18;
        var shared = request.Length is >= PieceBytes and <= SharedBuffer.MaxBytes
            ? _channel.SharedBuffers.Rent()
            : null;
        byte[] chunk = ArrayPool<byte>.Shared.Rent(shared is null ? 0 : ChunkBytes);
        try
        {
            long at = 0;
            await foreach (var piece in ReadContentsAsync(
                new ReadRequest(request) { SharedBuffer = shared?.Id }, cancellationToken))
            {
                yield return piece.Contents.Memory;
                at += piece.Contents.Length;
                for (long end = at + piece.SharedBytes; at < end;)
                {
                    var bytes = chunk.AsMemory(0, (int)Math.Min(ChunkBytes, end - at));
                    shared!.Read(bytes.Span, at);
                    at += bytes.Length;
                    yield return bytes;
                }
            }

            if (shared is not null)
                _channel.SharedBuffers.Return(shared);
            shared = null;
        }
        finally
        {
            shared?.Dispose();
            ArrayPool<byte>.Shared.Return(chunk);
        }
    }

    /// <summary>Releases archived file data: frees its blocks and marks them offline.</summary>
    public Task ReleaseAsync(
        ulong ino, ulong dataVersion, ulong offset, ulong length, CancellationToken cancellationToken)
    {
        var request = new ReleaseRequest { Ino = ino, DataVersion = dataVersion, Offset = offset, Length = length };
        return CallAsync(options => _calls.ReleaseAsync(request, options), cancellationToken);
    }

    /// <summary>Stages archived data into offline blocks.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="dataVersion">The data_version that the data belongs to.</param>
    /// <param name="offset">Byte offset; must be block-aligned.</param>
    /// <param name="contents">Read to its end, which must be a block boundary or EOF.</param>
    /// <param name="cancellationToken">Cancels the call; data that is already staged remains.</param>
    /// <param name="staged">Receives the number of bytes sent so far.</param>
    /// <returns>The number of bytes staged.</returns>
    public async Task<ulong> StageAsync(
        ulong ino,
        ulong dataVersion,
        ulong offset,
        Stream contents,
        CancellationToken cancellationToken,
        IProgress<ulong>? staged = null)
    {
        ulong done = 0;
        while (staged is null && contents is MemoryStream memory && memory.TryGetBuffer(out var all)
            && memory.Length - memory.Position >= PieceBytes)
        {
            var bytes = all.AsMemory((int)memory.Position);
            bytes = bytes[..Math.Min(bytes.Length, SharedBuffer.MaxBytes)];
            var piece = new StagePiece { Ino = ino, DataVersion = dataVersion, Offset = offset + done };
            ulong count = await StageSharedAsync(piece, bytes, cancellationToken);
            if (count == 0)
                break;
            (done, memory.Position) = (done + count, memory.Position + (long)count);
            if (count < (ulong)bytes.Length || memory.Position == memory.Length)
                return done;
        }

        using var call = _calls.Stage(new CallOptions(cancellationToken: cancellationToken));
        byte[] buffer = new byte[StageBufferBytes(contents)];
        ulong sent = 0;
        int length;
        bool isTaken;
        do
        {
            length = await contents.ReadAtLeastAsync(
                buffer, buffer.Length, throwOnEndOfStream: false, cancellationToken);

            // The buffer can be reused once the chunk has been written.
            var piece = new StagePiece { Contents = UnsafeByteOperations.UnsafeWrap(buffer.AsMemory(0, length)) };
            if (sent == 0)
                (piece.Ino, piece.DataVersion, piece.Offset) = (ino, dataVersion, offset + done);
            isTaken = await IsTakenAsync(call.RequestStream.WriteAsync(piece, cancellationToken));
            sent += (ulong)length;
            if (isTaken)
                staged?.Report(sent);
        }
        while (isTaken && length == buffer.Length);

        if (isTaken)
            _ = await IsTakenAsync(call.RequestStream.CompleteAsync());
        try
        {
            return done + (await call).Bytes;
        }
        catch (RpcException exception)
        {
            throw _channel.Failure(exception, cancellationToken);
        }
    }

    /// <summary>Moves blocks from one file to another.</summary>
    public Task MoveBlocksAsync(MoveBlocksRequest request, CancellationToken cancellationToken) =>
        CallAsync(options => _calls.MoveBlocksAsync(request, options), cancellationToken);

    /// <summary>Turns offline blocks into holes.</summary>
    public Task PunchOfflineAsync(
        ulong ino, ulong dataVersion, ulong offset, ulong length, CancellationToken cancellationToken)
    {
        var request = new PunchOfflineRequest
        {
            Ino = ino,
            DataVersion = dataVersion,
            Offset = offset,
            Length = length,
        };
        return CallAsync(options => _calls.PunchOfflineAsync(request, options), cancellationToken);
    }

    /// <summary>Lists inodes in the order of their last change. To resume, even after a restart, pass the "next"
    /// position of the last chunk that was processed.</summary>
    public IAsyncEnumerable<InodesPiece> WalkInodesAsync(WalkRequest request, CancellationToken cancellationToken) =>
        _channel.ListAsync(options => _calls.WalkInodes(request, options), cancellationToken);

    /// <summary>Lists the allocated inodes from a given number to the end of its group of 1024.</summary>
    public async Task<IReadOnlyList<ulong>> ListInodesAsync(ulong firstIno, CancellationToken cancellationToken)
    {
        var request = new InodesRequest { FirstIno = firstIno };
        return (await CallAsync(options => _calls.ListInodesAsync(request, options), cancellationToken)).Inos;
    }

    /// <summary>Lists the hard links of an inode.</summary>
    public IAsyncEnumerable<Link> ListLinksAsync(ulong ino, bool withPaths, CancellationToken cancellationToken)
    {
        var request = new LinksRequest { Ino = ino, WithPaths = withPaths };
        return ListAsync(options => _calls.ListLinks(request, options), piece => piece.Links, cancellationToken);
    }

    /// <summary>Lists the entries of a directory.</summary>
    public IAsyncEnumerable<DirectoryItem> ListDirectoryAsync(ulong ino, CancellationToken cancellationToken) =>
        ListAsync(
            options => _calls.ListDirectory(new FileRequest { Ino = ino }, options),
            piece => piece.Entries,
            cancellationToken);

    /// <summary>Returns the state, links and xattrs of a batch of inodes; omits deleted inodes.</summary>
    public IAsyncEnumerable<Description> DescribeFilesAsync(
        IEnumerable<ulong> inos, CancellationToken cancellationToken) =>
        DescribeAsync(new DescribeFilesRequest { Inos = { inos } }, cancellationToken);

    /// <summary>Relaxed form of <c>DescribeFilesAsync</c> that does not wait for writers. The versions that it returns
    /// are valid only for comparison.</summary>
    public IAsyncEnumerable<Description> GlanceAtFilesAsync(
        IEnumerable<ulong> inos, CancellationToken cancellationToken) =>
        DescribeAsync(new DescribeFilesRequest { Inos = { inos }, IsGlance = true }, cancellationToken);

    /// <summary>Reads a batch of small files; omits files that cannot be read at the requested version.</summary>
    public IAsyncEnumerable<VersionedFile> ReadFilesAsync(
        ReadFilesRequest request, CancellationToken cancellationToken) =>
        ListAsync(options => _calls.ReadFiles(request, options), piece => piece.Files, cancellationToken);

    /// <summary>Applies a batch of changes.</summary>
    /// <returns>The changes that failed.</returns>
    public async Task<IReadOnlyList<ChangeFailure>> ChangeFilesAsync(
        ChangeFilesRequest request, CancellationToken cancellationToken) =>
        (await CallAsync(options => _calls.ChangeFilesAsync(request, options), cancellationToken)).Failures;

    /// <summary>Encodes a name for a request.</summary>
    public static ByteString ToName(string name) => ToBytes(name);

    /// <summary>Returns the value of an xattr.</summary>
    public async Task<ByteString> GetXattrAsync(ulong ino, string name, CancellationToken cancellationToken)
    {
        var request = new XattrRequest { Ino = ino, Name = ToBytes(name) };
        return (await CallAsync(options => _calls.GetXattrAsync(request, options), cancellationToken)).Value;
    }

    /// <summary>Sets an xattr.</summary>
    public Task SetXattrAsync(ulong ino, string name, ByteString value, CancellationToken cancellationToken)
    {
        var request = new SetXattrRequest { Ino = ino, Name = ToBytes(name), Value = value };
        return CallAsync(options => _calls.SetXattrAsync(request, options), cancellationToken);
    }

    /// <summary>Removes an xattr.</summary>
    public Task RemoveXattrAsync(ulong ino, string name, CancellationToken cancellationToken)
    {
        var request = new XattrRequest { Ino = ino, Name = ToBytes(name) };
        return CallAsync(options => _calls.RemoveXattrAsync(request, options), cancellationToken);
    }

    /// <summary>Lists the names of all xattrs.</summary>
    public IAsyncEnumerable<string> ListXattrsAsync(ulong ino, CancellationToken cancellationToken)
    {
        var request = new FileRequest { Ino = ino };
        return ListAsync(
            options => _calls.ListXattrs(request, options), piece => piece.Names.Select(ToText), cancellationToken);
    }

    /// <summary>Lists, in ascending order, the inodes that may have the given "srch" xattr.</summary>
    public IAsyncEnumerable<ulong> SearchXattrsAsync(string name, CancellationToken cancellationToken)
    {
        var request = new SearchRequest { Name = ToBytes(name) };
        return ListAsync(options => _calls.SearchXattrs(request, options), piece => piece.Inos, cancellationToken);
    }

    /// <summary>Lists the names of hidden xattrs.</summary>
    public IAsyncEnumerable<string> ListHiddenXattrsAsync(ulong ino, CancellationToken cancellationToken)
    {
        var request = new FileRequest { Ino = ino };
        return ListAsync(
            options => _calls.ListHiddenXattrs(request, options),
            piece => piece.Names.Select(ToText),
            cancellationToken);
    }

    /// <summary>Lists the totals of "totl" xattrs in ascending order.</summary>
    public IAsyncEnumerable<Total> ListTotalsAsync(CancellationToken cancellationToken) => ListAsync(
        options => _calls.ListTotals(new TotalsRequest(), options), piece => piece.Totals, cancellationToken);

    /// <summary>Adjusts a total without changing an xattr; intended for repairs.</summary>
    public Task AdjustTotalAsync(Total difference, CancellationToken cancellationToken) =>
        CallAsync(options => _calls.AdjustTotalAsync(difference, options), cancellationToken);

    /// <summary>Lists inodes in the order of their "indx" xattrs.</summary>
    public IAsyncEnumerable<XattrIndexPlace> ListXattrIndexAsync(
        XattrIndexRequest request, CancellationToken cancellationToken) => ListAsync(
        options => _calls.ListXattrIndex(request, options), piece => piece.Places, cancellationToken);

    /// <summary>Lists all quota rules.</summary>
    public IAsyncEnumerable<QuotaRule> ListQuotaRulesAsync(CancellationToken cancellationToken) => ListAsync(
        options => _calls.ListQuotaRules(new QuotaRulesRequest(), options), piece => piece.Rules, cancellationToken);

    /// <summary>Adds a quota rule.</summary>
    public Task AddQuotaRuleAsync(QuotaRule rule, CancellationToken cancellationToken) =>
        CallAsync(options => _calls.AddQuotaRuleAsync(rule, options), cancellationToken);

    /// <summary>Deletes a quota rule.</summary>
    public Task DeleteQuotaRuleAsync(QuotaRule rule, CancellationToken cancellationToken) =>
        CallAsync(options => _calls.DeleteQuotaRuleAsync(rule, options), cancellationToken);

    /// <summary>Lists the operations that are blocked on offline data.</summary>
    /// <param name="follows">Also streams operations that block later, until canceled.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public IAsyncEnumerable<Waiting> ListWaitingAsync(bool follows, CancellationToken cancellationToken)
    {
        var request = new WaitingRequest { Follows = follows };
        return ListAsync(options => _calls.ListWaiting(request, options), piece => piece.Waiting, cancellationToken);
    }

    /// <summary>Fails operations that are blocked on offline data.</summary>
    /// <returns>The number of operations that were failed.</returns>
    public async Task<int> FailWaitingAsync(FailWaitingRequest request, CancellationToken cancellationToken) =>
        (int)(await CallAsync(options => _calls.FailWaitingAsync(request, options), cancellationToken)).Count;

    /// <summary>Records why the recall of a file is delayed.</summary>
    public Task ExplainWaitingAsync(ulong ino, string reason, CancellationToken cancellationToken) => CallAsync(
        options => _calls.ExplainWaitingAsync(new ExplainWaitingRequest { Ino = ino, Reason = reason }, options),
        cancellationToken);

    /// <summary>Creates an inode, or finds the one that an earlier call created.</summary>
    public async Task<CreateInodeReply> CreateInodeAsync(
        ulong directoryIno, string name, uint mode, string target, ulong device, CancellationToken cancellationToken)
    {
        var request = new CreateInodeRequest
        {
            DirectoryIno = directoryIno,
            Name = ToBytes(name),
            Mode = mode,
            Target = ToBytes(target),
            Device = device,
        };
        return await CallAsync(options => _calls.CreateInodeAsync(request, options), cancellationToken);
    }

    /// <summary>Adds a hard link, unless the inode already has it.</summary>
    public async Task LinkInodeAsync(ulong ino, ulong directoryIno, string name, CancellationToken cancellationToken)
    {
        var request = new LinkInodeRequest { Ino = ino, DirectoryIno = directoryIno, Name = ToBytes(name) };
        _ = await CallAsync(options => _calls.LinkInodeAsync(request, options), cancellationToken);
    }

    /// <summary>Sets owner, group, permissions, atime and mtime.</summary>
    public Task SetPosixAttributesAsync(PosixAttributesRequest request, CancellationToken cancellationToken) =>
        CallAsync(options => _calls.SetPosixAttributesAsync(request, options), cancellationToken);

    /// <summary>The target of a symbolic link, or the number of a device.</summary>
    public Task<SpecialFile> ReadSpecialFileAsync(ulong ino, CancellationToken cancellationToken) =>
        CallAsync(options => _calls.ReadSpecialFileAsync(new FileRequest { Ino = ino }, options), cancellationToken);

    /// <summary>Requests the recall of a whole file before an application reads it.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="waits">True: return when the file is online. False: return immediately.</param>
    /// <param name="cancellationToken">Cancels the wait, but not the recall.</param>
    public Task RecallAsync(ulong ino, bool waits, CancellationToken cancellationToken) => CallAsync(
        options => _calls.RecallAsync(new RecallRequest { Ino = ino, Waits = waits }, options), cancellationToken);

    /// <summary>Creates a hard link.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="path">The new path, relative to the volume root.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task CreateLinkAsync(ulong ino, string path, CancellationToken cancellationToken) => CallAsync(
        options => _calls.CreateLinkAsync(new CreateLinkRequest { Ino = ino, Path = ToBytes(path) }, options),
        cancellationToken);

    /// <summary>Decodes a name or path from a response.</summary>
    public static string ToText(ByteString name) => NameText.Decode(name.Span);

    // Whole blocks that extend past the end of the stream, so that a short file is sent as one chunk.
    private static int StageBufferBytes(Stream contents)
    {
        const long block = 4096;
        return contents.CanSeek
            ? (int)Math.Min(PieceBytes, (((contents.Length - contents.Position) / block) + 1) * block)
            : PieceBytes;
    }

    // Returns 0 if the data must be streamed instead.
    private async Task<ulong> StageSharedAsync(
        StagePiece piece, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        var shared = _channel.SharedBuffers.Rent();
        try
        {
            if (shared is null || !shared.TryWrite(bytes.Span, 0))
                return 0;
            (piece.SharedBuffer, piece.SharedBytes) = (shared.Id, (uint)bytes.Length);
            using var call = _calls.Stage(new CallOptions(cancellationToken: cancellationToken));
            if (await IsTakenAsync(call.RequestStream.WriteAsync(piece, cancellationToken)))
                _ = await IsTakenAsync(call.RequestStream.CompleteAsync());
            ulong count = (await call).Bytes;
            _channel.SharedBuffers.Return(shared);
            shared = null;
            return count;
        }
        catch (RpcException exception)
        {
            throw _channel.Failure(exception, cancellationToken);
        }
        finally
        {
            shared?.Dispose();
        }
    }

    // Returns false if the node responded before the stream was complete; the response has the reason.
    private static async Task<bool> IsTakenAsync(Task sending)
    {
        try
        {
            await sending;
            return true;
        }
        catch (Exception exception) when (exception is InvalidOperationException or RpcException or IOException)
        {
            return false;
        }
    }

    private static ByteString ToBytes(string name) => NameText.TryEncode(name, out byte[] bytes)
        ? ByteString.CopyFrom(bytes)
        : throw new NodeAdminException(
            StatusCode.InvalidArgument, $"'{NameText.Readable(name)}' is not a valid name.");

    // No timeout: these calls may wait for a commit or for writeback of cached data.
    private Task<T> CallAsync<T>(Func<CallOptions, AsyncUnaryCall<T>> start, CancellationToken cancellationToken) =>
        _channel.CallAsync(start, timeout: null, cancellationToken);

    private async IAsyncEnumerable<TEntry> ListAsync<TPiece, TEntry>(
        Func<CallOptions, AsyncServerStreamingCall<TPiece>> start,
        Func<TPiece, IEnumerable<TEntry>> entriesOf,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var piece in _channel.ListAsync(start, cancellationToken))
        {
            foreach (var entry in entriesOf(piece))
                yield return entry;
        }
    }

    private IAsyncEnumerable<Description> DescribeAsync(
        DescribeFilesRequest request, CancellationToken cancellationToken) =>
        ListAsync(options => _calls.DescribeFiles(request, options), piece => piece.Files, cancellationToken);
}

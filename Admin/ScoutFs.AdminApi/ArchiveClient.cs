using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using Google.Protobuf;
using Grpc.Core;
using ScoutFs.AdminApi.Archive;
using ScoutFs.Platform.Text;

namespace ScoutFs.AdminApi;

/// <summary>What archive agents and their administrators do with the volume of a node: archive.proto, which has the
/// contract of each call. Any thread.</summary>
/// <remarks>
/// <para>Get one from <see cref="NodeAdminClient.Archive"/>. Failures are <see cref="NodeAdminException"/> with a
/// sentence for the user and <see cref="NodeAdminException.Errno"/>; a cancelled call throws
/// <see cref="OperationCanceledException"/>.</para>
/// <para>Names and paths are text, in which bytes that are no UTF-8 stand as <see cref="NameText"/> has them.</para>
/// </remarks>
public sealed class ArchiveClient
{
    private const int PieceBytes = 1 << 20;

    private readonly AdminChannel _channel;
    private readonly VolumeArchive.VolumeArchiveClient _calls;

    /// <summary>Made by <see cref="NodeAdminClient"/>.</summary>
    internal ArchiveClient(AdminChannel channel)
    {
        _channel = channel;
        _calls = new VolumeArchive.VolumeArchiveClient(channel.Calls);
    }

    /// <summary>Totals of the volume, free space, and up to where changes are durable.</summary>
    public Task<VolumeState> GetVolumeAsync(CancellationToken cancellationToken) =>
        CallAsync(options => _calls.GetVolumeAsync(new VolumeRequest(), options), cancellationToken);

    /// <summary>Makes durable what was changed through this mount.</summary>
    public Task SyncAsync(CancellationToken cancellationToken) =>
        CallAsync(options => _calls.SyncAsync(new SyncRequest(), options), cancellationToken);

    /// <summary>Whoever holds free blocks.</summary>
    public async Task<IReadOnlyList<Allocator>> ListAllocatorsAsync(CancellationToken cancellationToken) =>
        (await CallAsync(options => _calls.ListAllocatorsAsync(new AllocatorsRequest(), options), cancellationToken))
        .Allocators;

    /// <summary>Makes the volume as large as its devices have become.</summary>
    /// <param name="totalMetaBlocks">Of 64 KiB; 0: stays.</param>
    /// <param name="totalDataBlocks">Of 4 KiB; 0: stays.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public Task ResizeAsync(ulong totalMetaBlocks, ulong totalDataBlocks, CancellationToken cancellationToken)
    {
        var request = new ResizeRequest { TotalMetaBlocks = totalMetaBlocks, TotalDataBlocks = totalDataBlocks };
        return CallAsync(options => _calls.ResizeAsync(request, options), cancellationToken);
    }

    /// <summary>The inode number of a path.</summary>
    /// <param name="path">From the root of the volume, "/" between names, as
    /// <see cref="NodeAdminClient.FindOfFileAsync"/> gives it.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <exception cref="NodeAdminException">NotFound.</exception>
    public async Task<ulong> FindFileAsync(string path, CancellationToken cancellationToken)
    {
        var request = new FindFileRequest { Path = ToBytes(path) };
        return (await CallAsync(options => _calls.FindFileAsync(request, options), cancellationToken)).Ino;
    }

    /// <summary>Versions, blocks and times of a file.</summary>
    public Task<FileState> GetFileAsync(ulong ino, CancellationToken cancellationToken) =>
        CallAsync(options => _calls.GetFileAsync(new FileRequest { Ino = ino }, options), cancellationToken);

    /// <summary>Sets attributes.</summary>
    public Task SetFileAsync(SetFileRequest request, CancellationToken cancellationToken) =>
        CallAsync(options => _calls.SetFileAsync(request, options), cancellationToken);

    /// <summary>Where the contents of a file lie.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="length">Bytes; 0: to the end.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    public IAsyncEnumerable<Extent> ListExtentsAsync(
        ulong ino, ulong offset, ulong length, CancellationToken cancellationToken)
    {
        var request = new ExtentsRequest { Ino = ino, Offset = offset, Length = length };
        return ListAsync(options => _calls.ListExtents(request, options), piece => piece.Extents, cancellationToken);
    }

    /// <summary>Contents of a file in their order.</summary>
    /// <param name="request">Which.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    public IAsyncEnumerable<ContentsPiece> ReadContentsAsync(
        ReadRequest request, CancellationToken cancellationToken) =>
        _channel.ListAsync(options => _calls.ReadContents(request, options), cancellationToken);

    /// <summary>Frees blocks whose contents the archive has.</summary>
    public Task ReleaseAsync(
        ulong ino, ulong dataVersion, ulong offset, ulong length, CancellationToken cancellationToken)
    {
        var request = new ReleaseRequest { Ino = ino, DataVersion = dataVersion, Offset = offset, Length = length };
        return CallAsync(options => _calls.ReleaseAsync(request, options), cancellationToken);
    }

    /// <summary>Brings contents back from the archive.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="dataVersion">Version that they are of.</param>
    /// <param name="offset">First byte, the start of a block.</param>
    /// <param name="contents">Read to its end, which is that of a block or of the file.</param>
    /// <param name="cancellationToken">Ends the call; what was brought stays.</param>
    /// <param name="staged">Told how many bytes were sent so far.</param>
    /// <returns>Bytes.</returns>
    public async Task<ulong> StageAsync(
        ulong ino,
        ulong dataVersion,
        ulong offset,
        Stream contents,
        CancellationToken cancellationToken,
        IProgress<ulong>? staged = null)
    {
        using var call = _calls.Stage(new CallOptions(cancellationToken: cancellationToken));
        byte[] buffer = new byte[StageBufferBytes(contents)];
        ulong sent = 0;
        int length;
        bool isTaken;
        do
        {
            length = await contents.ReadAtLeastAsync(
                buffer, buffer.Length, throwOnEndOfStream: false, cancellationToken);

            // The buffer is free again when the piece is written.
            var piece = new StagePiece { Contents = UnsafeByteOperations.UnsafeWrap(buffer.AsMemory(0, length)) };
            if (sent == 0)
                (piece.Ino, piece.DataVersion, piece.Offset) = (ino, dataVersion, offset);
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
            return (await call).Bytes;
        }
        catch (RpcException exception)
        {
            throw _channel.Failure(exception, cancellationToken);
        }
    }

    /// <summary>Moves blocks from one file to another.</summary>
    public Task MoveBlocksAsync(MoveBlocksRequest request, CancellationToken cancellationToken) =>
        CallAsync(options => _calls.MoveBlocksAsync(request, options), cancellationToken);

    /// <summary>Makes archived blocks holes.</summary>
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

    /// <summary>Inodes in the order of their last change; the "next" of the last piece that was dealt with is where to
    /// go on, also after a restart.</summary>
    public IAsyncEnumerable<InodesPiece> WalkInodesAsync(WalkRequest request, CancellationToken cancellationToken) =>
        _channel.ListAsync(options => _calls.WalkInodes(request, options), cancellationToken);

    /// <summary>Inodes that exist, from a number on, in its group of 1024.</summary>
    public async Task<IReadOnlyList<ulong>> ListInodesAsync(ulong firstIno, CancellationToken cancellationToken)
    {
        var request = new InodesRequest { FirstIno = firstIno };
        return (await CallAsync(options => _calls.ListInodesAsync(request, options), cancellationToken)).Inos;
    }

    /// <summary>Names of an inode.</summary>
    public IAsyncEnumerable<Link> ListLinksAsync(ulong ino, bool withPaths, CancellationToken cancellationToken)
    {
        var request = new LinksRequest { Ino = ino, WithPaths = withPaths };
        return ListAsync(options => _calls.ListLinks(request, options), piece => piece.Links, cancellationToken);
    }

    /// <summary>Entries of a directory.</summary>
    public IAsyncEnumerable<DirectoryItem> ListDirectoryAsync(ulong ino, CancellationToken cancellationToken) =>
        ListAsync(
            options => _calls.ListDirectory(new FileRequest { Ino = ino }, options),
            piece => piece.Entries,
            cancellationToken);

    /// <summary>State, names and xattrs of many inodes, but for those that are gone.</summary>
    public IAsyncEnumerable<Description> DescribeFilesAsync(
        IEnumerable<ulong> inos, CancellationToken cancellationToken) =>
        DescribeAsync(new DescribeFilesRequest { Inos = { inos } }, cancellationToken);

    /// <summary>The same without waiting for writers; versions are good for comparing only.</summary>
    public IAsyncEnumerable<Description> GlanceAtFilesAsync(
        IEnumerable<ulong> inos, CancellationToken cancellationToken) =>
        DescribeAsync(new DescribeFilesRequest { Inos = { inos }, IsGlance = true }, cancellationToken);

    /// <summary>Data of many small files, but for those that cannot be read in their version.</summary>
    public IAsyncEnumerable<VersionedFile> ReadFilesAsync(
        ReadFilesRequest request, CancellationToken cancellationToken) =>
        ListAsync(options => _calls.ReadFiles(request, options), piece => piece.Files, cancellationToken);

    /// <summary>Makes many changes.</summary>
    /// <returns>Those that failed.</returns>
    public async Task<IReadOnlyList<ChangeFailure>> ChangeFilesAsync(
        ChangeFilesRequest request, CancellationToken cancellationToken) =>
        (await CallAsync(options => _calls.ChangeFilesAsync(request, options), cancellationToken)).Failures;

    /// <summary>Bytes of a name.</summary>
    public static ByteString ToName(string name) => ToBytes(name);

    /// <summary>Value of an xattr.</summary>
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

    /// <summary>Names of all xattrs.</summary>
    public IAsyncEnumerable<string> ListXattrsAsync(ulong ino, CancellationToken cancellationToken)
    {
        var request = new FileRequest { Ino = ino };
        return ListAsync(
            options => _calls.ListXattrs(request, options), piece => piece.Names.Select(ToText), cancellationToken);
    }

    /// <summary>Inodes that may have an xattr of a name tagged "srch", ascending.</summary>
    public IAsyncEnumerable<ulong> SearchXattrsAsync(string name, CancellationToken cancellationToken)
    {
        var request = new SearchRequest { Name = ToBytes(name) };
        return ListAsync(options => _calls.SearchXattrs(request, options), piece => piece.Inos, cancellationToken);
    }

    /// <summary>Names of hidden xattrs.</summary>
    public IAsyncEnumerable<string> ListHiddenXattrsAsync(ulong ino, CancellationToken cancellationToken)
    {
        var request = new FileRequest { Ino = ino };
        return ListAsync(
            options => _calls.ListHiddenXattrs(request, options),
            piece => piece.Names.Select(ToText),
            cancellationToken);
    }

    /// <summary>Sums over xattrs tagged "totl", ascending.</summary>
    public IAsyncEnumerable<Total> ListTotalsAsync(CancellationToken cancellationToken) => ListAsync(
        options => _calls.ListTotals(new TotalsRequest(), options), piece => piece.Totals, cancellationToken);

    /// <summary>Adds to a total without an xattr: for repairs.</summary>
    public Task AdjustTotalAsync(Total difference, CancellationToken cancellationToken) =>
        CallAsync(options => _calls.AdjustTotalAsync(difference, options), cancellationToken);

    /// <summary>Inodes in the order of their xattrs tagged "indx".</summary>
    public IAsyncEnumerable<XattrIndexPlace> ListXattrIndexAsync(
        XattrIndexRequest request, CancellationToken cancellationToken) => ListAsync(
        options => _calls.ListXattrIndex(request, options), piece => piece.Places, cancellationToken);

    /// <summary>All quota rules.</summary>
    public IAsyncEnumerable<QuotaRule> ListQuotaRulesAsync(CancellationToken cancellationToken) => ListAsync(
        options => _calls.ListQuotaRules(new QuotaRulesRequest(), options), piece => piece.Rules, cancellationToken);

    /// <summary>Adds a quota rule.</summary>
    public Task AddQuotaRuleAsync(QuotaRule rule, CancellationToken cancellationToken) =>
        CallAsync(options => _calls.AddQuotaRuleAsync(rule, options), cancellationToken);

    /// <summary>Deletes a quota rule.</summary>
    public Task DeleteQuotaRuleAsync(QuotaRule rule, CancellationToken cancellationToken) =>
        CallAsync(options => _calls.DeleteQuotaRuleAsync(rule, options), cancellationToken);

    /// <summary>Operations that wait for contents from the archive.</summary>
    /// <param name="follows">Goes on with those that begin to wait later, until it is cancelled.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    public IAsyncEnumerable<Waiting> ListWaitingAsync(bool follows, CancellationToken cancellationToken)
    {
        var request = new WaitingRequest { Follows = follows };
        return ListAsync(options => _calls.ListWaiting(request, options), piece => piece.Waiting, cancellationToken);
    }

    /// <summary>Ends such waits with an error.</summary>
    /// <returns>How many there were.</returns>
    public async Task<int> FailWaitingAsync(FailWaitingRequest request, CancellationToken cancellationToken) =>
        (int)(await CallAsync(options => _calls.FailWaitingAsync(request, options), cancellationToken)).Count;

    /// <summary>Says why the waits for a file take long.</summary>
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

    /// <summary>Asks the archive for all of a file's contents before a program needs them.</summary>
    /// <param name="ino">The file.</param>
    /// <param name="waits">Return when they are there; else at once.</param>
    /// <param name="cancellationToken">Stops waiting; the request stays.</param>
    public Task RecallAsync(ulong ino, bool waits, CancellationToken cancellationToken) => CallAsync(
        options => _calls.RecallAsync(new RecallRequest { Ino = ino, Waits = waits }, options), cancellationToken);

    /// <summary>Gives a file one more name.</summary>
    /// <param name="ino">The file.</param>
    /// <param name="path">The new path, from the root of the volume.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public Task CreateLinkAsync(ulong ino, string path, CancellationToken cancellationToken) => CallAsync(
        options => _calls.CreateLinkAsync(new CreateLinkRequest { Ino = ino, Path = ToBytes(path) }, options),
        cancellationToken);

    /// <summary>Text of a name or path in an answer.</summary>
    public static string ToText(ByteString name) => NameText.Decode(name.Span);

    // Whole blocks, and room behind the end, so that a short file is one piece.
    private static int StageBufferBytes(Stream contents)
    {
        const long block = 4096;
        return contents.CanSeek
            ? (int)Math.Min(PieceBytes, (((contents.Length - contents.Position) / block) + 1) * block)
            : PieceBytes;
    }

    // False: the node has answered before the end, and the answer says why.
    private static async Task<bool> IsTakenAsync(Task sending)
    {
        try
        {
            await sending;
            return true;
        }
        catch (Exception exception) when (exception is InvalidOperationException or RpcException)
        {
            return false;
        }
    }

    private static ByteString ToBytes(string name) => NameText.TryEncode(name, out byte[] bytes)
        ? ByteString.CopyFrom(bytes)
        : throw new NodeAdminException(StatusCode.InvalidArgument, $"'{NameText.Readable(name)}' is no name.");

    // They may wait for a commit, or for programs to hand over what they write.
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

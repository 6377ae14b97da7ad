using System;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.Coherence;
using ScoutFs.Driver.Fuse.Dentries;
using ScoutFs.Driver.Fuse.Locks;
using ScoutFs.Driver.Fuse.PageCache;
using ScoutFs.Driver.Fuse.Primitives;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.KernelCaches;

/// <summary>The kernel's caches of a standalone mount. They stay valid, because all changes go through this mount.
/// </summary>
/// <param name="fs">The filesystem.</param>
/// <param name="notifier">Sends notifications to the kernel.</param>
internal sealed class StandaloneKernelCaches(FileSystem fs, FuseNotifier notifier) : IKernelCaches
{
    private const ulong ValidSec = 3600;
    private const uint CacheDirectory = 1 << 3;

    private readonly MappedHoles _holes = new(fs);

    /// <inheritdoc/>
    public bool MayWaitToIntroduce => true;

    /// <inheritdoc/>
    public bool HasCreateRaces => false;

    /// <inheritdoc/>
    public bool AreWritesDirect => false;

    /// <inheritdoc/>
    public uint DirectoryOpenFlags => FuseOpenOut.KeepCache | CacheDirectory;

    /// <inheritdoc/>
    public DirectoryListings Listings { get; } = new(notifier.DropListingAsync, FuseNative.HasExited);

    /// <inheritdoc/>
    public ShareModeClaims? ShareModes => null;

    /// <inheritdoc/>
    public FuseFlags Negotiate(FuseKernel kernel, FuseFlags wanted) => wanted;

    /// <inheritdoc/>
    public void OnReceived(FuseRequest request)
    {
    }

    /// <inheritdoc/>
    public void OnForget(ulong ino) => Listings.OnForget(ino, fs);

    /// <inheritdoc/>
    public ValueTask<FsError> AdmitGetAttrAsync(FuseRequest request) => new(FsError.None);

    /// <inheritdoc/>
    public ValueTask CorrectSizeAsync(FuseRequest request) => default;

    /// <inheritdoc/>
    public ValueTask SettleSizeAsync(FuseRequest request, ulong ino) => default;

    /// <inheritdoc/>
    public Task RaiseSizeAsync(ulong ino, ulong sizeBytes) => notifier.RaiseSizeAsync(ino, sizeBytes);

    /// <inheritdoc/>
    public void MarkSizeStale(ulong ino)
    {
    }

    /// <inheritdoc/>
    public Task? TryWriteBackAsync(ulong ino, CancellationToken interrupted) => null;

    /// <inheritdoc/>
    public ulong OnAttributesReply(FuseRequest request, ulong ino, in InodeItem item) =>
        IKernelCaches.MayHideMappedData(item) ? 0 : ValidSec;

    /// <inheritdoc/>
    public ulong GrantDentry(FuseRequest request, ReadOnlySpan<byte> name, ulong ino, in InodeItem item) => ValidSec;

    /// <inheritdoc/>
    public void OnDentryDiscarded(FuseRequest request)
    {
    }

    /// <inheritdoc/>
    public void OnUnlinked(FuseRequest request)
    {
    }

    /// <inheritdoc/>
    public void OnRenamed(FuseRequest request, ulong to, bool isExchange)
    {
    }

    /// <inheritdoc/>
    public ValueTask ReportMoveAsync(ulong directory, ReadOnlyMemory<byte> name) => default;

    /// <inheritdoc/>
    public void OnDirectoryChanged(ulong directory) => _ = Listings.OnExposed(directory);

    /// <inheritdoc/>
    public bool IsLinkable(ulong ino) => true;

    /// <inheritdoc/>
    public void OnLinked(ulong ino)
    {
    }

    /// <inheritdoc/>
    public ValueTask OpenAsync(FuseRequest request)
    {
        request.Reply(new FuseOpenOut { OpenFlags = FuseOpenOut.KeepCache | CacheDirectory });
        return default;
    }

    /// <inheritdoc/>
    public SharedAccess AccessOf(FuseRequest request) => SharedAccess.None;

    /// <inheritdoc/>
    public uint OnCreated(ulong ino, SharedAccess access, bool isUnnamed) => 0;

    /// <inheritdoc/>
    public ValueTask<FsError> OpenExistingAsync(ulong ino, SharedAccess access, CancellationToken interrupted) =>
        new(FsError.None);

    /// <inheritdoc/>
    public FuseOpenOut NewOpenFile(SharedAccess access) => default;

    /// <inheritdoc/>
    public void OnOpenUndelivered(ulong ino, in FuseOpenOut opened)
    {
    }

    /// <inheritdoc/>
    public void OnRelease(FuseRequest request)
    {
    }

    /// <inheritdoc/>
    public ValueTask HandleFileLockAsync(FuseRequest request)
    {
        request.Fail(ErrnoMap.NotImplemented);
        return default;
    }

    /// <inheritdoc/>
    public bool IsDirect(in FuseReadIn read) => FuseReadIn.IsDirect(read.FileFlags);

    /// <inheritdoc/>
    public ValueTask<FsError> BeginDirectReadAsync(FuseRequest request, in FuseReadIn read) => new(FsError.None);

    /// <inheritdoc/>
    public ValueTask<FsError> EndDirectReadAsync(FuseRequest request, Memory<byte> target, int readBytes) =>
        new(FsError.None);

    /// <inheritdoc/>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<(FsError Error, int Read)> ReadPagesAsync(
        FuseRequest request, Memory<byte> target, bool waitsForStaging, bool isAccess)
    {
        var (ino, offset) = (request.Header.Node, request.Arguments<FuseReadIn>().Offset);
        if (await _holes.IsRefusedAsync(request))
            return (FsError.NoSpace, 0);
        return await fs.ReadAsync(
            ino, offset, target, waitsForStaging, request.Interrupted, isAccess, isPaging: true, request.Pinned);
    }

    /// <inheritdoc/>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<(FsError Error, int Written)> WriteAsync(FuseRequest request, ulong sizeBytes) =>
        await PutAsync(request) is { Error: not FsError.NoSpace } done ? done : await PutWhenFreeAsync(request);

    /// <inheritdoc/>
    public void OnWriteIncomplete(FuseRequest request, bool hasFailed)
    {
    }

    /// <inheritdoc/>
    public ValueTask<(FsError Error, ulong? Version)> AdmitTruncationAsync(FuseRequest request) => default;

    /// <inheritdoc/>
    public OpenFileState? BeginWriteback(ulong ino) => null;

    /// <inheritdoc/>
    public ValueTask<int> CountWritebackAsync(ulong ino, ulong offset, int bytes) => new(bytes);

    /// <inheritdoc/>
    public void OnPagesDiscarded(ulong ino)
    {
    }

    /// <inheritdoc/>
    public Task? TryDropPagesAsync(ulong ino, ulong offset, ulong length) => null;

    /// <inheritdoc/>
    public ValueTask<bool> ReleaseDataAsync(ulong ino, Func<ValueTask<bool>> step) => step();

    /// <inheritdoc/>
    public ValueTask ReportExtensionAsync(ulong ino, ulong sizeBytes) => default;

    /// <inheritdoc/>
    public InodeSizeSync.Resize BeginTruncation(ulong ino) => default;

    /// <inheritdoc/>
    public ValueTask ReportTruncationAsync(ulong ino, ulong sizeBytes) => default;

    /// <inheritdoc/>
    public ValueTask<(FsError Error, InodeItem Item)> SyncOtherNodesAsync(ulong ino, CancellationToken interrupted) =>
        default;

    private ValueTask<(FsError Error, int Written)> PutAsync(FuseRequest request)
    {
        var wanted = request.Arguments<FuseWriteIn>();
        var bytes = request.Payload[..(int)wanted.Length];
        bool clearsSetId = (wanted.WriteFlags & FuseWriteIn.KillSetId) != 0;
        return fs.WriteAsync(
            request.Header.Node, wanted.Offset, bytes, isAppend: false, clearsSetId, request.Interrupted);
    }

    private async ValueTask<(FsError Error, int Written)> PutWhenFreeAsync(FuseRequest request)
    {
        (FsError Error, int Written) last = default;
        var error = await fs.RetryWhenFreeAsync(
            request, request.Arguments<FuseWriteIn>().Length, async () => (last = await PutAsync(request)).Error);
        return (error, last.Written);
    }
}

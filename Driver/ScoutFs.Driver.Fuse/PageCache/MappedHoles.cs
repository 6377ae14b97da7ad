using System;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.Callers;
using ScoutFs.Driver.Fuse.Primitives;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.PageCache;

/// <summary>Secures the space of a hole before a mapping that may be writable gets it, if the volume is nearly full.
/// </summary>
/// <remarks>FUSE does not report stores, so the page fault is the last moment at which the process can get SIGBUS
/// instead of losing its data. With more free space nothing is allocated, because a load would keep the block too.
/// Thread-safe.</remarks>
/// <param name="fs">The filesystem.</param>
internal sealed class MappedHoles(FileSystem fs)
{
    // 256 MiB, for the dirty pages of other files and nodes.
    private const ulong SpareBlocks = 65536;

    // By default, the kernel writes a dirty page back within 35 seconds.
    private const long WritebackMs = 40_000;

    private readonly SystemCalls _calls = new();

    // Direct-mapped: the holes that were supplied and not written since. The array is its own lock.
    private readonly (ulong Ino, long Blocks, long OnlineBlocks, long AtMs)[] _supplied =
        new (ulong, long, long, long)[251];

    /// <summary>Whether a READ for the page cache must fail with ENOSPC. The caller holds no page lease.</summary>
    public async ValueTask<bool> IsRefusedAsync(FuseRequest request)
    {
        var wanted = request.Arguments<FuseReadIn>();
        var (ino, thread) = (request.Header.Node, request.Header.Pid);
        if ((wanted.FileFlags & FuseCreateIn.AccessMode) != FuseNative.ReadWrite)
            return false;

        // The read lock would cost a handoff of its own before the write lock of the pages.
        if (!fs.TryGetAttributes(ino, out _) && await HasFreeAsync(SpareBlocks, request))
            return false;
        var (error, item) = await fs.GetAttributesAsync(ino, request.Interrupted);
        if (error != FsError.None || !IsSparse(item) || wanted.Offset >= item.Size)
            return false;
        ulong end = Math.Min(wanted.Offset + wanted.Length, item.Size);
        ulong holes = await fs.CountHolesAsync(ino, wanted.Offset, end, request.Interrupted);
        if (holes == 0 || (_calls.TryRead(thread, SystemCalls.IsPageFault, out bool isFault) && !isFault))
            return false;
        if (await HasFreeAsync(Add(ino, item, (long)holes) + SpareBlocks, request))
            return false;

        // A thread that reads ahead may be running. After a failure it requests each page that it needs, and waits.
        ulong owed = Add(ino, item, -(long)holes);
        if (wanted.Length > Environment.SystemPageSize)
            return true;
        return await _calls.IdentifyAsync(thread, SystemCalls.IsPageFault)
            && !await TryAllocateAsync(request, wanted.Offset, end, owed + holes);
    }

    private async ValueTask<bool> TryAllocateAsync(FuseRequest request, ulong offset, ulong end, ulong blocks)
    {
        return await AllocateAsync() != FsError.NoSpace
            || await fs.RetryWhenFreeAsync(request, blocks * FormatConstants.SmallBlockBytes, AllocateAsync)
                is not (FsError.NoSpace or FsError.Cancelled);

        async ValueTask<FsError> AllocateAsync() =>
            await fs.CheckFreeSpaceAsync(blocks, request.Interrupted) == FsError.NoSpace
                ? FsError.NoSpace
                : await fs.FallocateAsync(
                    request.Header.Node, offset, end - offset, keepsSize: true, request.Interrupted, isMapped: true);
    }

    private async ValueTask<bool> HasFreeAsync(ulong blocks, FuseRequest request) => blocks <= fs.GrantedDataBlocks
        || await fs.GetSpaceAsync(request.Interrupted) is not (FsError.None, var space)
        || blocks <= space.FreeDataBlocks;

    // Returns the blocks that the writeback of all supplied holes of a file would need.
    private ulong Add(ulong ino, in InodeItem item, long blocks)
    {
        lock (_supplied)
        {
            ref var file = ref _supplied[ino % (ulong)_supplied.Length];
            long nowMs = Environment.TickCount64, online = (long)item.OnlineBlocks.Value;
            if (file.Ino == ino && nowMs - file.AtMs < WritebackMs)
                blocks += Math.Max(0, file.Blocks - Math.Max(0, online - file.OnlineBlocks));
            file = (ino, Math.Clamp(blocks, 0, (long)FileIoContext.BlocksOf(item.Size) - online), online, nowMs);
            return (ulong)file.Blocks;
        }
    }

    // A recall reports a full volume itself, but it leaves holes as they are.
    private static bool IsSparse(in InodeItem item) =>
        item.OnlineBlocks.Value + item.OfflineBlocks.Value < FileIoContext.BlocksOf(item.Size);
}

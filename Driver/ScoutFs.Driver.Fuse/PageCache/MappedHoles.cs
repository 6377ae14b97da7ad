using System;
using System.Runtime.InteropServices;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.Callers;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.PageCache;

/// <summary>Refuses a hole to a mapping that may be writable, if the volume has no space to write it back.</summary>
/// <remarks>FUSE does not report stores, so the page fault is the last moment at which the process can get SIGBUS
/// instead of losing its data. Thread-safe.</remarks>
/// <param name="fs">The filesystem.</param>
internal sealed class MappedHoles(FileSystem fs)
{
    private readonly SystemCalls _calls = new();

    /// <summary>Whether a READ for the page cache must fail with ENOSPC. The caller holds no page lease.</summary>
    public async ValueTask<bool> IsRefusedAsync(FuseRequest request)
    {
        var wanted = request.Arguments<FuseReadIn>();
        var (ino, thread) = (request.Header.Node, request.Header.Pid);
        if ((wanted.FileFlags & FuseCreateIn.AccessMode) != FuseNative.ReadWrite
            || (fs.TryGetAttributes(ino, out var cached) && !IsSparse(cached))
            || await fs.CheckFreeSpaceAsync(FileIoContext.BlocksOf(wanted.Length), request.Interrupted)
                != FsError.NoSpace)
        {
            return false;
        }

        var (error, item) = await fs.GetAttributesAsync(ino, request.Interrupted);
        if (error != FsError.None || !IsSparse(item) || wanted.Offset >= item.Size)
            return false;
        ulong length = Math.Min(wanted.Length, item.Size - wanted.Offset);
        if (await fs.CheckAllocationAsync(ino, wanted.Offset, length, request.Interrupted) != FsError.NoSpace)
            return false;

        // A thread that reads ahead may be running. After a failure it requests each page that it needs, and waits.
        return wanted.Length > FormatConstants.SmallBlockBytes
            ? !_calls.TryRead(thread, IsPageFault, out bool isFault) || isFault
            : await _calls.IdentifyAsync(thread, IsPageFault);
    }

    // The recall of an offline file reports a full volume itself.
    private static bool IsSparse(in InodeItem item) =>
        item.OfflineBlocks == 0UL && item.OnlineBlocks < FileIoContext.BlocksOf(item.Size);

    // The thread sleeps outside a system call.
    private static bool IsPageFault(ReadOnlySpan<byte> line, Architecture _) => line.StartsWith("-1 "u8);
}

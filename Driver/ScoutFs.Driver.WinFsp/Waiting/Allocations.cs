using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Waiting;

/// <summary>Allocates data blocks for applications, which wait until an archive agent has made room.</summary>
internal sealed class Allocations(FileSystem fs, WinFspOptions options, RecallWaiters waiters)
{
    /// <summary>Allocates a range of a file, as <see cref="FileSystem.FallocateAsync"/> does.</summary>
    public ValueTask<FsError> AllocateAsync(
        ulong ino, ulong offset, ulong length, bool keepsSize, int processId, CancellationToken end) =>
        RunAsync(ino, offset, length, processId, () => fs.FallocateAsync(ino, offset, length, keepsSize, end), end);

    /// <summary>Checks that a range of a file could be allocated.</summary>
    public ValueTask<FsError> CheckAsync(ulong ino, ulong offset, ulong length, int processId, CancellationToken end) =>
        RunAsync(ino, offset, length, processId, () => fs.CheckAllocationAsync(ino, offset, length, end), end);

    /// <summary>Checks that a file could be allocated which does not exist yet. The inode only names the wait.
    /// </summary>
    public ValueTask<FsError> CheckNewAsync(ulong ino, ulong length, int processId, CancellationToken end) =>
        RunAsync(ino, null, length, processId, () => fs.CheckFreeSpaceAsync(FileIoContext.BlocksOf(length), end), end);

    /// <summary>Repeats a write that has failed with NoSpace. It blocks no dispatcher thread.</summary>
    public ValueTask<FsError> RetryWriteAsync(
        ulong ino, ulong length, int processId, Func<ValueTask<FsError>> write, CancellationToken end) =>
        fs.SpaceWaits.RetryAsync(NeedOf(ino, length, processId), write, end);

    private SpaceNeed NeedOf(ulong ino, ulong bytes, int processId) =>
        new(ino, bytes, processId) { IsAbandoned = () => processId != 0 && !waiters.IsRunning(processId) };

    private async ValueTask<FsError> RunAsync(
        ulong ino, ulong? offset, ulong length, int processId, Func<ValueTask<FsError>> call, CancellationToken end)
    {
        if (await call() is not FsError.NoSpace and var error)
            return error;
        if (offset is { } from)
            length = await fs.CountHolesAsync(ino, from, from + length, end) * FormatConstants.SmallBlockBytes;

        // The application must learn that the disk is full, not that the dispatcher thread has timed out.
        var need = NeedOf(ino, length, processId) with { Timeout = options.WaitLimit * 0.75 };
        return await fs.SpaceWaits.RetryAsync(need, call, end);
    }
}

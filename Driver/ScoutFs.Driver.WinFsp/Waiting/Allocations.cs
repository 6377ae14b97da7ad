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
    private enum Kind
    {
        Extend,
        Reserve,
        Check,
        CheckNew,
    }

    /// <summary>Allocates a range of a file, as <see cref="FileSystem.FallocateAsync"/> does.</summary>
    public ValueTask<FsError> AllocateAsync(
        ulong ino, ulong offset, ulong length, bool keepsSize, int processId, CancellationToken end) =>
        RunAsync(new(keepsSize ? Kind.Reserve : Kind.Extend, ino, offset, length), processId, end);

    /// <summary>Checks that a range of a file could be allocated.</summary>
    public ValueTask<FsError> CheckAsync(ulong ino, ulong offset, ulong length, int processId, CancellationToken end) =>
        RunAsync(new(Kind.Check, ino, offset, length), processId, end);

    /// <summary>Checks that a file could be allocated which does not exist yet. The inode only names the wait.
    /// </summary>
    public ValueTask<FsError> CheckNewAsync(ulong ino, ulong length, int processId, CancellationToken end) =>
        RunAsync(new(Kind.CheckNew, ino, 0, length), processId, end);

    /// <summary>Repeats a write that has failed with NoSpace. It blocks no dispatcher thread.</summary>
    public ValueTask<FsError> RetryWriteAsync(
        ulong ino, ulong length, int processId, Func<ValueTask<FsError>> write, CancellationToken end) =>
        fs.SpaceWaits.RetryAsync(NeedOf(ino, length, processId), write, end);

    private SpaceNeed NeedOf(ulong ino, ulong bytes, int processId) =>
        new(ino, bytes, processId) { IsAbandoned = () => processId != 0 && !waiters.IsRunning(processId) };

    private async ValueTask<FsError> RunAsync(Call call, int processId, CancellationToken end) =>
        await TryAsync(call, end) is not FsError.NoSpace and var error ? error : await WaitAsync(call, processId, end);

    private ValueTask<FsError> TryAsync(Call call, CancellationToken end) => call.Kind switch
    {
        Kind.Check => fs.CheckAllocationAsync(call.Ino, call.Offset, call.Length, end),
        Kind.CheckNew => fs.CheckFreeSpaceAsync(FileIoContext.BlocksOf(call.Length), end),
        _ => fs.FallocateAsync(call.Ino, call.Offset, call.Length, call.Kind == Kind.Reserve, end),
    };

    // A method of its own, so that only a call that waits allocates the closures.
    private async ValueTask<FsError> WaitAsync(Call call, int processId, CancellationToken end)
    {
        var (kind, ino, offset, length) = call;
        if (kind != Kind.CheckNew)
            length = await fs.CountHolesAsync(ino, offset, offset + length, end) * FormatConstants.SmallBlockBytes;

        // The application must learn that the disk is full, not that the dispatcher thread has timed out.
        var need = NeedOf(ino, length, processId) with { Timeout = options.WaitLimit * 0.75 };
        return await fs.SpaceWaits.RetryAsync(need, () => TryAsync(call, end), end);
    }

    private readonly record struct Call(Kind Kind, ulong Ino, ulong Offset, ulong Length);
}

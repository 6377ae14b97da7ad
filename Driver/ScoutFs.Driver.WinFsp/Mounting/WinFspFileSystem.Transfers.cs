using System;
using System.Threading;
using System.Threading.Tasks;
using Fsp.Interop;
using ScoutFs.Driver.WinFsp.Contents;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Hosting;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Waiting;

namespace ScoutFs.Driver.WinFsp.Mounting;

/// <content>Reads, writes and directory listings. They complete synchronously if everything is cached. Otherwise they
/// return STATUS_PENDING, and the completing thread sends the response.</content>
internal sealed partial class WinFspFileSystem
{
    // Cached, because creating a delegate allocates.
    private Action<ulong, NtResult<int>> _sendRead = null!;
    private Action<ulong, NtResult<int>> _sendReadDirectory = null!;
    private Action<ulong, NtResult<WrittenBytes>> _sendWrite = null!;

    private long _transferCount;

    /// <summary>Number of requests since the mount.</summary>
    public ulong RequestCount => (ulong)(_waits.BegunCount + Volatile.Read(ref _transferCount));

    /// <summary>Canceled at the unmount. It ends all transfers except writebacks, which were acknowledged.</summary>
    public CancellationToken Ending { get; init; }

    private PendingRequests Unanswered => _operations.Unanswered;

    private void PrepareReplies()
    {
        _sendRead = (hint, read) => _host.SendReadResponse(hint, (int)read.Status, (uint)read.Value);
        _sendReadDirectory = (hint, read) => _host.SendReadDirectoryResponse(hint, (int)read.Status, (uint)read.Value);
        _sendWrite = (hint, written) =>
        {
            var info = InfoOf(written.Value.Stat);
            _host.SendWriteResponse(hint, (int)written.Status, (uint)written.Value.Bytes, ref info);
        };
    }

    /// <inheritdoc/>
    public override int Read(
        object? FileNode, object? FileDesc, IntPtr Buffer, ulong Offset, uint Length, out uint BytesTransferred)
    {
        _ = Interlocked.Increment(ref _transferCount);
        var target = RequestMemory.Take(Buffer, Length);
        int status = Complete(
            Begin<int>(FileOperation.Read, FileOf(FileDesc), static bytes => bytes),
            _operations.Contents.ReadAsync(FileOf(FileDesc), Offset, target.Memory, Ending),
            target,
            _sendRead,
            out int bytes);
        BytesTransferred = (uint)bytes;
        return status;
    }

    /// <inheritdoc/>
    public override int Write(
        object? FileNode,
        object? FileDesc,
        IntPtr Buffer,
        ulong Offset,
        uint Length,
        bool WriteToEndOfFile,
        bool ConstrainedIo,
        out uint BytesTransferred,
        out FileInfo FileInfo)
    {
        _ = Interlocked.Increment(ref _transferCount);
        var source = RequestMemory.Take(Buffer, Length);
        var mode = (WriteToEndOfFile ? WriteMode.Appends : 0) | (ConstrainedIo ? WriteMode.KeepsSize : 0);
        int status = Complete(
            Begin<WrittenBytes>(FileOperation.Write, FileOf(FileDesc), static written => written.Bytes),
            _operations.Contents.WriteAsync(
                FileOf(FileDesc), Offset, source.Memory, mode, ConstrainedIo ? default : Ending),
            source,
            _sendWrite,
            out var written);
        BytesTransferred = (uint)written.Bytes;
        FileInfo = InfoOf(written.Stat);
        return status;
    }

    /// <inheritdoc/>
    public override int ReadDirectory(
        object? FileNode,
        object? FileDesc,
        string? Pattern,
        string? Marker,
        IntPtr Buffer,
        uint Length,
        out uint BytesTransferred)
    {
        _ = Interlocked.Increment(ref _transferCount);
        var target = RequestMemory.Take(Buffer, Length);
        int status = Complete(
            Begin<int>(FileOperation.ReadDir, FileOf(FileDesc), static _ => 0),
            _operations.Lister.ListAsync(FileOf(FileDesc), Pattern, Marker, target.Memory, Ending),
            target,
            _sendReadDirectory,
            out int bytes);
        BytesTransferred = (uint)bytes;
        return status;
    }

    private Transfer<T> Begin<T>(FileOperation operation, OpenFile file, Func<T, long> bytesOf) =>
        new(file.Ino, _waits.StartTimer(operation, file), bytesOf);

    private int Complete<T>(
        Transfer<T> transfer,
        ValueTask<NtResult<T>> answer,
        RequestMemory memory,
        Action<ulong, NtResult<T>> send,
        out T value)
    {
        if (!CompletedResult.TryTake(answer, out var done))
        {
            if (Unanswered.TryBegin(transfer.Ino))
            {
                _ = AnswerAsync(transfer, answer, memory, _host.GetOperationRequestHint(), send);
                value = default!;
                return STATUS_PENDING;
            }

            done = WaitAtTheEnd(answer);
        }

        memory.Relinquish();
        transfer.Stop(done.Value);
        value = done.Value;
        return (int)done.Status;
    }

    // During unmount, requests must complete synchronously, because the unmount frees their buffers.
    private NtResult<T> WaitAtTheEnd<T>(ValueTask<NtResult<T>> answer)
    {
#pragma warning disable VSTHRD002 // The unmount waits for this thread, and the engine uses others.
        return ResultAsync(answer).AsTask().GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
    }

    private async Task AnswerAsync<T>(
        Transfer<T> transfer,
        ValueTask<NtResult<T>> answer,
        RequestMemory memory,
        ulong hint,
        Action<ulong, NtResult<T>> send)
    {
        var result = await ResultAsync(answer);
        memory.Relinquish();
        transfer.Stop(result.Value);
        send(hint, result);
        Unanswered.End(transfer.Ino);
    }

    // Windows needs a response even if the operation throws.
    private async ValueTask<NtResult<T>> ResultAsync<T>(ValueTask<NtResult<T>> answer)
    {
        try
        {
            var result = await answer;
            return result.Status == NtStatus.Cancelled && Ending.IsCancellationRequested
                ? NtStatus.VolumeDismounted
                : result;
        }
#pragma warning disable CA1031 // Any exception here is an internal error.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            return (NtStatus)ExceptionHandler(exception);
        }
    }

    private readonly record struct Transfer<T>(ulong Ino, WinFspRequestTimer Timer, Func<T, long> BytesOf)
    {
        public void Stop(T result) => Timer.Stop(BytesOf(result));
    }
}

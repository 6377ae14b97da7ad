using System;
using System.Collections.Generic;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Driver.Fuse.Primitives;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Platform.Linux;
using ScoutFs.Volume.Format;

namespace ScoutFs.Driver.Fuse.Transport;

/// <summary>The /dev/fuse transport: worker threads that read, handle and reply to requests.</summary>
/// <remarks>
/// <para>Each thread has its own cloned channel. The reading thread replies to a request that completes synchronously.
/// For one that must wait, the continuation replies and the thread reads the next request, so pending requests never
/// starve others.</para>
/// <para>The threads exit when the kernel closes the connection, after an unmount or an abort.</para>
/// </remarks>
internal sealed partial class FuseDeviceTransport : IDisposable
{
    private readonly FuseConnection _connection;
    private readonly FuseTransferBuffers _buffers = new();
    private readonly List<SafeFileHandle> _channels = [];
    private FusePollScheduler? _pollScheduler;

    // Guarded by _mutex. _all holds every request object ever created, so that an INTERRUPT can find its target.
    private readonly Lock _mutex = new();
    private readonly List<FuseDeviceRequest> _all = [];
    private readonly Stack<FuseDeviceRequest> _idle = new();

    /// <summary>Creates the transport of a connection.</summary>
    public FuseDeviceTransport(FuseConnection connection)
    {
        _connection = connection;
        connection.AddTransport(Find, List);
    }

    /// <summary>Handles INIT on the calling thread, so that negotiation is complete when it returns.</summary>
    /// <exception cref="FuseException">The kernel closed the connection, or is too old.</exception>
    public void Initialize()
    {
        var buffer = FuseTransferBuffers.Create();
        var request = TakeIdle();
        while (_connection.Flags == 0)
        {
            int channel = (int)_connection.Device.DangerousGetHandle();
            var poller = default(PollerState);
            if (!ReadRequest(channel, request, ref buffer, ref poller))
                throw new FuseException("The kernel closed the FUSE connection before INIT; see the kernel log.");
            if (request.Header.Opcode != FuseOpcode.Init)
                throw new FuseException("The kernel's first FUSE request is not INIT. Use Linux 4.18 or later.");
            var task = _connection.HandleAsync(request);
            System.Diagnostics.Debug.Assert(task.IsCompleted);
            Answer(request);
        }

        Relinquish(request);
        _buffers.Return(ref buffer);
    }

    /// <summary>Starts the threads.</summary>
    /// <param name="workers">Number of threads, at least 1.</param>
    /// <param name="isBusy">Whether this transport carries most requests.</param>
    public void Start(int workers, bool isBusy)
    {
        _pollScheduler = new FusePollScheduler(isBusy && Environment.ProcessorCount > 1);
        for (int i = 0; i < workers; i++)
        {
            var channel = i == 0 ? _connection.Device : Clone();
            FuseNative.SetNonBlocking(channel);
            _connection.Enter();
            var thread = new Thread(() => Work(channel))
            {
                IsBackground = true,
                Name = string.Create(CultureInfo.InvariantCulture, $"fuse {i}"),
            };
            thread.Start();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var channel in _channels)
            channel.Dispose();
    }

    // If cloning fails, the thread shares the first channel.
    private unsafe SafeFileHandle Clone()
    {
        var channel = FuseNative.Open("/dev/fuse", FuseNative.ReadWrite | FuseNative.CloseOnExec);
        uint connection = (uint)_connection.Device.DangerousGetHandle();
        if (channel.IsInvalid || Libc.Control(channel, FuseNative.CloneDevice, &connection) != 0)
        {
            channel.Dispose();
            return _connection.Device;
        }

        _channels.Add(channel);
        return channel;
    }

    private void Work(SafeFileHandle handle)
    {
        int channel = (int)handle.DangerousGetHandle();
        var buffer = FuseTransferBuffers.Create();
        var request = TakeIdle();
        var poller = default(PollerState);
        while (ReadRequest(channel, request, ref buffer, ref poller))
        {
            var task = _connection.HandleAsync(request);
            if (task.IsCompleted)
            {
                Answer(request);
                request.Release();
                continue;
            }

            _connection.Enter();
            _ = AnswerLaterAsync(task, request);
            request = TakeIdle();
        }

        Relinquish(request);
        _buffers.Return(ref buffer);

        // The connection is closed, so cancel all pending requests.
        _pollScheduler?.End();
        InterruptAll();
        _connection.EndWaits();
        _connection.Leave();
    }

    private async Task AnswerLaterAsync(ValueTask task, FuseDeviceRequest request)
    {
        await task;
        Answer(request);
        Relinquish(request);
        _connection.Leave();
    }

    // False when the connection has ended.
    private unsafe bool ReadRequest(
        int channel, FuseDeviceRequest request, ref Memory<byte> buffer, ref PollerState poller)
    {
        // Offset the read so that the payload of a WRITE is page-aligned.
        const int start = FuseTransferBuffers.HeadBytes - FuseWire.WriteHeadBytes;
        while (true)
        {
            nint received;
            var space = buffer.Span[start..];
            fixed (byte* target = space)
                received = Libc.Read(channel, target, space.Length);
            if (received < 0)
            {
                // ENOENT: the request was interrupted before it was read.
                int errno = Marshal.GetLastPInvokeError();
                if (errno == ErrnoMap.Again)
                    _pollScheduler?.OnEmpty(ref poller, channel);
                if (errno is ErrnoMap.NoEntry or ErrnoMap.Interrupted or ErrnoMap.Again)
                    continue;
                if (errno is not (ErrnoMap.NoDevice or ErrnoMap.ConnectionAborted))
                    _connection.End(Marshal.GetPInvokeErrorMessage(errno));
                return false;
            }

            var header = MemoryMarshal.Read<FuseInHeader>(space);
            int headerBytes = Unsafe.SizeOf<FuseInHeader>();
            _pollScheduler?.OnFound(ref poller, DurationOf(header, space[headerBytes..(int)received]));
            bool hasXattrExt = (_connection.Flags & FuseFlags.SetXattrExt) != 0;
            int argumentBytes = FuseWire.ArgumentBytes(header.Opcode, hasXattrExt);
            int headBytes = headerBytes + Math.Min(argumentBytes, (int)received - headerBytes);
            request.Channel = channel;
            request.Take(
                header,
                space[headerBytes..headBytes],
                buffer.Slice(start + headBytes, (int)received - headBytes),
                ref buffer);
            return true;
        }
    }

    // A request that transfers file data or flushes a device may block the thread for the whole operation.
    private static RequestDuration DurationOf(in FuseInHeader header, ReadOnlySpan<byte> arguments) =>
        header.Opcode switch
        {
            FuseOpcode.Fsync or FuseOpcode.FsyncDir or FuseOpcode.SyncFs or FuseOpcode.Ioctl => RequestDuration.Long,
            FuseOpcode.Read => MemoryMarshal.Read<FuseReadIn>(arguments).Length > FormatConstants.LargeBlockBytes
                ? RequestDuration.Long
                : RequestDuration.Transfer,
            FuseOpcode.Write when arguments.Length > FormatConstants.LargeBlockBytes => RequestDuration.Long,
            _ => RequestDuration.Short,
        };

    // Never throws, because a caller without a reply would hang.
    private void Answer(FuseDeviceRequest request)
    {
        if (request.HasNoReply)
            return;
        try
        {
            Deliver(request);
        }
        catch (Exception failure)
        {
            LogAnswerFailed(_connection.Log, failure, request.Header.Opcode, request.Header.Node);
            request.Fail(ErrnoMap.Io);
            _ = request.WriteReply();
        }
    }

    private void Deliver(FuseDeviceRequest request)
    {
        // ENOENT: the caller was interrupted, or the connection has ended.
        int errno = request.WriteReply();
        if (errno == 0)
            return;
        if (errno is not (ErrnoMap.NoEntry or ErrnoMap.NoDevice or ErrnoMap.ConnectionAborted))
            LogReplyFailed(_connection.Log, request.Header.Opcode, Marshal.GetPInvokeErrorMessage(errno));
        _connection.OnUndelivered(request);
    }

    private FuseDeviceRequest TakeIdle()
    {
        lock (_mutex)
        {
            if (_idle.TryPop(out var request))
                return request;
            request = new FuseDeviceRequest(_buffers);
            _all.Add(request);
            return request;
        }
    }

    private void Relinquish(FuseDeviceRequest request)
    {
        request.Release();
        lock (_mutex)
            _idle.Push(request);
    }

    private FuseRequest[] List()
    {
        lock (_mutex)
            return [.. _all];
    }

    private FuseRequest? Find(ulong unique)
    {
        lock (_mutex)
        {
            foreach (var request in _all)
            {
                if (request.Is(unique))
                    return request;
            }
        }

        return null;
    }

    private void InterruptAll()
    {
        lock (_mutex)
        {
            foreach (var request in _all)
                _ = request.Interrupt(request.Header.Unique);
        }
    }

    [LoggerMessage(2, LogLevel.Warning, "The kernel rejected a reply to {Opcode}: {Reason}.")]
    private static partial void LogReplyFailed(ILogger log, FuseOpcode opcode, string reason);

    [LoggerMessage(6, LogLevel.Error, "{Opcode} of inode {Ino} could not be answered; its caller gets an I/O error.")]
    private static partial void LogAnswerFailed(ILogger log, Exception failure, FuseOpcode opcode, ulong ino);
}

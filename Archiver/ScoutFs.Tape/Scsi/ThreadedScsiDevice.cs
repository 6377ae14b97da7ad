using System;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using System.Threading.Tasks.Sources;

namespace ScoutFs.Tape.Scsi;

/// <summary>Runs a transport on a thread of its own, because one command can block for hours. Thread-safe.</summary>
internal sealed class ThreadedScsiDevice : IScsiDevice, IValueTaskSource<ScsiResult>
{
    private readonly object _monitor = new();
#pragma warning disable CA2213 // It has no wait handle, and a command in flight releases it after Dispose.
    private readonly SemaphoreSlim _turn = new(1);
#pragma warning restore CA2213
    private readonly IScsiTransport _transport;
    private ManualResetValueTaskSourceCore<ScsiResult> _completion = new() { RunContinuationsAsynchronously = true };
    private Request? _request;
    private bool _isDisposed;

    private ThreadedScsiDevice(string name, IScsiTransport transport)
    {
        Name = name;
        _transport = transport;
    }

    /// <inheritdoc/>
    public string Name { get; }

    /// <inheritdoc/>
    public int MaxTransferBytes => _transport.MaxTransferBytes;

    /// <summary>Starts the thread, and opens the transport on it.</summary>
    public static Task<IScsiDevice> OpenAsync(string name, Func<IScsiTransport> open)
    {
        var opened = new TaskCompletionSource<IScsiDevice>(TaskCreationOptions.RunContinuationsAsynchronously);
        new Thread(Run) { IsBackground = true, Name = "SCSI" }.Start();
        return opened.Task;

        void Run()
        {
            try
            {
                var device = new ThreadedScsiDevice(name, open());
                opened.SetResult(device);
                device.Serve();
            }
            catch (Exception error) when (!opened.Task.IsCompleted)
            {
                opened.SetException(error);
            }
        }
    }

    /// <inheritdoc/>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<ScsiResult> ExecuteAsync(
        ReadOnlyMemory<byte> cdb, ReadOnlyMemory<byte> dataOut, Memory<byte> dataIn, TimeSpan timeout)
    {
        if (cdb.Length is < 6 or > 16 || (!dataOut.IsEmpty && !dataIn.IsEmpty))
            throw new ArgumentException("A command has 6 to 16 bytes, and data in one direction.", nameof(cdb));
        await _turn.WaitAsync();
        try
        {
            lock (_monitor)
            {
                if (_isDisposed)
                    throw new TapeException(TapeFault.Device, "The device was closed.");
                _completion.Reset();
                _request = new Request(cdb, dataOut, dataIn, timeout);
                Monitor.Pulse(_monitor);
            }

            return await new ValueTask<ScsiResult>(this, _completion.Version);
        }
        finally
        {
            _ = _turn.Release();
        }
    }

    /// <inheritdoc/>
    public Task<bool> TryExcludeOthersAsync() => Task.Run(() =>
    {
        lock (_monitor)
            return !_isDisposed && _transport.TryExcludeOthers();
    });

    /// <summary>Closes the device immediately, or when the command in flight completes.</summary>
    public void Dispose()
    {
        lock (_monitor)
        {
            if (!_isDisposed && _request is null)
                _transport.Dispose();
            _isDisposed = true;
            Monitor.Pulse(_monitor);
        }
    }

    ScsiResult IValueTaskSource<ScsiResult>.GetResult(short token) => _completion.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource<ScsiResult>.GetStatus(short token) => _completion.GetStatus(token);

    void IValueTaskSource<ScsiResult>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _completion.OnCompleted(continuation, state, token, flags);

    private void Serve()
    {
        while (WaitForRequest() is var (cdb, dataOut, dataIn, timeout))
        {
            try
            {
                var result = _transport.Execute(cdb.Span, dataOut.Span, dataIn.Span, timeout);
                FinishRequest();
                _completion.SetResult(result);
            }
            catch (TapeException error)
            {
                FinishRequest();
                _completion.SetException(error);
            }
        }
    }

    private Request? WaitForRequest()
    {
        lock (_monitor)
        {
            while (_request is null && !_isDisposed)
            {
                if (!Monitor.Wait(_monitor, TimeSpan.FromSeconds(1)) && !_isDisposed)
                    _transport.KeepAlive();
            }

            return _request;
        }
    }

    private void FinishRequest()
    {
        lock (_monitor)
        {
            _request = null;
            if (_isDisposed)
                _transport.Dispose();
        }
    }

    private readonly record struct Request(
        ReadOnlyMemory<byte> Cdb, ReadOnlyMemory<byte> DataOut, Memory<byte> DataIn, TimeSpan Timeout);
}

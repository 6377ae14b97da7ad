using System;
using System.Collections.Generic;
using System.IO;
using System.Threading;

namespace ScoutFs.Cli.Shared;

/// <summary>A standard error stream that cannot block shutdown, so that volumes are unmounted cleanly even if it is not
/// being read.</summary>
/// <remarks>
/// Writes to a closed terminal fail, and writes to a stopped one (Ctrl-S, a hung window) block. A dedicated thread
/// therefore does the writing. Callers wait for it, but for at most one second after a termination signal.
/// </remarks>
internal sealed class CliDiagnostics : Stream
{
    private const int MaxWaiting = 1000;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(1);

    private readonly Stream _inner;

    // Also the lock that guards the fields below.
    private readonly Queue<byte[]> _waiting = new();
    private Thread? _writer;
    private long _countTaken;
    private long _countWritten;
    private bool _isEnding;
    private bool _isStuck;

    /// <summary>Wraps the stream of a terminal, a pipe or a file.</summary>
    public CliDiagnostics(Stream inner) => _inner = inner;

    /// <inheritdoc/>
    public override bool CanRead => false;

    /// <inheritdoc/>
    public override bool CanSeek => false;

    /// <inheritdoc/>
    public override bool CanWrite => true;

    /// <inheritdoc/>
    public override long Length => throw new NotSupportedException();

    /// <inheritdoc/>
    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Limits how long writers wait from now on. Called on a termination signal.</summary>
    public void Hurry()
    {
        lock (_waiting)
        {
            _isEnding = true;
            Monitor.PulseAll(_waiting);
        }
    }

    /// <inheritdoc/>
    public override void Write(ReadOnlySpan<byte> buffer)
    {
        lock (_waiting)
        {
            if (_isStuck && _waiting.Count >= MaxWaiting)
                return;
            _waiting.Enqueue(buffer.ToArray());
            long own = ++_countTaken;
            if (_writer is null)
            {
                _writer = new Thread(WriteAll) { IsBackground = true, Name = "diagnostics" };
                _writer.Start();
            }

            Monitor.PulseAll(_waiting);
            while (_countWritten < own && !_isStuck)
                _isStuck = !Monitor.Wait(_waiting, _isEnding ? WaitTimeout : Timeout.InfiniteTimeSpan);
        }
    }

    /// <inheritdoc/>
    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    /// <inheritdoc/>
    public override void Flush()
    {
        // Writes are not buffered.
    }

    /// <inheritdoc/>
    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    /// <inheritdoc/>
    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    /// <inheritdoc/>
    public override void SetLength(long value) => throw new NotSupportedException();

    private void WriteAll()
    {
        while (true)
        {
            byte[] bytes;
            lock (_waiting)
            {
                while (_waiting.Count == 0)
                    _ = Monitor.Wait(_waiting);
                bytes = _waiting.Dequeue();
            }

            try
            {
                _inner.Write(bytes);
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                // The terminal or pipe is closed. Drop the output.
            }

            lock (_waiting)
            {
                _countWritten++;
                _isStuck = false;
                Monitor.PulseAll(_waiting);
            }
        }
    }
}

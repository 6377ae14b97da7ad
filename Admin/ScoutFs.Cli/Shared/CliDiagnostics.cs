using System;
using System.Collections.Generic;
using System.IO;
using System.Threading;

namespace ScoutFs.Cli.Shared;

/// <summary>Standard error that does not keep a command from ending: a volume must be left cleanly also when nobody
/// is there to read about it.</summary>
/// <remarks>
/// A terminal that was closed fails every write, and one that was stopped (Ctrl-S, a window that hangs) takes none. So
/// a thread writes. Others wait for it, but no longer than a moment once the program was told to end.
/// </remarks>
internal sealed class CliDiagnostics : Stream
{
    private const int MaxWaiting = 1000;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(1);

    private readonly Stream _inner;

    // The latch of everything below.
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

    /// <summary>The program was told to end.</summary>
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
        // Written already.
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
                // Nobody is there to read it.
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

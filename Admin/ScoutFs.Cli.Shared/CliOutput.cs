using System;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Win32.SafeHandles;

namespace ScoutFs.Cli.Shared;

/// <summary>The reader of standard output closed the pipe (EPIPE), as head(1) does. The command should stop.</summary>
internal sealed class OutputClosedException : Exception
{
    /// <summary>Creates the exception.</summary>
    public OutputClosedException()
        : base("Standard output is closed.")
    {
    }

    /// <summary>Creates the exception with a message.</summary>
    public OutputClosedException(string message)
        : base(message)
    {
    }

    /// <summary>Creates the exception with a message and its cause.</summary>
    public OutputClosedException(string message, Exception innerException)
        : base(message, innerException)
    {
    }
}

/// <summary>A standard output stream that throws on its first write error.</summary>
/// <remarks>
/// .NET's console stream ignores EPIPE, so a long print would run to completion with no reader. This stream throws
/// <see cref="OutputClosedException"/> for EPIPE and <see cref="IOException"/> for other errors, such as ENOSPC. Later
/// writes, while the command unwinds, are dropped.
/// </remarks>
internal sealed class CliOutput : Stream
{
    // EPIPE. .NET reports the errno as the exception's HResult.
    private const int BrokenPipe = 32;

    private readonly Stream _inner;
    private bool _hasFailed;

    /// <summary>Wraps a stream whose writes fail with <see cref="IOException"/>.</summary>
    public CliOutput(Stream inner) => _inner = inner;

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

    /// <summary>Standard output of this process.</summary>
    public static Stream OfProcess()
    {
        if (OperatingSystem.IsWindows())
            return new CliOutput(Console.OpenStandardOutput());

        // For a seekable file, use the console stream: it shares the file offset with other writers.
        const int StandardOutput = 1;
        try
        {
            var handle = new SafeFileHandle(StandardOutput, ownsHandle: false);
            var stream = new FileStream(handle, FileAccess.Write, bufferSize: 0);
            return new CliOutput(stream.CanSeek ? Console.OpenStandardOutput() : stream);
        }
        catch (Exception exception) when (exception is IOException or ArgumentException or UnauthorizedAccessException)
        {
            // Standard output may be closed, or of a type that FileStream rejects.
            return new CliOutput(Console.OpenStandardOutput());
        }
    }

    /// <inheritdoc/>
    public override void Write(ReadOnlySpan<byte> buffer)
    {
        if (_hasFailed)
            return;
        try
        {
            _inner.Write(buffer);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw Failure(exception);
        }
    }

    /// <inheritdoc/>
    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    /// <inheritdoc/>
    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    /// <inheritdoc/>
    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_hasFailed)
            return;
        try
        {
            await _inner.WriteAsync(buffer, cancellationToken);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw Failure(exception);
        }
    }

    /// <inheritdoc/>
    public override void Flush()
    {
        // The inner stream has no buffer.
    }

    /// <inheritdoc/>
    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    /// <inheritdoc/>
    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    /// <inheritdoc/>
    public override void SetLength(long value) => throw new NotSupportedException();

    private Exception Failure(Exception exception)
    {
        _hasFailed = true;
        return exception.HResult == BrokenPipe
            ? new OutputClosedException("Standard output is closed.", exception)
            : new IOException($"Cannot write to standard output: {exception.Message}.", exception.HResult);
    }
}

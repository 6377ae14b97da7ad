using System;
using System.IO;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Archiver.Primitives;

/// <summary>Reads a limited number of bytes from another stream, which it owns.</summary>
internal sealed class LimitedStream : ReadOnlyStream
{
    private readonly Stream _inner;
    private long _left;

    /// <summary>Creates a stream that ends after the given number of bytes.</summary>
    public LimitedStream(Stream inner, long length) => (_inner, _left) = (inner, length);

    /// <inheritdoc/>
    public override async ValueTask<int> ReadAsync(
        Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        int count = await _inner.ReadAsync(buffer[..(int)Math.Min(buffer.Length, _left)], cancellationToken);
        _left -= count;
        return count;
    }

    /// <inheritdoc/>
    public override int Read(byte[] buffer, int offset, int count)
    {
        int read = _inner.Read(buffer, offset, (int)Math.Min(count, _left));
        _left -= read;
        return read;
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        if (disposing)
            _inner.Dispose();
        base.Dispose(disposing);
    }
}

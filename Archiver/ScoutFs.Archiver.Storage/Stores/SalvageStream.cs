using System;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Age;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Stores;

/// <summary>Reads a whole object, with zeros for its bad sectors or undecryptable chunks. Not thread-safe.</summary>
/// <remarks>It ends early after many in a row, as when the header of an encrypted object is damaged.</remarks>
internal sealed class SalvageStream(IObjectStore store, string key) : ReadOnlyStream
{
    private const int MaxGapsInRow = 16;

    private Stream? _inner;
    private long _position;
    private long _gapEnd;
    private int _gapsInRow;

    /// <inheritdoc/>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        try
        {
            if (_position >= _gapEnd && _gapsInRow < MaxGapsInRow)
            {
                _inner ??= await store.OpenAsync(key, _position, null, cancellationToken);
                int read = await _inner.ReadAsync(buffer, cancellationToken);
                (_position, _gapsInRow) = (_position + read, 0);
                return read;
            }
        }
        catch (StoreException exception) when (exception.IsUnreadable)
        {
            await (_inner ?? Null).DisposeAsync();
            long next = ((_position / ChunkCipher.PlainBytes) + 1) * ChunkCipher.PlainBytes;
            (_inner, _gapsInRow) = (null, _gapsInRow + 1);
            _gapEnd = Math.Min(next, await store.FindLengthAsync(key, cancellationToken) ?? 0);
        }

        int count = (int)Math.Clamp(_gapEnd - _position, 0, buffer.Length);
        buffer.Span[..count].Clear();
        _position += count;
        return count;
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        if (disposing)
            _inner?.Dispose();
        base.Dispose(disposing);
    }
}

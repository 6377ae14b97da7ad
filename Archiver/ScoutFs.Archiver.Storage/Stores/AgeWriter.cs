using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Age;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Stores;

/// <summary>Writes an object as an age file with a new file key.</summary>
internal sealed class AgeWriter : IObjectWriter
{
    private const int BatchBytes = 1 << 20;

    private readonly IObjectWriter _inner;
    private readonly ChunkCipher _cipher;
    private readonly BufferPool.Rental _stored = BufferPool.Shared.Rent(BatchBytes);

    // A chunk waits here until it is known whether it is the last.
    private readonly BufferPool.Rental _plain = BufferPool.Shared.Rent(ChunkCipher.PlainBytes);
    private int _storedCount = AgeHeader.Bytes;
    private int _plainCount;
    private long _number;

    /// <summary>Begins an object that the secret of a public key will open.</summary>
    public AgeWriter(IObjectStore store, string key, long expectedBytes, byte[] recipient)
    {
        _cipher = AgeHeader.Write(recipient, key, _stored.Array);
        _inner = store.Create(key, AgeHeader.StoredLengthOf(expectedBytes));
    }

    /// <inheritdoc/>
    public async ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        while (_plainCount + bytes.Length > ChunkCipher.PlainBytes)
        {
            var head = bytes[..(ChunkCipher.PlainBytes - _plainCount)];
            if (_plainCount > 0)
                head.CopyTo(_plain.Memory[_plainCount..]);
            Encrypt(_plainCount > 0 ? _plain.Memory : head, isLast: false);
            bytes = bytes[head.Length..];
            if (_storedCount + ChunkCipher.StoredBytes > BatchBytes)
                await SendAsync(cancellationToken);
        }

        bytes.CopyTo(_plain.Memory[_plainCount..]);
        _plainCount += bytes.Length;
    }

    /// <inheritdoc/>
    public async Task CompleteAsync(CancellationToken cancellationToken)
    {
        await EndAsync(cancellationToken);
        await _inner.CompleteAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<bool> TryCompleteNewAsync(CancellationToken cancellationToken)
    {
        await EndAsync(cancellationToken);
        return await _inner.TryCompleteNewAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _inner.DisposeAsync();
        _cipher.Dispose();
        _stored.Dispose();
        _plain.Dispose();
    }

    private void Encrypt(ReadOnlyMemory<byte> chunk, bool isLast)
    {
        _storedCount += _cipher.Encrypt(_number++, isLast, chunk.Span, _stored.Array.AsSpan(_storedCount));
        _plainCount = 0;
    }

    private ValueTask EndAsync(CancellationToken cancellationToken)
    {
        Encrypt(_plain.Memory[.._plainCount], isLast: true);
        return SendAsync(cancellationToken);
    }

    private async ValueTask SendAsync(CancellationToken cancellationToken)
    {
        await _inner.WriteAsync(_stored.Memory[.._storedCount], cancellationToken);
        _storedCount = 0;
    }
}

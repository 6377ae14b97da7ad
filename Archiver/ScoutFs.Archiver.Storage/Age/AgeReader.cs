using System;
using System.IO;
using System.Runtime.ExceptionServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Age;

/// <summary>Decrypts a range of an age file. It returns only authenticated bytes. Not thread-safe.</summary>
/// <remarks>Damage throws <see cref="InvalidDataException"/>, after the chunks before it.</remarks>
/// <param name="source">The file's <see cref="StoredRangeOf"/>; this stream owns it.</param>
/// <param name="cipher">From the file's header; this stream owns it.</param>
/// <param name="offset">The first byte of the plaintext.</param>
/// <param name="length">Its bytes; null: to the end.</param>
internal sealed class AgeReader(Stream source, ChunkCipher cipher, long offset, long? length) : ReadOnlyStream
{
    // Only the byte after a full chunk shows that it is not the last.
    private const int Lookahead = 1;

    private readonly BufferPool.Rental _stored = BufferPool.Shared.Rent(ChunkCipher.StoredBytes + Lookahead);
    private readonly BufferPool.Rental _plain = BufferPool.Shared.Rent(ChunkCipher.PlainBytes);
    private long _number = offset / ChunkCipher.PlainBytes;
    private int _skipped = (int)(offset % ChunkCipher.PlainBytes);
    private long _left = length ?? long.MaxValue;
    private int _storedCount;
    private Memory<byte> _unread;
    private bool _isAtEnd;
    private ExceptionDispatchInfo? _failure;

    /// <summary>The bytes of a file that a range of its plaintext needs, besides the header.</summary>
    public static (long Offset, long? Length) StoredRangeOf(long offset, long? length)
    {
        long first = offset / ChunkCipher.PlainBytes;
        long? count = ((offset + length - 1) / ChunkCipher.PlainBytes) - first + 1;
        return (AgeHeader.Bytes + (first * ChunkCipher.StoredBytes), (count * ChunkCipher.StoredBytes) + Lookahead);
    }

    /// <inheritdoc/>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        _failure?.Throw();
        buffer = buffer[..(int)Math.Min(buffer.Length, _left)];
        int done = 0;
        try
        {
            while (done < buffer.Length && !(_isAtEnd && _unread.IsEmpty))
            {
                if (_unread.IsEmpty)
                    done += await DecryptAsync(buffer[done..], cancellationToken);
                int count = Math.Min(_unread.Length, buffer.Length - done);
                _unread[..count].CopyTo(buffer[done..]);
                _unread = _unread[count..];
                done += count;
            }
        }
        catch (Exception exception)
        {
            _failure = ExceptionDispatchInfo.Capture(exception);
            if (done == 0)
                throw;
        }

        _left -= done;
        return done;
    }

    /// <summary>Authenticates the first chunk before the first read.</summary>
    public async Task BeginAsync(CancellationToken cancellationToken) =>
        _ = await DecryptAsync(default, cancellationToken);

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            source.Dispose();
            cipher.Dispose();
            _stored.Dispose();
            _plain.Dispose();
        }

        base.Dispose(disposing);
    }

    // Decrypts the next chunk into the target and returns its length, or else into _unread.
    private async ValueTask<int> DecryptAsync(Memory<byte> target, CancellationToken cancellationToken)
    {
        var free = _stored.Memory[_storedCount..];
        _storedCount += await source.ReadAtLeastAsync(free, free.Length, throwOnEndOfStream: false, cancellationToken);
        _isAtEnd = _storedCount <= ChunkCipher.StoredBytes;

        // The range begins past the end.
        if (_storedCount == 0 && _number > 0)
            return 0;
        var chunk = _stored.Memory[..Math.Min(_storedCount, ChunkCipher.StoredBytes)];
        int count = chunk.Length - ChunkCipher.TagBytes;
        bool isDirect = _skipped == 0 && target.Length >= count;
        if (count < (_number == 0 ? 0 : 1)
            || !cipher.TryDecrypt(_number, _isAtEnd, chunk.Span, (isDirect ? target : _plain.Memory).Span))
            throw new InvalidDataException($"it was changed or truncated in chunk {_number}");

        _unread = isDirect ? default : _plain.Memory[Math.Min(_skipped, count)..count];
        _stored.Array[0] = _stored.Array[ChunkCipher.StoredBytes];
        (_storedCount, _skipped, _number) = (Lookahead, 0, _number + 1);
        return isDirect ? count : 0;
    }
}

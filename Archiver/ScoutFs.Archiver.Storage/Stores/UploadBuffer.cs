using System;
using System.Diagnostics.CodeAnalysis;
using System.IO;
using System.Security.Cryptography;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Stores;

/// <summary>The body of one upload request, in a pooled buffer that grows as needed. Not thread-safe.</summary>
internal sealed class UploadBuffer(BufferPool.Rental rental) : IDisposable
{
    private BufferPool.Rental _rental = rental;

    /// <summary>The bytes so far.</summary>
    public int Length { get; private set; }

    /// <summary>Appends as much as fits within a total length, and returns how much that was.</summary>
    public int Append(ReadOnlySpan<byte> bytes, int maxBytes)
    {
        int count = Math.Min(bytes.Length, maxBytes - Length);
        if (Length + count > _rental.Array.Length)
        {
            using var old = _rental;
            _rental = BufferPool.Shared.Rent((int)Math.Clamp(2L * Length, Length + count, maxBytes));
            old.Array.AsSpan(0, Length).CopyTo(_rental.Array);
        }

        bytes[..count].CopyTo(_rental.Array.AsSpan(Length));
        Length += count;
        return count;
    }

    /// <summary>Runs a request, which gets the body and its Content-MD5.</summary>
    [SuppressMessage("Security", "CA5351", Justification = "Buckets with Object Lock require Content-MD5.")]
    public async Task<T> SendAsync<T>(Func<Stream, string, Task<T>> send)
    {
        using var body = new MemoryStream(_rental.Array, 0, Length, writable: false, publiclyVisible: true);
        try
        {
            return await send(body, Convert.ToBase64String(MD5.HashData(_rental.Array.AsSpan(0, Length))));
        }
        catch
        {
            // A request that has timed out may still be sending.
            _rental.IsReusable = false;
            throw;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _rental.Dispose();
}

using System;
using System.Buffers.Binary;
using System.Security.Cryptography;
using Org.BouncyCastle.Crypto;
using Org.BouncyCastle.Crypto.Parameters;

namespace ScoutFs.Archiver.Age;

/// <summary>ChaCha20-Poly1305 with the nonces of age's chunks. Not thread-safe.</summary>
/// <param name="key">32 bytes.</param>
/// <param name="isPortable">Ignores the platform's cipher, which Windows lacks before Server 2022.</param>
internal sealed class ChunkCipher(byte[] key, bool isPortable = false) : IDisposable
{
    /// <summary>What encryption adds to a chunk.</summary>
    public const int TagBytes = 16;

    /// <summary>The plaintext of every chunk but the last.</summary>
    public const int PlainBytes = 64 << 10;

    /// <summary>Such a chunk with its tag.</summary>
    public const int StoredBytes = PlainBytes + TagBytes;

    private readonly ChaCha20Poly1305? _platform = ChaCha20Poly1305.IsSupported && !isPortable ? new(key) : null;
    private readonly byte[] _nonce = new byte[12];

    /// <summary>Encrypts a chunk, and returns its stored length.</summary>
    public int Encrypt(long number, bool isLast, ReadOnlySpan<byte> plain, Span<byte> stored)
    {
        SetNonce(number, isLast);
        if (_platform is null)
            RunPortable(encrypts: true, plain, stored);
        else
            _platform.Encrypt(_nonce, plain, stored[..plain.Length], stored.Slice(plain.Length, TagBytes));
        return plain.Length + TagBytes;
    }

    /// <summary>Decrypts a chunk; false if it is not authentic.</summary>
    public bool TryDecrypt(long number, bool isLast, ReadOnlySpan<byte> stored, Span<byte> plain)
    {
        SetNonce(number, isLast);
        plain = plain[..(stored.Length - TagBytes)];
        try
        {
            if (_platform is null)
                RunPortable(encrypts: false, stored, plain);
            else
                _platform.Decrypt(_nonce, stored[..^TagBytes], stored[^TagBytes..], plain);
            return true;
        }
        catch (Exception exception) when (exception is AuthenticationTagMismatchException or InvalidCipherTextException)
        {
            plain.Clear();
            return false;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _platform?.Dispose();

    private void SetNonce(long number, bool isLast)
    {
        BinaryPrimitives.WriteInt64BigEndian(_nonce.AsSpan(3), number);
        _nonce[^1] = isLast ? (byte)1 : (byte)0;
    }

    private void RunPortable(bool encrypts, ReadOnlySpan<byte> input, Span<byte> output)
    {
        var cipher = new Org.BouncyCastle.Crypto.Modes.ChaCha20Poly1305();
        cipher.Init(encrypts, new AeadParameters(new KeyParameter(key), 8 * TagBytes, _nonce));
        _ = cipher.DoFinal(output[cipher.ProcessBytes(input, output)..]);
    }
}

using System;
using System.IO;
using System.Security.Cryptography;
using System.Text;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Age;

/// <summary>The header and payload nonce of an age v1 file with one X25519 recipient.</summary>
/// <remarks>age does not authenticate a file's name, so the nonce does: see docs/reference/archive-layout.md. It is as
/// unique as the random file key from which it is derived.</remarks>
internal static class AgeHeader
{
    /// <summary>Their length.</summary>
    public const int Bytes = 184;

    private const string Version = "age-encryption.org/v1";
    private const string Stanza = "-> X25519 ";
    private const int FileKeyBytes = 16;
    private const int NonceBytes = 16;
    private const int HalfNonce = NonceBytes / 2;

    /// <summary>The length of the file for a plaintext.</summary>
    public static long StoredLengthOf(long plainBytes) =>
        Bytes + plainBytes + (ChunkCipher.TagBytes * (((plainBytes - 1) / ChunkCipher.PlainBytes) + 1));

    /// <summary>The length of a file's plaintext.</summary>
    public static long PlainLengthOf(long storedBytes)
    {
        var (chunks, rest) = Math.DivRem(storedBytes - Bytes, ChunkCipher.StoredBytes);

        // Only an empty plaintext has an empty chunk. Stray bytes after a full one must not pass for no bytes.
        return (chunks * ChunkCipher.PlainBytes) + Math.Max(
            chunks > 0 && rest > 0 ? 1 : 0, rest - ChunkCipher.TagBytes);
    }

    /// <summary>Writes a header with a new file key, and returns the cipher of the payload.</summary>
    public static ChunkCipher Write(byte[] recipient, string name, Span<byte> header)
    {
        var ephemeral = AgeIdentity.New();
        byte[] fileKey = UniqueIds.NewSecret(FileKeyBytes), wrapped = new byte[FileKeyBytes + ChunkCipher.TagBytes];
        using var wrapper = WrapperOf(ephemeral.TryAgree(recipient)!, ephemeral.PublicKey, recipient);
        _ = wrapper.Encrypt(0, isLast: false, fileKey, wrapped);
        byte[] nonce = NonceOf(fileKey, name);
        Format(ephemeral.PublicKey, wrapped, fileKey).CopyTo(header);
        nonce.CopyTo(header[(Bytes - NonceBytes)..]);
        return new ChunkCipher(Derive(fileKey, nonce, "payload"));
    }

    /// <summary>Authenticates a header, and returns the cipher of the payload.</summary>
    /// <exception cref="InvalidDataException">It is damaged, or for another key or name.</exception>
    public static ChunkCipher Read(AgeIdentity identity, string name, ReadOnlySpan<byte> header)
    {
        if (header.Length < Bytes
            || Encoding.ASCII.GetString(header[..^NonceBytes]).Split('\n') is not [Version, var stanza, var body, _, ""]
            || TryDecode(stanza.Split(' ')[^1]) is not { } share || TryDecode(body) is not { } wrapped
            || identity.TryAgree(share) is not { } shared)
            throw new InvalidDataException("it has no valid age header");

        byte[] fileKey = new byte[FileKeyBytes];
        using var wrapper = WrapperOf(shared, share, identity.PublicKey);
        if (!wrapper.TryDecrypt(0, isLast: false, wrapped, fileKey)
            || !CryptographicOperations.FixedTimeEquals(Format(share, wrapped, fileKey), header[..^NonceBytes]))
            throw new InvalidDataException("its header fails authentication");

        byte[] nonce = header[^NonceBytes..].ToArray(), own = NonceOf(fileKey, name);
        if (nonce.AsSpan().CommonPrefixLength(own) is >= HalfNonce and < NonceBytes)
            throw new InvalidDataException("it was written under another name");
        return new ChunkCipher(Derive(fileKey, nonce, "payload"));
    }

    private static byte[] Format(byte[] share, byte[] wrapped, byte[] fileKey)
    {
        string text = $"{Version}\n{Stanza}{Encode(share)}\n{Encode(wrapped)}\n---";
        byte[] mac = HMACSHA256.HashData(Derive(fileKey, [], "header"), Encoding.ASCII.GetBytes(text));
        return Encoding.ASCII.GetBytes($"{text} {Encode(mac)}\n");
    }

    private static byte[] NonceOf(byte[] fileKey, string name) =>
        [.. Derive(fileKey, [], "scoutfs")[..HalfNonce], .. Derive(fileKey, [], $"scoutfs {name}")[..HalfNonce]];

    private static ChunkCipher WrapperOf(byte[] shared, byte[] share, byte[] recipient) =>
        new(Derive(shared, [.. share, .. recipient], $"{Version}/X25519"));

    private static byte[] Derive(byte[] secret, byte[] salt, string label) =>
        HKDF.DeriveKey(HashAlgorithmName.SHA256, secret, AgeIdentity.KeyBytes, salt, Encoding.UTF8.GetBytes(label));

    private static string Encode(byte[] bytes) => Convert.ToBase64String(bytes).TrimEnd('=');

    private static byte[]? TryDecode(string text)
    {
        byte[] bytes = new byte[AgeIdentity.KeyBytes];
        return Convert.TryFromBase64String(text + "=", bytes, out int count) && count == bytes.Length ? bytes : null;
    }
}

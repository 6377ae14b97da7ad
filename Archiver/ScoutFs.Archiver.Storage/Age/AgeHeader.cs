using System;
using System.IO;
using System.Linq;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace ScoutFs.Archiver.Age;

/// <summary>The header and payload nonce of an age v1 file for an X25519 key.</summary>
/// <remarks>age does not authenticate a file's name, so the nonce does: see docs/reference/archive-layout.md. It is as
/// unique as the random file key from which it is derived.</remarks>
internal static partial class AgeHeader
{
    /// <summary>Their length with one recipient, as the archiver writes them.</summary>
    public const int Bytes = 184;

    /// <summary>Their greatest accepted length with further recipients.</summary>
    public const int MaxBytes = 64 << 10;

    private const string Version = "age-encryption.org/v1";
    private const string Stanza = "-> X25519 ";
    private const string Digit = "[A-Za-z0-9+/]";
    private const string LastDigit = "[AEIMQUYcgkosw048]";
    private const string EncodedKey = Digit + "{42}" + LastDigit;
    private const int FileKeyBytes = 16;
    private const int NonceBytes = 16;
    private const int MacBytes = 45;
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
        byte[] fileKey = RandomNumberGenerator.GetBytes(FileKeyBytes);
        byte[] wrapped = new byte[FileKeyBytes + ChunkCipher.TagBytes];
        using var wrapper = WrapperOf(ephemeral.TryAgree(recipient)!, ephemeral.PublicKey, recipient);
        _ = wrapper.Encrypt(0, isLast: false, fileKey, wrapped);
        byte[] nonce = NonceOf(fileKey, name);
        Sign($"{Version}\n{Stanza}{Encode(ephemeral.PublicKey)}\n{Encode(wrapped)}\n---", fileKey).CopyTo(header);
        nonce.CopyTo(header[(Bytes - NonceBytes)..]);
        return new ChunkCipher(Derive(fileKey, nonce, "payload"));
    }

    /// <summary>Their length at the start of a file; null if the header does not end within these bytes.</summary>
    public static int? FindLength(ReadOnlySpan<byte> start) =>
        start.IndexOf("\n--- "u8) is >= 0 and int at ? at + "\n---".Length + MacBytes + NonceBytes : null;

    /// <summary>Authenticates a header, and returns the cipher of the payload.</summary>
    /// <exception cref="InvalidDataException">It is damaged, or for another key or name.</exception>
    public static ChunkCipher Read(AgeIdentity identity, string name, ReadOnlySpan<byte> header)
    {
        string text = header.Length < Bytes ? "" : Encoding.Latin1.GetString(header[..^NonceBytes]);
        if (Grammar().Match(text) is not { Success: true } match)
            throw new InvalidDataException("it has no valid age header");
        byte[]? fileKey = null;
        foreach (var (share, body) in match.Groups["share"].Captures.Zip(match.Groups["body"].Captures))
            fileKey ??= TryUnwrap(identity, Decode(share.Value), Decode(body.Value));
        if (fileKey is null
            || !CryptographicOperations.FixedTimeEquals(Sign(text[..^MacBytes], fileKey), header[..^NonceBytes]))
            throw new InvalidDataException("its header fails authentication");

        byte[] nonce = header[^NonceBytes..].ToArray(), own = NonceOf(fileKey, name);
        if (nonce.AsSpan().CommonPrefixLength(own) is >= HalfNonce and < NonceBytes)
            throw new InvalidDataException("it was written under another name");
        return new ChunkCipher(Derive(fileKey, nonce, "payload"));
    }

    // Stanzas of other types are skipped, but one for a passphrase must stand alone. All base64 is canonical.
    [GeneratedRegex(
        @"\Aage-encryption\.org/v1\n("
        + $@"{Stanza}(?<share>{EncodedKey})\n(?<body>{EncodedKey})\n"
        + $@"|->(?! (X25519|scrypt)\s)( [!-~]+)+\n({Digit}{{64}}\n)*({Digit}{{4}}){{0,15}}"
        + $@"({Digit}[AQgw]|{Digit}{{2}}{LastDigit})?\n"
        + $@")+--- {EncodedKey}\n\z",
        RegexOptions.ExplicitCapture)]
    private static partial Regex Grammar();

    private static byte[]? TryUnwrap(AgeIdentity identity, byte[] share, byte[] wrapped)
    {
        byte[] shared = identity.TryAgree(share) ?? throw new InvalidDataException("it has no valid age header");
        byte[] fileKey = new byte[FileKeyBytes];
        using var wrapper = WrapperOf(shared, share, identity.PublicKey);
        return wrapper.TryDecrypt(0, isLast: false, wrapped, fileKey) ? fileKey : null;
    }

    private static byte[] Sign(string text, byte[] fileKey)
    {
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

    private static byte[] Decode(string key) => Convert.FromBase64String(key + "=");
}

using System;
using System.Collections.Generic;
using System.Linq;
using System.Security.Cryptography;
using Org.BouncyCastle.Math.EC.Rfc7748;

namespace ScoutFs.Archiver.Age;

/// <summary>A secret X25519 key of age. Immutable.</summary>
internal sealed class AgeIdentity
{
    /// <summary>The text of every secret key begins with this, in upper case.</summary>
    public const string Prefix = "age-secret-key-";

    /// <summary>The length of secret and public keys.</summary>
    public const int KeyBytes = 32;

    private const string RecipientPrefix = "age";

    private readonly byte[] _secret;

    private AgeIdentity(byte[] secret)
    {
        _secret = secret;
        X25519.GeneratePublicKey(secret, PublicKey);
    }

    /// <summary>The key to encrypt to.</summary>
    public byte[] PublicKey { get; } = new byte[KeyBytes];

    /// <summary>The public key as text.</summary>
    public string Recipient => Bech32.Encode(RecipientPrefix, PublicKey);

    /// <summary>Names the key in messages.</summary>
    public string Id => IdOf(PublicKey);

    /// <summary>Generates a key.</summary>
    public static AgeIdentity New() => new(RandomNumberGenerator.GetBytes(KeyBytes));

    /// <summary>A name from which the key cannot be derived.</summary>
    public static string IdOf(byte[] publicKey) => Convert.ToHexStringLower(SHA256.HashData(publicKey))[..16];

    /// <summary>The valid keys of an identity file.</summary>
    public static List<AgeIdentity> ParseFile(string text) =>
    [
        .. text.Split(['\r', '\n'], StringSplitOptions.TrimEntries)
            .Select(line => Bech32.TryDecode(Prefix, line, KeyBytes))
            .OfType<byte[]>()
            .Select(secret => new AgeIdentity(secret)),
    ];

    /// <summary>The public key of a <see cref="Recipient"/>; null if it is invalid.</summary>
    public static byte[]? TryParseRecipient(string text) =>
        Bech32.TryDecode(RecipientPrefix, text, KeyBytes) is { } key && New().TryAgree(key) is not null ? key : null;

    /// <summary>The text of an identity file. It has the secret.</summary>
    public string ToFile(string title) => $"# {title}, ID {Id}\n{Bech32.Encode(Prefix, _secret).ToUpperInvariant()}\n";

    /// <summary>The secret that it shares with a public key; null if that is a point of low order.</summary>
    public byte[]? TryAgree(ReadOnlySpan<byte> publicKey)
    {
        byte[] shared = new byte[KeyBytes];
        return X25519.CalculateAgreement(_secret, publicKey, shared) ? shared : null;
    }
}

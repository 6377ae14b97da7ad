using System;
using System.Buffers.Binary;
using System.IO;
using System.Linq;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Runtime.Security;

/// <summary>What a host needs to join a cluster. The volume stores it encrypted with the join token, so disk snapshots,
/// backups and archives reveal neither the CA key nor Redfish passwords, and replacing the fence script requires the
/// token.</summary>
/// <remarks>Layout: version (1 byte), fsid (8), nonce (12), tag (16), then the AES-256-GCM ciphertext. Version and fsid
/// are the associated data, and the HKDF salt of the key.</remarks>
/// <param name="Certificate">The CA certificate, PEM.</param>
/// <param name="Key">The CA key, PEM.</param>
/// <param name="FenceProgram">Path of the fence program on the first host; empty: none.</param>
/// <param name="FenceScript">Its contents if it is a short script; otherwise empty.</param>
public sealed record JoinSecret(string Certificate, string Key, string FenceProgram, ReadOnlyMemory<byte> FenceScript)
{
    /// <summary>The xattr of the root directory that stores it.</summary>
    public const string XattrName = SettingNames.ClusterJoin;

    /// <summary>The longest script or Redfish file that fits into the xattr with everything else.</summary>
    public const int MaxScriptBytes = 48 * 1024;

    private const byte Version = 1;
    private const int TokenBytes = 16;
    private const int KeyBytes = 32;
    private const int HeaderBytes = 1 + sizeof(ulong);
    private const int NonceBytes = 12;
    private const int TagBytes = 16;
    private const int TagOffset = HeaderBytes + NonceBytes;
    private const int TextOffset = TagOffset + TagBytes;

    /// <summary>The contents of the first host's Redfish file; empty: none.</summary>
    public string Redfish { get; init; } = "";

    /// <summary>Creates the secret of a new cluster, with a new CA.</summary>
    public static JoinSecret Create(ulong fsid, DateTimeOffset now, TimeSpan life)
    {
        using var authority = ClusterCertificates.CreateAuthority(fsid, now, life);
        using var key = authority.GetECDsaPrivateKey()!;
        return new JoinSecret(authority.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem(), "", default);
    }

    /// <summary>Creates a random join token.</summary>
    public static string CreateToken() => RandomNumberGenerator.GetHexString(2 * TokenBytes, lowercase: true);

    /// <summary>Whether a text has the form of a join token.</summary>
    public static bool IsToken(string text) => text.Length == 2 * TokenBytes && text.All(char.IsAsciiHexDigit);

    /// <summary>Whether a value of the xattr belongs to this volume.</summary>
    public static bool IsFor(ReadOnlySpan<byte> encrypted, ulong fsid) =>
        encrypted.Length >= TextOffset && SecuritySettings.IsSecretOf(encrypted, fsid);

    /// <summary>Decrypts a value of the xattr.</summary>
    /// <exception cref="VolumeException">The token is wrong, or the value is not this volume's or was changed.
    /// </exception>
    public static JoinSecret Decrypt(ReadOnlySpan<byte> encrypted, ulong fsid, string token)
    {
        if (!IsToken(token) || !IsFor(encrypted, fsid))
            throw WrongToken(fsid);
        if (encrypted[0] != Version)
        {
            throw new VolumeException(
                FsError.Unsupported, $"A later release set up the cluster of volume {fsid:x16}. Upgrade this host.");
        }

        byte[] plain = new byte[encrypted.Length - TextOffset];
        using var cipher = CipherOf(token, encrypted[..HeaderBytes]);
        try
        {
            cipher.Decrypt(
                encrypted[HeaderBytes..TagOffset],
                encrypted[TextOffset..],
                encrypted[TagOffset..TextOffset],
                plain,
                encrypted[..HeaderBytes]);
        }
        catch (AuthenticationTagMismatchException)
        {
            throw WrongToken(fsid);
        }

        using var reader = new BinaryReader(new MemoryStream(plain));
        return new JoinSecret(
            reader.ReadString(), reader.ReadString(), reader.ReadString(), reader.ReadBytes(reader.ReadInt32()))
        {
            // Earlier releases neither write nor read it.
            Redfish = reader.BaseStream.Position < plain.Length ? reader.ReadString() : "",
        };
    }

    /// <summary>Returns the value of the xattr.</summary>
    public byte[] Encrypt(ulong fsid, string token)
    {
        using var plain = new MemoryStream();
        using var writer = new BinaryWriter(plain);
        writer.Write(Certificate);
        writer.Write(Key);
        writer.Write(FenceProgram);
        writer.Write(FenceScript.Length);
        writer.Write(FenceScript.Span);
        writer.Write(Redfish);
        byte[] encrypted = new byte[TextOffset + plain.Length];
        var bytes = encrypted.AsSpan();
        bytes[0] = Version;
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[1..], fsid);
        RandomNumberGenerator.Fill(bytes[HeaderBytes..TagOffset]);
        using var cipher = CipherOf(token, bytes[..HeaderBytes]);
        cipher.Encrypt(
            bytes[HeaderBytes..TagOffset],
            plain.ToArray(),
            bytes[TextOffset..],
            bytes[TagOffset..TextOffset],
            bytes[..HeaderBytes]);
        return encrypted;
    }

    /// <summary>Returns the CA with its key; the caller disposes it.</summary>
    public X509Certificate2 LoadAuthority() => X509Certificate2.CreateFromPem(Certificate, Key);

    /// <summary>Keeps the key out of logs.</summary>
    public override string ToString() => nameof(JoinSecret);

    private static AesGcm CipherOf(string token, ReadOnlySpan<byte> header) => new(
        HKDF.DeriveKey(HashAlgorithmName.SHA256, Convert.FromHexString(token), KeyBytes, header.ToArray()), TagBytes);

    private static VolumeException WrongToken(ulong fsid) => new(
        FsError.AccessDenied,
        $"That is not the join token of volume {fsid:x16}. Repeat \"scoutfs cluster init\" on the first host to see "
        + "the token again.");
}

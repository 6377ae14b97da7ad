using System;
using System.Linq;
using System.Security.Cryptography;
using System.Text;
using ScoutFs.Archiver.Age;

namespace ScoutFs.Archiver.Simulation.Oracles;

/// <summary>Decrypts a file as the age specification says. Of the archiver's code it uses only the key.</summary>
internal static class ManualDecryption
{
    /// <summary>Returns null if the file is not for the key.</summary>
    public static byte[]? TryRead(byte[] file, string keyFile)
    {
        if (Encoding.Latin1.GetString(file).Split('\n', 5)
            is not ["age-encryption.org/v1", var stanza, var body, _, var rest])
            return null;
        var key = AgeIdentity.ParseFile(keyFile).Single();
        byte[] share = Convert.FromBase64String(stanza.Split(' ')[2] + "="), payload = file[^rest.Length..];
        try
        {
            byte[] wrapped = Convert.FromBase64String(body + "=");
            byte[] fileKey = Open(
                key.TryAgree(share)!, [.. share, .. key.PublicKey], "age-encryption.org/v1/X25519", 0, wrapped);
            var chunks = payload[16..].Chunk((64 << 10) + 16).ToList();
            return [.. chunks.SelectMany((chunk, at) =>
                Open(fileKey, payload[..16], "payload", (at << 8) | (at == chunks.Count - 1 ? 1 : 0), chunk))];
        }
        catch (AuthenticationTagMismatchException)
        {
            return null;
        }
    }

    private static byte[] Open(byte[] secret, byte[] salt, string label, int counter, byte[] box)
    {
        using var cipher = new ChaCha20Poly1305(
            HKDF.DeriveKey(HashAlgorithmName.SHA256, secret, 32, salt, Encoding.ASCII.GetBytes(label)));
        byte[] nonce = [.. new byte[10], (byte)(counter >> 8), (byte)counter], plain = new byte[box.Length - 16];
        cipher.Decrypt(nonce, box[..^16], box[^16..], plain);
        return plain;
    }
}

using System;
using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text.Json.Serialization;
using ScoutFs.Tape.Format;

namespace ScoutFs.Archiver.TapeStores;

/// <summary>An immutable object with records in the order of their keys, as a tree of compressed blocks.</summary>
/// <param name="Key">Its key in the cache, which no other run has had.</param>
/// <param name="Bytes">Its length.</param>
/// <param name="Sha256">Its checksum.</param>
/// <param name="Root">Its top block.</param>
/// <param name="Height">The number of levels above the blocks with the records.</param>
internal sealed record SortedRun(string Key, long Bytes, string Sha256, SortedRun.Block Root, int Height)
{
    /// <summary>It was recovered from tape, so <see cref="TapePlace.IsUnread"/> applies to all its places.</summary>
    public bool IsUnread { get; init; }

    /// <summary>It as a member of a bundle.</summary>
    [JsonIgnore]
    public BundleEntry Entry => new(Sha256, Bytes, TapeKeys.VersionOfPart(Key), Key);

    /// <summary>The reference to a block. An upper block has one for each child, under the child's last key.</summary>
    /// <param name="Offset">Where it begins in the run.</param>
    /// <param name="Bytes">Its compressed length.</param>
    /// <param name="Digest">The beginning of the SHA-256 of those bytes.</param>
    internal sealed record Block(long Offset, int Bytes, long Digest)
    {
        /// <summary>The reference to some stored bytes.</summary>
        public static Block Of(long offset, ReadOnlySpan<byte> stored) =>
            new(offset, stored.Length, BinaryPrimitives.ReadInt64BigEndian(SHA256.HashData(stored)));

        /// <summary>The reverse of <see cref="ToBytes"/>.</summary>
        public static Block Parse(ReadOnlySpan<byte> bytes) => new(
            BinaryPrimitives.ReadInt64BigEndian(bytes),
            BinaryPrimitives.ReadInt32BigEndian(bytes[8..]),
            BinaryPrimitives.ReadInt64BigEndian(bytes[12..]));

        /// <summary>Its form in an upper block.</summary>
        public byte[] ToBytes()
        {
            byte[] bytes = new byte[20];
            BinaryPrimitives.WriteInt64BigEndian(bytes, Offset);
            BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(8), Bytes);
            BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(12), Digest);
            return bytes;
        }
    }
}

using System;
using System.Buffers.Binary;
using System.Security.Cryptography;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;

namespace ScoutFs.Driver.WinFsp.Security;

/// <summary>The security.NTACL xattr, in which Samba stores a file's Windows security descriptor.</summary>
/// <remarks>It includes a hash of the owner, group, mode and POSIX ACL. If a Linux application has changed any of them,
/// the descriptor is stale and the POSIX permissions apply. Stateless and thread-safe.</remarks>
internal static class NtAcl
{
    private const int WrittenVersion = 4;
    private const uint FirstPointer = 0x20000;
    private const uint SecondPointer = 0x20004;
    private const ushort Sha256 = 1;

    // Offsets in version 4.
    private const int HashTypeOffset = 12;
    private const int DescriptionOffset = 78;
    private const int TimeOffset = 88;
    private const int SystemHashOffset = 96;
    private const int DescriptorOffset = 160;

    private const int SystemHeaderBytes = 28;

    /// <summary>Name of the xattr.</summary>
    public static ReadOnlySpan<byte> XattrName => "security.NTACL"u8;

    /// <summary>Extracts the descriptor from an xattr value; null if it is stale or malformed.</summary>
    /// <param name="value">The xattr's value.</param>
    /// <param name="item">The inode.</param>
    /// <param name="accessAcl">Its POSIX ACL; empty: none.</param>
    /// <param name="defaultAcl">Its default ACL; empty: none.</param>
    public static byte[]? ReadFresh(
        ReadOnlySpan<byte> value, in InodeItem item, ReadOnlySpan<byte> accessAcl, ReadOnlySpan<byte> defaultAcl)
    {
        if (value.Length < 8)
            return null;
        int offset = BinaryPrimitives.ReadUInt16LittleEndian(value) switch
        {
            // Versions 1 and 2 have no hash of the POSIX permissions.
            1 => 8,
            2 => 28,
            WrittenVersion when IsFresh(value, item, accessAcl, defaultAcl) => DescriptorOffset,
            _ => int.MaxValue,
        };
        return value.Length > offset && SecurityParts.TryRead(value[offset..], out var parts, offset)
            ? parts.ToArray()
            : null;
    }

    /// <summary>Extracts the accounts from a stale xattr value.</summary>
    public static FormerAccounts ReadStale(ReadOnlySpan<byte> value) =>
        value.Length > DescriptorOffset && value[0] == WrittenVersion
        && SecurityParts.TryRead(value[DescriptorOffset..], out var parts, DescriptorOffset)
            ? FormerAccounts.Of(parts)
            : FormerAccounts.None;

    /// <summary>Builds the xattr value for a descriptor.</summary>
    /// <param name="descriptor">A valid descriptor.</param>
    /// <param name="item">The inode after the change.</param>
    /// <param name="accessAcl">Its POSIX ACL after the change; empty: none.</param>
    /// <param name="defaultAcl">Its default ACL; empty: none.</param>
    /// <param name="now">The current time, as a FILETIME.</param>
    public static byte[] Write(
        SecurityParts descriptor,
        in InodeItem item,
        ReadOnlySpan<byte> accessAcl,
        ReadOnlySpan<byte> defaultAcl,
        ulong now)
    {
        byte[] parts = descriptor.ToArray(DescriptorOffset);
        byte[] value = new byte[DescriptorOffset + parts.Length];
        BinaryPrimitives.WriteUInt16LittleEndian(value, WrittenVersion);
        BinaryPrimitives.WriteUInt16LittleEndian(value.AsSpan(2), WrittenVersion);
        BinaryPrimitives.WriteUInt32LittleEndian(value.AsSpan(4), FirstPointer);
        BinaryPrimitives.WriteUInt32LittleEndian(value.AsSpan(8), SecondPointer);
        BinaryPrimitives.WriteUInt16LittleEndian(value.AsSpan(HashTypeOffset), Sha256);
        "posix_acl"u8.CopyTo(value.AsSpan(DescriptionOffset));
        BinaryPrimitives.WriteUInt64LittleEndian(value.AsSpan(TimeOffset), now);
        HashSystemAcl(item, accessAcl, defaultAcl, value.AsSpan(SystemHashOffset, SHA256.HashSizeInBytes));
        parts.CopyTo(value, DescriptorOffset);
        return value;
    }

    /// <summary>Serializes the POSIX permissions in the form that Samba hashes.</summary>
    public static byte[] DescribeSystemAcl(
        in InodeItem item, ReadOnlySpan<byte> accessAcl, ReadOnlySpan<byte> defaultAcl)
    {
        bool isDirectory = InodeAccess.IsDirectory(item);
        Span<PosixAclEntry> ofMode = stackalloc PosixAclEntry[3];
        scoped var access = PosixAcl.EntriesOf(accessAcl);
        if (access.IsEmpty)
        {
            ofMode[0] = new PosixAclEntry { Tag = PosixAclEntry.TagUserObj, Perm = (ushort)((item.Mode >> 6) & 7) };
            ofMode[1] = new PosixAclEntry { Tag = PosixAclEntry.TagGroupObj, Perm = (ushort)((item.Mode >> 3) & 7) };
            ofMode[2] = new PosixAclEntry { Tag = PosixAclEntry.TagOther, Perm = (ushort)(item.Mode & 7) };
            access = ofMode;
        }

        var passedOn = isDirectory ? PosixAcl.EntriesOf(defaultAcl) : default;
        const int mostPerEntry = 24;
        const int counts = 16;
        byte[] buffer = new byte[
            SystemHeaderBytes + (2 * counts) + ((access.Length + passedOn.Length) * mostPerEntry)];
        BinaryPrimitives.WriteUInt32LittleEndian(buffer, FirstPointer);
        BinaryPrimitives.WriteUInt32LittleEndian(buffer.AsSpan(4), isDirectory ? SecondPointer : 0);
        BinaryPrimitives.WriteUInt64LittleEndian(buffer.AsSpan(8), item.Uid);
        BinaryPrimitives.WriteUInt64LittleEndian(buffer.AsSpan(16), item.Gid);
        BinaryPrimitives.WriteUInt32LittleEndian(buffer.AsSpan(24), item.Mode);
        int at = SystemHeaderBytes;
        Describe(access, buffer, ref at);
        if (isDirectory)
            Describe(passedOn, buffer, ref at);
        return buffer[..at];
    }

    private static void Describe(ReadOnlySpan<PosixAclEntry> entries, Span<byte> buffer, ref int at)
    {
        BinaryPrimitives.WriteInt32LittleEndian(buffer[at..], entries.Length);
        at = Align(at + sizeof(int));
        BinaryPrimitives.WriteInt32LittleEndian(buffer[at..], entries.Length);
        at += 2 * sizeof(int);
        foreach (ref readonly var entry in entries)
        {
            at = Align(at);
            ushort tag = entry.Tag.Value switch
            {
                PosixAclEntry.TagUser => 1,
                PosixAclEntry.TagUserObj => 2,
                PosixAclEntry.TagGroup => 3,
                PosixAclEntry.TagGroupObj => 4,
                PosixAclEntry.TagOther => 5,
                _ => 6,
            };
            BinaryPrimitives.WriteUInt16LittleEndian(buffer[at..], tag);
            BinaryPrimitives.WriteUInt16LittleEndian(buffer[(at + 2)..], tag);
            at += sizeof(int);
            if (entry.Tag == PosixAclEntry.TagUser || entry.Tag == PosixAclEntry.TagGroup)
            {
                at = Align(at);
                BinaryPrimitives.WriteUInt64LittleEndian(buffer[at..], entry.Id);
                at += sizeof(ulong);
            }

            BinaryPrimitives.WriteUInt32LittleEndian(buffer[at..], entry.Perm);
            at += sizeof(uint);
        }
    }

    /// <summary>Copies a value from <see cref="Write"/>, replacing its timestamp.</summary>
    public static byte[] WithTime(ReadOnlySpan<byte> value, ulong now)
    {
        byte[] copy = value.ToArray();
        BinaryPrimitives.WriteUInt64LittleEndian(copy.AsSpan(TimeOffset), now);
        return copy;
    }

    /// <summary>Whether two values of the written version are equal, apart from the time of storing.</summary>
    public static bool DifferInTimeOnly(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right) =>
        left.Length == right.Length && left.Length >= DescriptorOffset && left[0] == WrittenVersion
        && left[..TimeOffset].SequenceEqual(right[..TimeOffset])
        && left[SystemHashOffset..].SequenceEqual(right[SystemHashOffset..]);

    private static bool IsFresh(
        ReadOnlySpan<byte> value, in InodeItem item, ReadOnlySpan<byte> accessAcl, ReadOnlySpan<byte> defaultAcl)
    {
        if (value.Length < DescriptorOffset
            || BinaryPrimitives.ReadUInt16LittleEndian(value[HashTypeOffset..]) != Sha256)
        {
            return false;
        }

        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        HashSystemAcl(item, accessAcl, defaultAcl, hash);
        return value.Slice(SystemHashOffset, hash.Length).SequenceEqual(hash);
    }

    private static void HashSystemAcl(
        in InodeItem item, ReadOnlySpan<byte> accessAcl, ReadOnlySpan<byte> defaultAcl, Span<byte> hash) =>
        SHA256.HashData(DescribeSystemAcl(item, accessAcl, defaultAcl), hash);

    private static int Align(int offset) => (offset + 7) & ~7;
}

using System;
using System.Buffers.Binary;

namespace ScoutFs.Driver.WinFsp.Security;

/// <summary>The components of a self-relative security descriptor.</summary>
internal readonly ref struct SecurityParts
{
    /// <summary>Size of the header.</summary>
    public const int HeaderBytes = 20;

    /// <summary>SE_DACL_PRESENT. Without a DACL, all users have full access.</summary>
    public const ushort HasDacl = 0x4;

    /// <summary>SE_DACL_PROTECTED: the DACL inherits nothing from the parent directory.</summary>
    public const ushort IsDaclProtected = 0x1000;

    private const ushort IsSelfRelative = 0x8000;
    private const ushort DaclBits = 0x140c;
    private const ushort SaclBits = 0x2830;

    // The AUTO_INHERIT_REQ bits are requests, not state of the file.
    private const ushort Requests = 0x300;

    /// <summary>Control flags.</summary>
    public ushort Control { get; init; }

    /// <summary>Owner; empty: none.</summary>
    public ReadOnlySpan<byte> Owner { get; init; }

    /// <summary>Group; empty: none.</summary>
    public ReadOnlySpan<byte> Group { get; init; }

    /// <summary>The audit ACL; empty: none.</summary>
    public ReadOnlySpan<byte> Sacl { get; init; }

    /// <summary>The discretionary ACL; empty: none.</summary>
    public ReadOnlySpan<byte> Dacl { get; init; }

    /// <summary>Parses a descriptor; false if it is malformed.</summary>
    /// <param name="bytes">The descriptor.</param>
    /// <param name="parts">Its components, as slices of the input.</param>
    /// <param name="shiftBytes">Subtracted from each stored offset.</param>
    public static bool TryRead(ReadOnlySpan<byte> bytes, out SecurityParts parts, int shiftBytes = 0)
    {
        parts = default;
        if (bytes.Length < HeaderBytes || bytes[0] != 1)
            return false;
        ushort control = BinaryPrimitives.ReadUInt16LittleEndian(bytes[2..]);
        bool isValid = TryTake(bytes, 4, shiftBytes, out var owner) & TryTake(bytes, 8, shiftBytes, out var group)
            & TryTake(bytes, 12, shiftBytes, out var sacl) & TryTake(bytes, 16, shiftBytes, out var dacl);
        parts = new SecurityParts
        {
            Control = control,
            Owner = Sid.Take(owner),
            Group = Sid.Take(group),
            Sacl = AclEntries.Take(sacl),
            Dacl = AclEntries.Take(dacl),
        };

        // Every component that is present must be well formed.
        return isValid && parts.Owner.IsEmpty == owner.IsEmpty && parts.Group.IsEmpty == group.IsEmpty
            && parts.Sacl.IsEmpty == sacl.IsEmpty && parts.Dacl.IsEmpty == dacl.IsEmpty;
    }

    /// <summary>Returns a copy with the given sections taken from another descriptor.</summary>
    public SecurityParts With(SecuritySections sections, SecurityParts other)
    {
        bool hasDacl = (sections & SecuritySections.Dacl) != 0;
        bool hasSacl = (sections & SecuritySections.Sacl) != 0;
        int taken = (hasDacl ? DaclBits : 0) | (hasSacl ? SaclBits : 0);
        return new SecurityParts
        {
            Control = (ushort)((Control & ~(taken | Requests)) | (other.Control & taken)),
            Owner = (sections & SecuritySections.Owner) != 0 ? other.Owner : Owner,
            Group = (sections & SecuritySections.Group) != 0 ? other.Group : Group,
            Sacl = hasSacl ? AclEntries.Resolve(other.Sacl) : Sacl,
            Dacl = hasDacl ? AclEntries.Resolve(other.Dacl) : Dacl,
        };
    }

    /// <summary>Serializes a self-relative descriptor.</summary>
    /// <param name="shiftBytes">Added to each stored offset.</param>
    public byte[] ToArray(int shiftBytes = 0)
    {
        byte[] bytes = new byte[HeaderBytes + Owner.Length + Group.Length + Sacl.Length + Dacl.Length];
        bytes[0] = 1;
        BinaryPrimitives.WriteUInt16LittleEndian(bytes.AsSpan(2), (ushort)(Control | IsSelfRelative));
        int at = HeaderBytes;
        Put(bytes, 4, ref at, shiftBytes, Owner);
        Put(bytes, 8, ref at, shiftBytes, Group);
        Put(bytes, 12, ref at, shiftBytes, Sacl);
        Put(bytes, 16, ref at, shiftBytes, Dacl);
        return bytes;
    }

    private static bool TryTake(ReadOnlySpan<byte> bytes, int field, int shiftBytes, out ReadOnlySpan<byte> part)
    {
        part = default;
        long offset = BinaryPrimitives.ReadUInt32LittleEndian(bytes[field..]);
        if (offset == 0)
            return true;
        offset -= shiftBytes;
        if (offset < HeaderBytes || offset >= bytes.Length)
            return false;
        part = bytes[(int)offset..];
        return true;
    }

    private static void Put(byte[] bytes, int field, ref int at, int shiftBytes, ReadOnlySpan<byte> part)
    {
        if (part.IsEmpty)
            return;
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(field), at + shiftBytes);
        part.CopyTo(bytes.AsSpan(at));
        at += part.Length;
    }
}

/// <summary>The sections of a descriptor to set. The values match .NET's AccessControlSections.</summary>
[Flags]
internal enum SecuritySections
{
    None = 0,
    Sacl = 1,
    Dacl = 2,
    Owner = 4,
    Group = 8,
}

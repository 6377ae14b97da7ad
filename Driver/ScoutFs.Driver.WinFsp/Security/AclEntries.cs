using System;
using System.Buffers.Binary;

namespace ScoutFs.Driver.WinFsp.Security;

/// <summary>An access control entry (ACE) of a Windows ACL.</summary>
internal readonly ref struct AclEntry
{
    /// <summary>ACCESS_ALLOWED_ACE_TYPE.</summary>
    public const byte Allow = 0;

    /// <summary>ACCESS_DENIED_ACE_TYPE, which overrides later allow entries.</summary>
    public const byte Deny = 1;

    /// <summary>OBJECT_INHERIT_ACE | CONTAINER_INHERIT_ACE.</summary>
    public const byte InheritsAll = 0x3;

    /// <summary>INHERIT_ONLY_ACE: the entry does not apply to the directory itself.</summary>
    public const byte InheritOnly = 0x8;

    /// <summary>INHERITED_ACE: the entry was inherited from the parent directory.</summary>
    public const byte IsInherited = 0x10;

    /// <summary>ACE type. There are other types besides allow and deny.</summary>
    public byte Type { get; init; }

    /// <summary>Its flags.</summary>
    public byte Flags { get; init; }

    /// <summary>Rights.</summary>
    public AccessRights Rights { get; init; }

    /// <summary>The trustee; empty for types other than allow and deny.</summary>
    public ReadOnlySpan<byte> Sid { get; init; }
}

/// <summary>Enumerates the entries of a Windows ACL.</summary>
internal ref struct AclEntries
{
    private const int HeaderBytes = 8;
    private const int EntryHeaderBytes = 8;
    private const int LengthOffset = 2;
    private const int RightsOffset = 4;
    private const byte Revision = 2;

    private ReadOnlySpan<byte> _rest;

    private AclEntries(ReadOnlySpan<byte> rest) => _rest = rest;

    /// <summary>The current entry.</summary>
    public AclEntry Current { get; private set; }

    /// <summary>Enumerates an ACL. An empty span has no entries.</summary>
    public static AclEntries Of(ReadOnlySpan<byte> acl) => new(acl.IsEmpty ? acl : acl[HeaderBytes..]);

    /// <summary>Returns the ACL at the start of a buffer; empty if it is missing or malformed.</summary>
    public static ReadOnlySpan<byte> Take(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < HeaderBytes)
            return default;
        int length = BinaryPrimitives.ReadUInt16LittleEndian(bytes[2..]);
        if (length < HeaderBytes || length > bytes.Length)
            return default;
        var acl = bytes[..length];
        int count = BinaryPrimitives.ReadUInt16LittleEndian(bytes[4..]);
        var entries = Of(acl);
        while (entries.MoveNext())
            count--;
        return count == 0 ? acl : default;
    }

    /// <summary>Maps the generic rights of an ACL to specific ones, except in inherit-only entries.</summary>
    public static ReadOnlySpan<byte> Resolve(ReadOnlySpan<byte> acl)
    {
        byte[]? resolved = null;
        int at = HeaderBytes;
        foreach (var entry in Of(acl))
        {
            var rights = (entry.Flags & AclEntry.InheritOnly) == 0 ? GenericRights.Resolve(entry.Rights) : entry.Rights;
            if (rights != entry.Rights)
            {
                resolved ??= acl.ToArray();
                BinaryPrimitives.WriteUInt32LittleEndian(resolved.AsSpan(at + RightsOffset), (uint)rights);
            }

            at += BinaryPrimitives.ReadUInt16LittleEndian(acl[(at + LengthOffset)..]);
        }

        return resolved ?? acl;
    }

    /// <summary>For foreach.</summary>
    public readonly AclEntries GetEnumerator() => this;

    /// <summary>Advances to the next entry; false at the end or at a malformed entry.</summary>
    public bool MoveNext()
    {
        if (_rest.Length < EntryHeaderBytes)
            return false;
        int length = BinaryPrimitives.ReadUInt16LittleEndian(_rest[2..]);
        if (length < EntryHeaderBytes || length > _rest.Length)
            return false;
        byte type = _rest[0];
        var sid = type <= AclEntry.Deny ? Sid.Take(_rest[EntryHeaderBytes..length]) : default;
        Current = new AclEntry
        {
            Type = type,
            Flags = _rest[1],
            Rights = (AccessRights)BinaryPrimitives.ReadUInt32LittleEndian(_rest[4..]),
            Sid = sid,
        };
        _rest = _rest[length..];
        return type > AclEntry.Deny || !sid.IsEmpty;
    }

    /// <summary>Builds an ACL.</summary>
    public ref struct Builder(Span<byte> buffer)
    {
        private readonly Span<byte> _buffer = buffer;
        private int _used = HeaderBytes;
        private ushort _count;

        /// <summary>Adds an entry, unless its access mask is empty.</summary>
        public void Add(byte type, byte flags, AccessRights rights, ReadOnlySpan<byte> sid)
        {
            if (rights == AccessRights.None)
                return;
            var entry = _buffer.Slice(_used, EntryHeaderBytes + sid.Length);
            entry[0] = type;
            entry[1] = flags;
            BinaryPrimitives.WriteUInt16LittleEndian(entry[2..], (ushort)entry.Length);
            BinaryPrimitives.WriteUInt32LittleEndian(entry[4..], (uint)rights);
            sid.CopyTo(entry[EntryHeaderBytes..]);
            _used += entry.Length;
            _count++;
        }

        /// <summary>The ACL.</summary>
        public readonly ReadOnlySpan<byte> Build()
        {
            _buffer[..HeaderBytes].Clear();
            _buffer[0] = Revision;
            BinaryPrimitives.WriteUInt16LittleEndian(_buffer[2..], (ushort)_used);
            BinaryPrimitives.WriteUInt16LittleEndian(_buffer[4..], _count);
            return _buffer[.._used];
        }
    }
}

using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Metadump;

/// <summary>Invents xattr names, so that their hashes are in the same order as the original ones.</summary>
/// <remarks>
/// <para>A name keeps its length, its namespace, its scoutfs tags, and the numbers that totl and indx interpret. Equal
/// names stay equal on all inodes. Each name gets the smallest hash that it can have above that of its predecessor,
/// which leaves room for the names that cannot change. Four free bytes can produce any CRC.</para>
/// <para>Until <see cref="Assign"/> is called, the methods only record their arguments. Not thread-safe.</para>
/// </remarks>
/// <param name="prng">Fills the names.</param>
internal sealed class XattrNames(Prng prng)
{
    private const uint Polynomial = 0x82f63b78;

    private static readonly string[] Namespaces = ["user.", "trusted.", "security.", "system.", "scoutfs."];
    private static readonly string[] Tags = ["hide.", "indx.", "srch.", "totl."];
    private static readonly string[] Acls = ["system.posix_acl_access", "system.posix_acl_default"];
    private static readonly ulong[] AclHashes = [.. Acls.Select(static name => (ulong)HashOf(name))];

    // Names are Latin-1, which maps bytes to characters one to one.
    private readonly Dictionary<string, byte[]> _names = new(StringComparer.Ordinal);
    private readonly Dictionary<uint, uint> _hashes = [];
    private readonly Dictionary<ulong, ulong> _srchHashes = [];
    private bool _isAssigned;

    /// <summary>Returns the new hash of a key.</summary>
    public ulong MapHash(ulong hash)
    {
        if (hash > uint.MaxValue)
            return hash;
        if (!_isAssigned)
            _hashes[(uint)hash] = 0;
        return _hashes.TryGetValue((uint)hash, out uint mapped) ? mapped : throw MetadataDump.VolumeChanged();
    }

    /// <summary>Returns the new hash of a srch entry, after <see cref="Assign"/>.</summary>
    public ulong MapSrchHash(ulong hash)
    {
        // Entries outlive the names of deleted xattrs.
        if (!_srchHashes.TryGetValue(hash, out ulong mapped))
            _srchHashes[hash] = mapped = prng.NextUInt64();
        return mapped;
    }

    /// <summary>Replaces the name in a part of an xattr, and zeroes the value unless the format interprets
    /// it.</summary>
    public void Rewrite(in ItemKey key, Span<byte> part)
    {
        int headerBytes = Disk.SizeOf<XattrHeader>();
        if (key.Fourth > 0 || part.Length < headerBytes)
        {
            if (!AclHashes.Contains(key.Second.Value))
                part.Clear();
            return;
        }

        var name = part[headerBytes..Math.Min(part.Length, headerBytes + Disk.Ref<XattrHeader>(part).NameLen)];
        var value = part[(headerBytes + name.Length)..];
        string text = Encoding.Latin1.GetString(name);
        if (XattrName.TagsOf(name).HasFlag(XattrTags.Totl))
            KeepNumber(value);
        else if (!Acls.Contains(text))
            value.Clear();
        if (!_isAssigned)
            (_names[text], _hashes[XattrName.Hash(name)]) = ([], 0);
        (_names.GetValueOrDefault(text) ?? throw MetadataDump.VolumeChanged()).CopyTo(name);
    }

    /// <summary>Ends the recording and chooses the names.</summary>
    public void Assign()
    {
        var byHash = _names.Keys.Order(StringComparer.Ordinal).ToLookup(HashOf);
        uint min = 0;
        foreach (uint hash in _hashes.Keys.Order().ToArray())
        {
            Name[] names = [.. byHash[hash].Select(Split)];
            _hashes[hash] = Choose(names, min, hash);
            min = _hashes[hash] + 1;
            foreach (var name in names)
            {
                _names[name.Original] = name.Bytes;
                if (XattrName.TagsOf(name.Bytes).HasFlag(XattrTags.Srch))
                    _srchHashes[XattrName.SrchHash(BytesOf(name.Original))] = XattrName.SrchHash(name.Bytes);
            }
        }

        _isAssigned = true;
    }

    private static byte[] BytesOf(string name) => Encoding.Latin1.GetBytes(name);

    private static uint HashOf(string name) => XattrName.Hash(BytesOf(name));

    // Linux scoutfs reads the number up to a NUL, and ignores a newline before it (format §10.9).
    private static void KeepNumber(Span<byte> value)
    {
        int end = value.IndexOf((byte)0) is >= 0 and var nul ? nul : value.Length;
        value[end..].Clear();
        if (!XattrName.TryParseNumber(value[..end].TrimEnd((byte)'\n'), out _))
            value[..end].Fill((byte)'?');
    }

    private static Name Split(string name)
    {
        byte[] bytes = BytesOf(name);
        int start = Array.Find(Namespaces, prefix => name.StartsWith(prefix, StringComparison.Ordinal))?.Length ?? 0;
        var tags = XattrName.TagsOf(bytes);
        while (tags != XattrTags.None && start + 5 <= name.Length && Tags.Contains(name.Substring(start, 5)))
            start += 5;
        int end = name.Length;
        int numbers = tags.HasFlag(XattrTags.Totl) && XattrName.TryParseTotal(bytes, out _, out _, out _) ? 3
            : tags.HasFlag(XattrTags.Indx) && XattrName.TryParseIndex(bytes, out _, out _) ? 2
            : 0;
        for (; numbers > 0; numbers--)
            end = name.LastIndexOf('.', end - 1);
        return new Name(name, bytes, start, Acls.Contains(name) ? 0 : Math.Max(0, end - start));
    }

    // A dot could create a tag or a field.
    private static bool IsAllowed(byte character) => character is not (0 or (byte)'.');

    // Returns the register before a byte, given the register after it.
    private static uint Undo(uint register, byte character)
    {
        for (int bit = 0; bit < 8; bit++)
            register = register >> 31 != 0 ? ((register ^ Polynomial) << 1) | 1 : register << 1;
        return register ^ character;
    }

    // Tries every value of one or two free bytes. The original name is among them, unless it has a dot.
    private static uint ChooseShort(Name name, uint min, uint max)
    {
        byte[] candidate = [.. name.Bytes];
        for (int value = 0; value < 1 << (8 * name.FreeCount); value++)
        {
            candidate[name.FreeStart + name.FreeCount - 1] = (byte)(value >> 8);
            candidate[name.FreeStart] = (byte)value;
            if (!IsAllowed(candidate[name.FreeStart]) || !IsAllowed(candidate[name.FreeStart + name.FreeCount - 1])
                || XattrName.Hash(candidate) is var hash && (hash < min || hash >= max))
            {
                continue;
            }

            max = XattrName.Hash(candidate);
            candidate.CopyTo(name.Bytes, 0);
        }

        return max;
    }

    // Changes names that share the hash max so that they share one in min..max, and returns it.
    private uint Choose(Name[] names, uint min, uint max)
    {
        if (names is [{ FreeCount: 1 or 2 } one])
            return ChooseShort(one, min, max);
        int needed = names.Length == 1 && names[0].FreeStart > 0 ? 3 : 4;
        for (uint hash = min; hash < max && Array.TrueForAll(names, name => name.FreeCount >= needed); hash++)
        {
            if (Array.TrueForAll(names, name => TryForce(name, hash)))
                return hash;
        }

        foreach (var name in names)
        {
            BytesOf(name.Original).CopyTo(name.Bytes, 0);
            while (name.FreeCount > 4 && !TryForce(name, max))
            {
                // Another filler gives other forced bytes.
            }
        }

        return max;
    }

    // Solves for the last four free bytes. If there are only three, the byte before them must happen to fit.
    private bool TryForce(Name name, uint hash)
    {
        byte[] bytes = name.Bytes;
        int window = name.FreeStart + name.FreeCount - 4;
        for (int i = name.FreeStart; i < window; i++)
            bytes[i] = EntryNames.Letters[prng.NextInt32(EntryNames.Letters.Length)];
        for (int i = bytes.Length - 1; i >= window; i--)
            hash = Undo(hash, i < window + 4 ? (byte)0 : bytes[i]);
        uint forced = hash ^ Crc32C.Compute(bytes.AsSpan(0, window));
        for (int i = window; i < window + 4; i++, forced >>= 8)
        {
            if (i < name.FreeStart ? bytes[i] != (byte)forced : !IsAllowed((byte)forced))
                return false;
            bytes[i] = (byte)forced;
        }

        return true;
    }

    private sealed record Name(string Original, byte[] Bytes, int FreeStart, int FreeCount);
}

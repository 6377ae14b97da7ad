using System;
using System.Collections.Frozen;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;

namespace ScoutFs.Driver.WinFsp.Security;

/// <summary>A domain that the machine's own trusts, and where the numbers of its users begin.</summary>
/// <param name="Sid">"S-1-5-21-a-b-c".</param>
/// <param name="Offset">What is added to the last number of an identifier.</param>
public readonly record struct TrustedDomain(string Sid, uint Offset);

/// <summary>What a directory service says of users and groups: numbers of their own (RFC 2307), and where those of
/// other domains begin.</summary>
/// <remarks>Read as a whole, so that nobody who opens a file waits for a directory. Immutable.</remarks>
public sealed class DirectoryIds
{
    // The numbers of the own domain begin there.
    private const uint MinOffset = 0x100000;

    private const uint OffsetOfOthers = 0xfe500000;

    private readonly FrozenDictionary<(string Sid, bool IsGroup), uint> _ids;
    private readonly FrozenDictionary<(uint Id, bool IsGroup), byte[]> _sids;
    private readonly ImmutableArray<(byte[] Sid, uint Offset)> _domains;

    /// <summary>Takes what was read.</summary>
    /// <param name="entries">Users and groups with numbers. Of several with one number the first counts.</param>
    /// <param name="domains">Trusted domains.</param>
    /// <exception cref="ArgumentException">One of the identifiers is none.</exception>
    public DirectoryIds(IEnumerable<IdMapEntry> entries, IEnumerable<TrustedDomain> domains)
    {
        var ids = new Dictionary<(string, bool), uint>();
        var sids = new Dictionary<(uint, bool), byte[]>();
        foreach (var entry in entries)
        {
            byte[] sid = Sid.Parse(entry.Sid);
            if (sids.TryAdd((entry.Id, entry.IsGroup), sid))
                _ = ids.TryAdd((KeyOf(sid), entry.IsGroup), entry.Id);
        }

        _ids = ids.ToFrozenDictionary();
        _sids = sids.ToFrozenDictionary();

        // Offsets that would lead into the numbers of others are replaced by one that Windows never gives.
        _domains = [.. domains.Select(static domain => (
            Sid.Parse(domain.Sid), domain.Offset < MinOffset ? OffsetOfOthers : domain.Offset))];
    }

    /// <summary>Without a directory.</summary>
    public static DirectoryIds None { get; } = new([], []);

    /// <summary>An identifier as directories store it, in bytes, as text: "S-1-5-21-…"; null: it is none.</summary>
    public static string? ReadSid(ReadOnlySpan<byte> bytes)
    {
        var sid = Sid.Take(bytes);
        return sid.Length == bytes.Length && !sid.IsEmpty ? Sid.ToText(sid) : null;
    }

    /// <summary>Users and groups that it knows.</summary>
    public int Count => _sids.Count;

    /// <summary>Number of a user or group; null: the directory gives him none.</summary>
    internal uint? IdOf(ReadOnlySpan<byte> sid, bool isGroup)
    {
        if (_ids.Count > 0 && _ids.TryGetValue((KeyOf(sid), isGroup), out uint id))
            return id;
        foreach (var domain in _domains)
        {
            if (Sid.IsInDomain(sid, domain.Sid) && Sid.LastNumberOf(sid) <= uint.MaxValue - domain.Offset)
                return domain.Offset + Sid.LastNumberOf(sid);
        }

        return null;
    }

    /// <summary>Who has a number; null: nobody that the directory knows.</summary>
    internal byte[]? SidOf(uint id, bool isGroup)
    {
        if (_sids.TryGetValue((id, isGroup), out byte[]? sid))
            return sid;

        // The domain whose numbers begin last before it.
        var found = default((byte[] Sid, uint Offset));
        foreach (var domain in _domains)
        {
            if (domain.Offset <= id && domain.Offset >= found.Offset)
                found = domain;
        }

        return found.Sid is null ? null : Sid.WithNumber(found.Sid, id - found.Offset);
    }

    private static string KeyOf(ReadOnlySpan<byte> sid) => Convert.ToHexString(sid);
}

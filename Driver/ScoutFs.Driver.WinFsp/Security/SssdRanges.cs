using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Globalization;
using System.Numerics;
using System.Text;

namespace ScoutFs.Driver.WinFsp.Security;

/// <summary>The ID ranges of SSSD with its default settings (sssd-ad(5), "ID MAPPING").</summary>
/// <remarks>A hash of the domain's SID selects one of 10,000 slices of 200,000 IDs, or else the next free one. Each
/// further 200,000 RIDs get a slice in the same way, or none if other such RIDs have it.</remarks>
internal static class SssdRanges
{
    private const uint SliceIds = 200_000;
    private const uint SliceCount = 10_000;

    // SSSD cannot find the account of an ID in a later slice until it has seen that account's SID.
    private const uint SlicesPerDomain = 11;

    /// <summary>Returns the ranges of domains. If two hash to one slice, the first gets it.</summary>
    public static IdRange[] Of(string[] domains)
    {
        List<IdRange> ranges = [];
        Dictionary<uint, uint> firstRids = [];
        for (uint rid = 0; rid < SlicesPerDomain * SliceIds; rid += SliceIds)
        {
            for (int i = 0; i < domains.Length && firstRids.Count < SliceCount; i++)
            {
                string name = rid == 0 ? domains[i] : $"{domains[i]}-{rid.ToString(CultureInfo.InvariantCulture)}";
                uint slice = Murmur3(name) % SliceCount;
                while (firstRids.TryGetValue(slice, out uint other) && other == 0)
                    slice = (slice + 1) % SliceCount;
                uint first = (slice + 1) * SliceIds;
                if (firstRids.TryAdd(slice, rid))
                    ranges.Add(new IdRange(Sid.Parse(domains[i]), rid, first, first + SliceIds - 1));
            }
        }

        return [.. ranges];
    }

    // The 32-bit MurmurHash3, with SSSD's seed.
    private static uint Murmur3(string text)
    {
        byte[] padded = Encoding.ASCII.GetBytes(text + "\0\0\0");
        uint hash = 0xdeadbeef;
        unchecked
        {
            for (int offset = 0; offset < text.Length; offset += sizeof(uint))
            {
                uint word = BinaryPrimitives.ReadUInt32LittleEndian(padded.AsSpan(offset));
                hash ^= BitOperations.RotateLeft(word * 0xcc9e2d51, 15) * 0x1b873593;
                if (offset + sizeof(uint) <= text.Length)
                    hash = (BitOperations.RotateLeft(hash, 13) * 5) + 0xe6546b64;
            }

            hash ^= (uint)text.Length;
            hash = (hash ^ (hash >> 16)) * 0x85ebca6b;
            hash = (hash ^ (hash >> 13)) * 0xc2b2ae35;
            return hash ^ (hash >> 16);
        }
    }
}

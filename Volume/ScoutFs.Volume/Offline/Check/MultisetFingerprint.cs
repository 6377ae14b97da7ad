using System;
using System.Runtime.CompilerServices;

namespace ScoutFs.Volume.Offline.Check;

/// <summary>Compares two multisets of any size in 32 KiB, and narrows down where they differ.</summary>
/// <remarks>
/// <para>Each member of one multiset adds its keyed digest (<see cref="KeyedDigest"/>) to one of 4096 sums, and each
/// member of the other subtracts its digest. Equal multisets leave all sums zero, regardless of order. Otherwise every
/// bucket that contains a difference has a nonzero sum, except with a probability of about 2^-52, and only the members
/// of those buckets need to be compared individually. The sums can also be used with XOR, so that duplicate members
/// cancel out.</para>
/// <para>Choose the bucket by object rather than by member, so that the members of one object share a bucket. Not
/// thread-safe. Does not allocate after construction.</para>
/// </remarks>
public sealed class MultisetFingerprint
{
    /// <summary>Number of sums.</summary>
    public const int Buckets = 4096;

    private const int BucketShift = 52;

    private readonly ulong[] _sums = new ulong[Buckets];

    /// <summary>Members added, subtracted and toggled so far.</summary>
    public ulong Members { get; private set; }

    /// <summary>True if the digests of both multisets match.</summary>
    public bool IsZero => !_sums.AsSpan().ContainsAnyExcept(0UL);

    /// <summary>Buckets in which the multisets differ.</summary>
    public int MismatchCount => Buckets - _sums.AsSpan().Count(0UL);

    /// <summary>The bucket for an object, chosen by its digest.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int BucketOf(ulong objectDigest) => (int)(objectDigest >> BucketShift);

    /// <summary>Adds a member of the first multiset.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Add(int bucket, ulong digest)
    {
        _sums[bucket] += digest;
        Members++;
    }

    /// <summary>Adds a member of the second multiset.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Subtract(int bucket, ulong digest)
    {
        _sums[bucket] -= digest;
        Members++;
    }

    /// <summary>Adds a member to, or removes it from, the difference of two sets.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Toggle(int bucket, ulong digest)
    {
        _sums[bucket] ^= digest;
        Members++;
    }

    /// <summary>True when the multisets differ in a bucket.</summary>
    public bool IsMismatch(int bucket) => _sums[bucket] != 0;
}

using System;

namespace ScoutFs.Testing.Archive;

/// <summary>One write of an object. Immutable.</summary>
/// <param name="bytes">What the medium has.</param>
/// <param name="volume">The volume whose archiver wrote it.</param>
internal sealed class SimObject(byte[] bytes, int volume)
{
    public byte[] Stored { get; } = bytes;

    /// <summary>What can be read of it with the store's key.</summary>
    public byte[] Bytes { get; init; } = bytes;

    public DateTimeOffset Written { get; init; }

    /// <summary>Unique among the writes of its store.</summary>
    public int Version { get; init; }

    public int Volume { get; } = volume;

    /// <summary>The offset of a corrupt byte or a bad sector; null: it is intact.</summary>
    public int? DamagedAt { get; private init; }

    public bool IsUnreadable { get; private init; }

    /// <summary>The same bytes, as another program writes them again.</summary>
    public SimObject CopyAs(int version, DateTimeOffset time) =>
        new(Stored, Volume) { Bytes = Bytes, Written = time, Version = version, DamagedAt = DamagedAt };

    public SimObject Damage(int offset, bool isUnreadable)
    {
        byte[] damaged = [.. Stored];
        damaged[offset] ^= 1;
        return new SimObject(damaged, Volume)
        {
            Bytes = Bytes == Stored ? damaged : [],
            Written = Written,
            Version = Version,
            DamagedAt = offset,
            IsUnreadable = isUnreadable,
        };
    }
}

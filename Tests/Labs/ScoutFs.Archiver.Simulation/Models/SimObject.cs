namespace ScoutFs.Archiver.Simulation.Models;

/// <summary>One write of an object. Immutable.</summary>
/// <param name="bytes">What the medium has.</param>
/// <param name="volume">The volume whose archiver wrote it.</param>
internal sealed class SimObject(byte[] bytes, int volume)
{
    public byte[] Bytes { get; } = bytes;

    public int Volume { get; } = volume;

    /// <summary>The offset of a corrupt byte or a bad sector; null: it is intact.</summary>
    public int? DamagedAt { get; private init; }

    public bool IsUnreadable { get; private init; }

    public SimObject Damage(int offset, bool isUnreadable)
    {
        byte[] damaged = [.. Bytes];
        damaged[offset] ^= 1;
        return new SimObject(damaged, Volume) { DamagedAt = offset, IsUnreadable = isUnreadable };
    }
}

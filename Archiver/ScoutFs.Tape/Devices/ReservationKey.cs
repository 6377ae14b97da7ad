using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace ScoutFs.Tape.Devices;

/// <summary>The key of a persistent reservation, which names a store. See docs/reference/tape-format.md.</summary>
/// <param name="Value">What the drive stores.</param>
public readonly record struct ReservationKey(ulong Value)
{
    private const ulong StoreBits = 0xffff_fff0_0000_0000, SettingsBits = 0xf_ffff_f000, MoverBits = 0xfff;

    /// <summary>Creates the key of one mover.</summary>
    /// <param name="storeId">The store's ID; null while its cache is lost.</param>
    /// <param name="settings">Describes the store's configuration, which identifies it during that time.</param>
    /// <param name="random">Distinguishes the movers of the store.</param>
    public static ReservationKey Of(string? storeId, string settings, ulong random) => new(
        (storeId is null ? 0 : Hash(storeId) & StoreBits) | (Hash(settings) & SettingsBits) | (random & MoverBits) | 1);

    /// <summary>Whether another key names the same store.</summary>
    public bool HasSameStore(ulong other) =>
        ((Value ^ other) & ((Value & StoreBits) == 0 || (other & StoreBits) == 0 ? SettingsBits : StoreBits)) == 0;

    private static ulong Hash(string text) =>
        BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
}

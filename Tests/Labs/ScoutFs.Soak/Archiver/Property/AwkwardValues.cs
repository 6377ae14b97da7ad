using System;
using System.Linq;
using System.Text;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Archiver.Property;

/// <summary>Names, sizes, times and attributes at the limits of what a volume holds. Names are byte strings.</summary>
internal static class AwkwardValues
{
    /// <summary>A block of the data device.</summary>
    public const int BlockBytes = 4096;

    /// <summary>A piece of a large copy, as the manual gives it.</summary>
    public const int PieceBytes = 16 << 20;

    /// <summary>The largest value of an extended attribute.</summary>
    public const int MaxXattrBytes = 65535;

    private static readonly string[] Names =
    [
        "a", "A", "-rf", "--config", " ", "...", "dot.", "two words ", "CON", "a:b", "back\\slash", "\\xff", "\\u0041",
        "%41", "\"quoted\"", "it's", "*", "?", "{0}", "line\nfeed", "return\r", "tab\t", "\x1b[2J", "\x01", "\x7f",
        "\xff", "\xfe", "\x80", "caf\xe9", "\xc3", "\xc0\xaf", "\xed\xa0\x80", "\xed\xb3\xbf", "\xf4\x90\x80\x80",
        ByteStrings.Of("caf\u00e9"), ByteStrings.Of("cafe\u0301"), ByteStrings.Of("\ufffd"), ByteStrings.Of("\ufeffa"),
        ByteStrings.Of("\uf0ff"), ByteStrings.Of("\u202e\u2028"), ByteStrings.Of("\U0001F4BE"), "PaxHeaders.0",
        new('n', 100), new('n', 101), new('n', 255), new('\xff', 255), ByteStrings.Of(new('\u20ac', 85)),
    ];

    private static readonly long[] CommonSeconds =
        [0, -1, 1, 1_000_000_000, int.MinValue, int.MaxValue, 1L << 31, 1L << 32, 1L << 33, -11_644_473_601];

    private static readonly long[] ExtremeSeconds =
        [-70_000_000_000, -62_135_596_801, 253_402_300_800, 1L << 53, long.MinValue, long.MaxValue];

    /// <summary>A directory entry.</summary>
    public static string Name(Prng prng) => prng.NextInt32(8) switch
    {
        < 4 => prng.Pick(Names),
        4 => RandomName(prng, 1 + prng.NextInt32(40)),
        5 when prng.OneIn(2) => $"f{prng.NextInt32(100)}{ArchivePolicy.ExcludedSuffix}",
        _ => $"f{prng.NextInt32(100)}",
    };

    /// <summary>The length of a small file: mostly at or beside a power of two, as the limits of formats are.</summary>
    public static int Size(Prng prng) => prng.NextInt32(20) switch
    {
        0 => prng.NextInt32(3),
        1 => Near(prng, 1 << (17 + prng.NextInt32(4))),
        < 11 => Near(prng, 1 << (9 + prng.NextInt32(8))),
        _ => 1 + prng.NextInt32(20_000),
    };

    /// <summary>A limit, or one byte more or less.</summary>
    public static int Near(Prng prng, int limit) => limit - 1 + prng.NextInt32(3);

    /// <summary>An offset in a sparse file.</summary>
    public static long FarOffset(Prng prng) =>
        prng.Pick([3L * BlockBytes, 1L << 20, PieceBytes, 2L * PieceBytes, 5L * PieceBytes, 1L << 32, 1L << 40])
        + prng.Pick([-BlockBytes, -1, 0, 1, BlockBytes]);

    /// <summary>Seconds and nanoseconds since 1970.</summary>
    public static (long Seconds, long Nanoseconds) Time(Prng prng, bool isExtreme) =>
        (prng.Pick(isExtreme ? ExtremeSeconds : CommonSeconds), prng.Pick([0, 1, 123_456_789, 999_999_999]));

    /// <summary>A UID or GID.</summary>
    public static uint Owner(Prng prng) => prng.Pick([0u, 1000u, 65534u, 65535u, 1u << 21, 1u << 31, ~1u]);

    /// <summary>The target of a symbolic link.</summary>
    public static string Target(Prng prng) =>
        prng.NextInt32(4) switch { 0 => RandomName(prng, 4095), 1 => "../" + Name(prng), _ => Name(prng) };

    /// <summary>The name of an extended attribute, without its namespace.</summary>
    public static string XattrName(Prng prng) => prng.Pick(Names) is { Length: < 200 } name ? name : new('x', 247);

    /// <summary>The value of an extended attribute.</summary>
    public static byte[] XattrValue(Prng prng)
    {
        byte[] value = new byte[prng.Pick([0, 1, 7, 100, 1025, BlockBytes, MaxXattrBytes])];
        prng.Fill(value);
        return value;
    }

    /// <summary>A POSIX ACL with one named user, as the kernel takes it in an extended attribute.</summary>
    public static byte[] Acl(Prng prng)
    {
        return [2, 0, 0, 0, .. Entry(1), .. Entry(2, Owner(prng)), .. Entry(4), .. Entry(16), .. Entry(32)];

        byte[] Entry(byte tag, uint id = uint.MaxValue) =>
            [tag, 0, (byte)prng.NextInt32(8), 0, .. BitConverter.GetBytes(id)];
    }

    private static string RandomName(Prng prng, int length)
    {
        byte[] bytes = new byte[length];
        prng.Fill(bytes);
        return Encoding.Latin1.GetString([.. bytes.Select(static one => one is 0 or 0x2e or 0x2f ? (byte)'_' : one)]);
    }
}

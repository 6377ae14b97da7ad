using System;
using System.Buffers.Binary;
using System.Globalization;
using System.Text;

namespace ScoutFs.Driver.WinFsp.Security;

/// <summary>Security identifiers, as bytes: revision, count, authority, and up to 15 numbers.</summary>
internal static class Sid
{
    /// <summary>Bytes before the numbers.</summary>
    public const int HeaderBytes = 8;

    private const int MaxNumbers = 15;

    /// <summary>Everybody.</summary>
    public static byte[] Everyone { get; } = Of(1, 0);

    /// <summary>Whoever creates a file, in what directories pass on.</summary>
    public static byte[] CreatorOwner { get; } = Of(3, 0);

    /// <summary>The group of whoever creates a file.</summary>
    public static byte[] CreatorGroup { get; } = Of(3, 1);

    /// <summary>Everybody who has logged on.</summary>
    public static byte[] AuthenticatedUsers { get; } = Of(5, 11);

    /// <summary>The system itself.</summary>
    public static byte[] LocalSystem { get; } = Of(5, 18);

    /// <summary>BUILTIN\Administrators.</summary>
    public static byte[] Administrators { get; } = Of(5, 32, 544);

    /// <summary>BUILTIN\Users.</summary>
    public static byte[] Users { get; } = Of(5, 32, 545);

    /// <summary>Makes one.</summary>
    public static byte[] Of(byte authority, params ReadOnlySpan<uint> numbers)
    {
        byte[] sid = new byte[HeaderBytes + (numbers.Length * sizeof(uint))];
        sid[0] = 1;
        sid[1] = (byte)numbers.Length;
        sid[7] = authority;
        for (int i = 0; i < numbers.Length; i++)
            BinaryPrimitives.WriteUInt32LittleEndian(sid.AsSpan(HeaderBytes + (i * sizeof(uint))), numbers[i]);
        return sid;
    }

    /// <summary>Takes the one at the start of some bytes; empty when there is none.</summary>
    public static ReadOnlySpan<byte> Take(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < HeaderBytes || bytes[0] != 1 || bytes[1] > MaxNumbers)
            return default;
        int length = HeaderBytes + (bytes[1] * sizeof(uint));
        return bytes.Length < length ? default : bytes[..length];
    }

    /// <summary>How many numbers follow the authority.</summary>
    public static int CountOf(ReadOnlySpan<byte> sid) => sid[1];

    /// <summary>The authority; those in use are below 256.</summary>
    public static int AuthorityOf(ReadOnlySpan<byte> sid) => BinaryPrimitives.ReadInt32BigEndian(sid[4..]);

    /// <summary>One of the numbers.</summary>
    public static uint NumberOf(ReadOnlySpan<byte> sid, int index) =>
        BinaryPrimitives.ReadUInt32LittleEndian(sid[(HeaderBytes + (index * sizeof(uint)))..]);

    /// <summary>The last of the numbers, of which there is one at least.</summary>
    public static uint LastNumberOf(ReadOnlySpan<byte> sid) => NumberOf(sid, CountOf(sid) - 1);

    /// <summary>Whether somebody belongs to a domain.</summary>
    /// <param name="sid">Who he is.</param>
    /// <param name="domain">The domain; empty: none.</param>
    public static bool IsInDomain(ReadOnlySpan<byte> sid, ReadOnlySpan<byte> domain) => !domain.IsEmpty
        && CountOf(sid) == CountOf(domain) + 1 && sid[2..].StartsWith(domain[2..]);

    /// <summary>One of a domain's.</summary>
    public static byte[] WithNumber(ReadOnlySpan<byte> domain, uint number)
    {
        byte[] sid = [.. domain, 0, 0, 0, 0];
        sid[1]++;
        BinaryPrimitives.WriteUInt32LittleEndian(sid.AsSpan(domain.Length), number);
        return sid;
    }

    /// <summary>Reads "S-1-5-21-…".</summary>
    /// <exception cref="ArgumentException">It is none.</exception>
    public static byte[] Parse(string text) => TryParse(text, out byte[] sid)
        ? sid
        : throw new ArgumentException($"\"{text}\" is no security identifier, such as S-1-5-32-544.", nameof(text));

    /// <summary>Reads "S-1-5-21-…".</summary>
    public static bool TryParse(string text, out byte[] sid)
    {
        sid = [];
        string[] parts = text.Split('-');
        if (parts.Length is < 4 or > 3 + MaxNumbers || parts[0] is not ("S" or "s") || parts[1] != "1"
            || !byte.TryParse(parts[2], NumberStyles.None, CultureInfo.InvariantCulture, out byte authority))
        {
            return false;
        }

        Span<uint> numbers = stackalloc uint[parts.Length - 3];
        for (int i = 0; i < numbers.Length; i++)
        {
            if (!uint.TryParse(parts[i + 3], NumberStyles.None, CultureInfo.InvariantCulture, out numbers[i]))
                return false;
        }

        sid = Of(authority, numbers);
        return true;
    }

    /// <summary>Writes "S-1-5-21-…".</summary>
    public static string ToText(ReadOnlySpan<byte> sid)
    {
        var text = new StringBuilder("S-1-").Append(AuthorityOf(sid));
        for (int i = 0; i < CountOf(sid); i++)
            _ = text.Append('-').Append(NumberOf(sid, i));
        return text.ToString();
    }
}

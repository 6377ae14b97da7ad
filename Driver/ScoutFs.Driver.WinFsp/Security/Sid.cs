using System;
using System.Buffers.Binary;
using System.Globalization;
using System.Text;

namespace ScoutFs.Driver.WinFsp.Security;

/// <summary>Binary security identifiers (SIDs): revision, count, authority and up to 15 subauthorities.</summary>
internal static class Sid
{
    /// <summary>Size of the header before the subauthorities.</summary>
    public const int HeaderBytes = 8;

    private const int MaxNumbers = 15;

    /// <summary>Everyone.</summary>
    public static byte[] Everyone { get; } = Of(1, 0);

    /// <summary>CREATOR OWNER, a placeholder in inheritable entries.</summary>
    public static byte[] CreatorOwner { get; } = Of(3, 0);

    /// <summary>CREATOR GROUP, a placeholder in inheritable entries.</summary>
    public static byte[] CreatorGroup { get; } = Of(3, 1);

    /// <summary>Authenticated Users.</summary>
    public static byte[] AuthenticatedUsers { get; } = Of(5, 11);

    /// <summary>NT AUTHORITY\SYSTEM.</summary>
    public static byte[] LocalSystem { get; } = Of(5, 18);

    /// <summary>BUILTIN\Administrators.</summary>
    public static byte[] Administrators { get; } = Of(5, 32, 544);

    /// <summary>BUILTIN\Users.</summary>
    public static byte[] Users { get; } = Of(5, 32, 545);

    /// <summary>Builds a SID.</summary>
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

    /// <summary>Returns the SID at the start of a buffer; empty if it is missing or malformed.</summary>
    public static ReadOnlySpan<byte> Take(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < HeaderBytes || bytes[0] != 1 || bytes[1] > MaxNumbers)
            return default;
        int length = HeaderBytes + (bytes[1] * sizeof(uint));
        return bytes.Length < length ? default : bytes[..length];
    }

    /// <summary>Returns the number of subauthorities.</summary>
    public static int CountOf(ReadOnlySpan<byte> sid) => sid[1];

    /// <summary>The authority; those in use are below 256.</summary>
    public static int AuthorityOf(ReadOnlySpan<byte> sid) => BinaryPrimitives.ReadInt32BigEndian(sid[4..]);

    /// <summary>Returns a subauthority.</summary>
    public static uint NumberOf(ReadOnlySpan<byte> sid, int index) =>
        BinaryPrimitives.ReadUInt32LittleEndian(sid[(HeaderBytes + (index * sizeof(uint)))..]);

    /// <summary>Returns the last subauthority (the RID). The SID must have at least one.</summary>
    public static uint LastNumberOf(ReadOnlySpan<byte> sid) => NumberOf(sid, CountOf(sid) - 1);

    /// <summary>Whether a SID belongs to a domain.</summary>
    /// <param name="sid">The account's SID.</param>
    /// <param name="domain">The domain; empty: none.</param>
    public static bool IsInDomain(ReadOnlySpan<byte> sid, ReadOnlySpan<byte> domain) => !domain.IsEmpty
        && CountOf(sid) == CountOf(domain) + 1 && sid[2..].StartsWith(domain[2..]);

    /// <summary>Whether a SID, which may be empty, is "S-1-5-21-a-b-c-RID": an account of a domain or host.</summary>
    public static bool IsAccount(ReadOnlySpan<byte> sid) => sid is [1, 5, 0, 0, 0, 0, 0, 5, 21, 0, 0, 0, ..];

    /// <summary>Appends a RID to a domain SID.</summary>
    public static byte[] WithNumber(ReadOnlySpan<byte> domain, uint number)
    {
        byte[] sid = [.. domain, 0, 0, 0, 0];
        sid[1]++;
        BinaryPrimitives.WriteUInt32LittleEndian(sid.AsSpan(domain.Length), number);
        return sid;
    }

    /// <summary>Parses "S-1-5-21-…".</summary>
    /// <exception cref="ArgumentException">The text is not a SID.</exception>
    public static byte[] Parse(string text) => TryParse(text, out byte[] sid)
        ? sid
        : throw new ArgumentException($"\"{text}\" is not a valid SID, such as S-1-5-32-544.", nameof(text));

    /// <summary>Parses "S-1-5-21-…".</summary>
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

    /// <summary>Formats a SID as "S-1-5-21-…".</summary>
    public static string ToText(ReadOnlySpan<byte> sid)
    {
        var text = new StringBuilder("S-1-").Append(AuthorityOf(sid));
        for (int i = 0; i < CountOf(sid); i++)
            _ = text.Append('-').Append(NumberOf(sid, i));
        return text.ToString();
    }
}

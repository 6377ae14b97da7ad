using System;
using System.Buffers;
using System.Text;

namespace ScoutFs.Platform.Text;

/// <summary>A lossless mapping between on-disk byte names and UTF-16 Windows names. Each on-disk name has a unique
/// Windows name, which maps back to it.</summary>
/// <remarks>
/// <para>Characters that Windows forbids map to the private use area at U+F000. Bytes that are not valid UTF-8 map to
/// lone surrogates from U+DC80, as do on-disk characters that could be mistaken for either escape.</para>
/// <para>Two kinds of Windows names have no UTF-8 form of their own. Other lone surrogates are stored as three bytes
/// (WTF-8). A name that really ends in a dot or a space is stored with U+F000 appended.</para>
/// <para>Immutable and thread-safe.</para>
/// </remarks>
public sealed class NameMap
{
    /// <summary>Maximum length of an on-disk name.</summary>
    public const int MaxNameBytes = 255;

    private const int ByteEscape = 0xdc00;
    private const int PrivateArea = 0xf000;
    private const int SurrogateBytes = 3;

    // No mapping changes these, except at the end of a name.
    private static readonly SearchValues<char> Unmapped =
        SearchValues.Create(" ()+,-.0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz");

    private readonly char[] _toPrivate = new char[128];
    private readonly byte[] _fromPrivate = new byte[256];
    private readonly char _lastSpace;
    private readonly char _lastDot;

    // characters: those that Windows forbids anywhere; codes: what each becomes.
    private NameMap(ReadOnlySpan<byte> characters, ReadOnlySpan<byte> codes, int lastSpace, int lastDot)
    {
        for (byte control = 1; control < 0x20; control++)
            Add(control, control);
        for (int i = 0; i < characters.Length; i++)
            Add(characters[i], codes[i]);
        _lastSpace = (char)(PrivateArea + lastSpace);
        _lastDot = (char)(PrivateArea + lastDot);

        void Add(byte character, byte code)
        {
            _toPrivate[character] = (char)(PrivateArea + code);
            _fromPrivate[code] = character;
        }
    }

    /// <summary>The SFU mapping, used by Cygwin and WSL: U+F000 plus the character's code.</summary>
    public static NameMap Sfu { get; } = new("\"*:<>?|\\"u8, "\"*:<>?|\\"u8, ' ', '.');

    /// <summary>The SFM mapping, used by macOS clients.</summary>
    public static NameMap Sfm { get; } = new(
        "\"*:<>?\\|"u8, [0x20, 0x21, 0x22, 0x23, 0x24, 0x25, 0x26, 0x27], 0x28, 0x29);

    private static ReadOnlySpan<byte> VerbatimMark => "\uf000"u8;

    /// <summary>Converts an on-disk name to its Windows name.</summary>
    /// <param name="name">1..255 bytes.</param>
    /// <param name="target">Receives at most one UTF-16 code unit per byte.</param>
    /// <returns>Code units written.</returns>
    public int Decode(ReadOnlySpan<byte> name, Span<char> target)
    {
        int units = 0;
        bool isVerbatim = name.EndsWith(VerbatimMark) && NeedsMark(name[..^VerbatimMark.Length]);
        if (isVerbatim)
            name = name[..^VerbatimMark.Length];
        while (!name.IsEmpty)
        {
            bool isValid = Rune.DecodeFromUtf8(name, out var rune, out int bytes) == OperationStatus.Done;
            bool isLast = name.Length == bytes && !isVerbatim;
            char mapped = isValid ? MapToPrivate(rune.Value, isLast) : '\0';
            if (mapped != 0)
            {
                target[units++] = mapped;
            }
            else if (isValid && (!rune.IsBmp || MapFromPrivate((char)rune.Value, isLast) == 0))
            {
                units += rune.EncodeToUtf16(target[units..]);
            }
            else if (!isValid && IsLoneSurrogate(name))
            {
                target[units++] = SurrogateAt(name);
                bytes = SurrogateBytes;
            }
            else
            {
                foreach (byte escaped in name[..bytes])
                    target[units++] = (char)(ByteEscape + escaped);
            }

            name = name[bytes..];
        }

        return units;
    }

    /// <summary>Converts an on-disk name to its Windows name.</summary>
    public string Decode(ReadOnlySpan<byte> name)
    {
        Span<char> units = stackalloc char[MaxNameBytes];
        return new string(units[..Decode(name, units)]);
    }

    /// <summary>Converts a Windows name to its on-disk name.</summary>
    /// <param name="spelling">The Windows name.</param>
    /// <param name="target">Receives the name, 255 bytes at most.</param>
    /// <returns>Bytes written; 0 if no on-disk name maps to this Windows name.</returns>
    public int Encode(ReadOnlySpan<char> spelling, Span<byte> target)
    {
        if (spelling is [.., not ('.' or ' ')] && !spelling.ContainsAnyExcept(Unmapped))
            return Ascii.FromUtf16(spelling, target, out int length) == OperationStatus.Done ? length : 0;
        int bytes = 0;
        bool hasEscapes = false;
        for (int i = 0; i < spelling.Length;)
        {
            char unit = spelling[i];
            if (unit is '\0' or '/')
                return 0;
            byte mapped = MapFromPrivate(unit, i == spelling.Length - 1);
            if (unit < 0x80 || mapped != 0 || (unit is >= '\udc80' and <= '\udcff'))
            {
                if (bytes == target.Length)
                    return 0;
                hasEscapes |= unit >= 0x80 || MapToPrivate(unit, i == spelling.Length - 1) != 0;
                target[bytes++] = mapped != 0 ? mapped : (byte)unit;
                i++;
                continue;
            }

            bool isValid = Rune.DecodeFromUtf16(spelling[i..], out var rune, out int units) == OperationStatus.Done;
            int written = SurrogateBytes;
            if (isValid ? !rune.TryEncodeToUtf8(target[bytes..], out written) : !TryPutSurrogate(unit, target[bytes..]))
                return 0;
            hasEscapes |= !isValid || unit == PrivateArea;
            bytes += written;
            i += units;
        }

        if (hasEscapes && (spelling[^1] is '.' or ' ') && NeedsMark(target[..bytes]))
        {
            if (!VerbatimMark.TryCopyTo(target[bytes..]))
                return 0;
            bytes += VerbatimMark.Length;
        }

        return !hasEscapes || IsSpelled(target[..bytes], spelling) ? bytes : 0;
    }

    private static bool NeedsMark(ReadOnlySpan<byte> name) =>
        name is [.., (byte)'.' or (byte)' '] && !name.SequenceEqual("."u8) && !name.SequenceEqual(".."u8);

    private static bool TryPutSurrogate(char unit, Span<byte> target)
    {
        ReadOnlySpan<byte> bytes = [0xed, (byte)(0x80 | ((unit >> 6) & 0x3f)), (byte)(0x80 | (unit & 0x3f))];
        return bytes.TryCopyTo(target);
    }

    // 0: the bytes do not start with a surrogate in WTF-8.
    private static char SurrogateAt(ReadOnlySpan<byte> name) =>
        name is [0xed, >= 0xa0 and <= 0xbf, >= 0x80 and <= 0xbf, ..]
            ? (char)(0xd000 | ((name[1] & 0x3f) << 6) | (name[2] & 0x3f))
            : '\0';

    // A low surrogate must not look like a byte escape. A high one must not form a pair with the unit after it.
    private bool IsLoneSurrogate(ReadOnlySpan<byte> name)
    {
        char unit = SurrogateAt(name);
        if (!char.IsHighSurrogate(unit))
            return unit is not ('\0' or (>= '\udc80' and <= '\udcff'));
        while (char.IsHighSurrogate(SurrogateAt(name)))
            name = name[SurrogateBytes..];
        return name.IsEmpty || (Rune.DecodeFromUtf8(name, out var next, out int bytes) == OperationStatus.Done
            && (!next.IsBmp || MapFromPrivate((char)next.Value, name.Length == bytes) == 0));
    }

    // Rejects noncanonical escapes: escaped bytes that form a valid character decode to a different name.
    private bool IsSpelled(ReadOnlySpan<byte> name, ReadOnlySpan<char> spelling)
    {
        Span<char> units = stackalloc char[MaxNameBytes];
        return name.Length <= units.Length && spelling.SequenceEqual(units[..Decode(name, units)]);
    }

    private char MapToPrivate(int character, bool isLast)
    {
        if (character >= _toPrivate.Length)
            return '\0';
        if (isLast && (character is ' ' or '.'))
            return character == ' ' ? _lastSpace : _lastDot;
        return _toPrivate[character];
    }

    private byte MapFromPrivate(char unit, bool isLast)
    {
        if (unit is < (char)PrivateArea or > (char)(PrivateArea + 0xff))
            return 0;
        if (isLast && unit == _lastSpace)
            return (byte)' ';
        if (isLast && unit == _lastDot)
            return (byte)'.';
        return _fromPrivate[unit - PrivateArea];
    }
}

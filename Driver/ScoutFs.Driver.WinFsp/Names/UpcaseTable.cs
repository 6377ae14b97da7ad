using System;
using System.Runtime.InteropServices;

namespace ScoutFs.Driver.WinFsp.Names;

/// <summary>The Windows kernel's upcase table, which maps one UTF-16 code unit to another.</summary>
/// <remarks>The kernel compares names with this table. With a different table, two files could share one kernel file
/// object, or an open could fail because the kernel sees a different name. Thread-safe.</remarks>
internal sealed partial class UpcaseTable
{
    private const int Units = 1 << 16;

    private readonly char[] _upper = new char[Units];

    private UpcaseTable(Func<char, char> toUpper)
    {
        // Surrogates have no case.
        for (int unit = 0; unit < Units; unit++)
            _upper[unit] = char.IsSurrogate((char)unit) ? (char)unit : toUpper((char)unit);
    }

    /// <summary>The kernel's table on Windows; elsewhere the Unicode table, which differs in a few
    /// characters.</summary>
    public static UpcaseTable OfSystem { get; } = new(
        OperatingSystem.IsWindows() ? static unit => (char)RtlUpcaseUnicodeChar(unit) : char.ToUpperInvariant);

    /// <summary>The identity table, for case-sensitive mounts.</summary>
    public static UpcaseTable Exact { get; } = new(static unit => unit);

    /// <summary>Returns the uppercase form of a code unit.</summary>
    public char this[char unit] => _upper[unit];

    /// <summary>Whether two names are equal after case folding.</summary>
    public bool AreEqual(ReadOnlySpan<char> left, ReadOnlySpan<char> right)
    {
        if (left.Length != right.Length)
            return false;
        for (int i = 0; i < left.Length; i++)
        {
            if (_upper[left[i]] != _upper[right[i]])
                return false;
        }

        return true;
    }

    /// <summary>Hashes a name after case folding.</summary>
    public ulong Hash(ReadOnlySpan<char> name)
    {
        // FNV-1a over code units, with a final mix because hash tables use only the low bits.
        const ulong prime = 0x100000001b3;
        ulong hash = 0xcbf29ce484222325;
        foreach (char unit in name)
            hash = (hash ^ _upper[unit]) * prime;
        return hash ^ (hash >> 32);
    }

    [LibraryImport("ntdll")]
    private static partial ushort RtlUpcaseUnicodeChar(ushort unit);
}

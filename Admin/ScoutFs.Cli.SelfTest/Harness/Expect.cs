using System;
using System.Collections.Generic;
using System.Diagnostics.CodeAnalysis;
using System.IO;
using System.Linq;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace ScoutFs.Cli.SelfTest.Harness;

/// <summary>Assertions of checks. Each fails the check with what was done, expected and found.</summary>
/// <remarks>Those that take the result of a native call read its error code, so pass the result directly.</remarks>
internal static class Expect
{
    private const int NamesShown = 5;

    /// <summary>The error of the last native call, with its number.</summary>
    public static string LastError() => TextOf(Marshal.GetLastPInvokeError());

    /// <summary>Whether the last native call failed with one of these errors.</summary>
    public static bool LastErrorIs(params ReadOnlySpan<int> errors) => errors.Contains(Marshal.GetLastPInvokeError());

    public static void That([DoesNotReturnIf(false)] bool condition, string otherwise)
    {
        if (!condition)
            throw CheckStoppedException.Fail(otherwise);
    }

    public static void Equal<T>(T found, T expected, string what)
    {
        if (!EqualityComparer<T>.Default.Equals(found, expected))
            throw CheckStoppedException.Fail($"{what}: expected {Show(expected)}, found {Show(found)}");
    }

    public static void Bytes(ReadOnlySpan<byte> found, ReadOnlySpan<byte> expected, string what)
    {
        if (found.Length != expected.Length)
            throw CheckStoppedException.Fail($"{what}: expected {expected.Length} bytes, found {found.Length}");
        int at = found.CommonPrefixLength(expected);
        if (at < found.Length)
            throw CheckStoppedException.Fail($"{what}: byte {at} is 0x{found[at]:x2}, expected 0x{expected[at]:x2}");
    }

    /// <summary>An open file has exactly this size and data.</summary>
    public static void Contents(SafeFileHandle file, ReadOnlySpan<byte> expected, string what)
    {
        Equal(RandomAccess.GetLength(file), expected.Length, $"{what}: size");
        Bytes(OsFiles.Read(file, 0, expected.Length + 1), expected, what);
    }

    /// <summary>A file has exactly this size and data when it is opened.</summary>
    public static void Contents(string path, ReadOnlySpan<byte> expected, string what)
    {
        using var file = Opened(OsFiles.TryOpen(path, FileMode.Open, OpenOptions.ReadOnly), $"{what}: open");
        Contents(file, expected, what);
    }

    public static void Missing(string path, string what) =>
        NotOpened(OsFiles.TryOpen(path, FileMode.Open, OpenOptions.ReadOnly), what, OsFiles.NotFound);

    /// <summary>A directory lists exactly these names, each once, in any order.</summary>
    public static void Listing(string directory, IEnumerable<string> expected, string what) =>
        Names(OsFiles.List(directory), expected, what);

    public static void Names(IReadOnlyCollection<string> found, IEnumerable<string> expected, string what)
    {
        var wanted = expected.ToList();
        None(wanted.Except(found), "missing");
        None(found.Except(wanted), "unexpected");
        None(found.CountBy(name => name).Where(pair => pair.Value > 1).Select(pair => pair.Key), "listed twice");

        void None(IEnumerable<string> names, string fault)
        {
            var all = names.ToList();
            That(all.Count == 0, $"{what}: {all.Count} {fault}: {string.Join(", ", all.Take(NamesShown))}");
        }
    }

    public static void Succeeds(bool succeeded, string what)
    {
        if (!succeeded)
            throw CheckStoppedException.Fail($"{what}: {LastError()}");
    }

    /// <summary>For libc calls, which return -1 on failure.</summary>
    public static void Succeeds(long result, string what) => Succeeds(result >= 0, what);

    public static void Fails(bool succeeded, string what, params ReadOnlySpan<int> errors)
    {
        if (!succeeded && LastErrorIs(errors))
            return;
        string found = succeeded ? "it succeeded" : $"got {LastError()}";
        throw CheckStoppedException.Fail($"{what}: expected {TextOf(errors[0])}, but {found}");
    }

    /// <summary>For libc calls, which return -1 on failure.</summary>
    public static void Fails(long result, string what, params ReadOnlySpan<int> errors) =>
        Fails(result >= 0, what, errors);

    public static SafeFileHandle Opened(SafeFileHandle handle, string what)
    {
        Succeeds(!handle.IsInvalid, what);
        return handle;
    }

    public static void NotOpened(SafeFileHandle handle, string what, params ReadOnlySpan<int> errors)
    {
        using (handle)
            Fails(!handle.IsInvalid, what, errors);
    }

    private static string TextOf(int error) =>
        $"\"{Marshal.GetPInvokeErrorMessage(error).TrimEnd('.', '\r', '\n')}\" ({error})";

    private static string Show<T>(T value) => value is DateTime time ? $"{time:O}" : $"{value}";
}

using System.Runtime.InteropServices;
using ScoutFs.Testing.Syscalls;

namespace ScoutFs.Soak.Posix;

/// <summary>The result of a system call.</summary>
/// <param name="Value">Return value; -1 with an error.</param>
/// <param name="Error">The errno.</param>
/// <param name="Text">Further results that must be equal.</param>
/// <param name="Bytes">Number of bytes that the call has put into <see cref="Side.Buffer"/>.</param>
/// <param name="Ino">Inode number that it reports; 0: none.</param>
internal readonly record struct Reply(long Value, Errno Error, string Text = "", int Bytes = 0, ulong Ino = 0)
{
    /// <summary>Whether the call succeeded.</summary>
    public bool IsOk => Error == Errno.OK;

    /// <summary>The result of the call that has just returned a value.</summary>
    public static Reply Of(long value) =>
        value < 0 ? new Reply(-1, (Errno)Marshal.GetLastPInvokeError()) : new Reply(value, Errno.OK);

    /// <summary>The same for a call that returns how many bytes it has read.</summary>
    public static Reply OfRead(long value) => Of(value) with { Bytes = value < 0 ? 0 : (int)value };

    /// <inheritdoc/>
    public override string ToString() => IsOk ? $"{Value} {Text}".TrimEnd() : Error.ToString();
}

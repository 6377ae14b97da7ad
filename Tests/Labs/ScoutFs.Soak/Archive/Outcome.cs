using System.Globalization;
using System.Runtime.InteropServices;

namespace ScoutFs.Soak.Archive;

/// <summary>What a system call returned.</summary>
/// <param name="Value">Its value; -1 when it failed.</param>
/// <param name="Error">Error number, or 0.</param>
internal readonly record struct Outcome(long Value, int Error)
{
    public const int Eio = 5;
    public const int Enoent = 2;
    public const int Efault = 14;
    public const int Einval = 22;
    public const int Enxio = 6;
    public const int Estale = 116;

    /// <summary>It did what it was asked to.</summary>
    public bool IsOk => Error == 0;

    /// <summary>Takes the error of the thread's last call.</summary>
    public static Outcome Of(long value) =>
        value >= 0 ? new Outcome(value, 0) : new Outcome(-1, Marshal.GetLastPInvokeError());

    /// <inheritdoc/>
    public override string ToString() =>
        IsOk ? Value.ToString(CultureInfo.InvariantCulture)
            : $"\"{Marshal.GetPInvokeErrorMessage(Error)}\"";
}

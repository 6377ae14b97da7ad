using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Text;

namespace ScoutFs.Platform.Text;

/// <summary>An entry of the DATA_WAITING ioctl that is forwarded to the archivers.</summary>
/// <param name="Ino">Inode number.</param>
/// <param name="Block">The offline block, in units of 4 KiB.</param>
/// <param name="Operations">1 read, 2 write, 4 change of size, or their sum.</param>
/// <param name="SinceMs">When the forwarder first saw it, in milliseconds since 1970. Later waits have greater
/// values.</param>
public readonly record struct ForwardedWait(ulong Ino, ulong Block, int Operations, long SinceMs);

/// <summary>The xattr of the root directory with which <c>scoutfs forward-recalls</c> asks the archivers for the data
/// that its mount waits for. It outlasts the forwarder and the mount.</summary>
/// <remarks>The value is a line with the time, then a line for each wait, all in decimal. The names are among the
/// <see cref="RootNotes"/>, so that no archiver records them.</remarks>
/// <param name="TimeMs">When it was written, in milliseconds since 1970; 0: the forwarder was stopped.</param>
/// <param name="Waits">At most <see cref="MaxWaits"/>.</param>
public sealed record ForwarderNotice(long TimeMs, IReadOnlyList<ForwardedWait> Waits)
{
    /// <summary>So many waits always fit in an xattr.</summary>
    public const int MaxWaits = 1000;

    /// <summary>The size of the blocks of the waits.</summary>
    public const ulong BlockBytes = 4096;

    private const string Prefix = RootNotes.Prefix + "forwarder.waits.";
    private const string ErrorPrefix = RootNotes.Prefix + "forwarder.error.";

    /// <summary>A running forwarder writes its notice at least this often.</summary>
    public static TimeSpan Interval { get; } = TimeSpan.FromSeconds(30);

    /// <summary>A notice that is older belongs to a forwarder that has crashed or hangs.</summary>
    public static TimeSpan Lifetime { get; } = TimeSpan.FromMinutes(3);

    /// <summary>Whether the forwarder has exited cleanly.</summary>
    public bool IsStopped => TimeMs == 0;

    /// <summary>The name of a mount's notice.</summary>
    public static string NameOf(ulong rid) => FormattableString.Invariant($"{Prefix}{rid:x16}");

    /// <summary>The mount ID in such a name; null for any other xattr.</summary>
    public static ulong? RidOf(string name) =>
        name.StartsWith(Prefix, StringComparison.Ordinal) && ulong.TryParse(
            name.AsSpan(Prefix.Length), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong rid)
            ? rid
            : null;

    /// <summary>The name of the xattr with which an archiver fails a mount's waits for a file.</summary>
    public static string ErrorNameOf(ulong rid, ulong ino) =>
        FormattableString.Invariant($"{ErrorPrefix}{rid:x16}.{ino}");

    /// <summary>Whether an xattr has such a name.</summary>
    public static bool IsErrorName(string name) => name.StartsWith(ErrorPrefix, StringComparison.Ordinal);

    /// <summary>The value of that xattr: an errno for the waits up to a <see cref="ForwardedWait.SinceMs"/>.</summary>
    public static byte[] FormatError(int errno, long untilMs) =>
        Encoding.ASCII.GetBytes(FormattableString.Invariant($"{errno} {untilMs}"));

    /// <summary>Parses that value; null if it is invalid.</summary>
    public static (int Errno, long UntilMs)? ParseError(ReadOnlySpan<byte> value) =>
        NumbersOf(Encoding.ASCII.GetString(value)) is [> 0 and < 4096 and var errno, var until]
            ? ((int)errno, (long)until)
            : null;

    /// <summary>Parses a notice; null if it is invalid. Invalid waits and further fields are ignored.</summary>
    public static ForwarderNotice? Parse(ReadOnlySpan<byte> value)
    {
        const ulong MaxBlock = long.MaxValue / BlockBytes;
        var lines = Encoding.ASCII.GetString(value).Split('\n').Select(NumbersOf).ToList();
        if (lines[0] is not [<= long.MaxValue and var timeMs, ..])
            return null;
        var waits = new List<ForwardedWait>();
        foreach (ulong[] line in lines.Skip(1))
        {
            if (line is [var ino, <= MaxBlock and var block, > 0 and < 8 and var ops, <= long.MaxValue and var ms, ..])
                waits.Add(new ForwardedWait(ino, block, (int)ops, (long)ms));
        }

        return new ForwarderNotice((long)timeMs, waits);
    }

    /// <summary>The value of the xattr.</summary>
    public byte[] ToBytes() => Encoding.ASCII.GetBytes(string.Join('\n', Waits
        .Select(wait => FormattableString.Invariant($"{wait.Ino} {wait.Block} {wait.Operations} {wait.SinceMs}"))
        .Prepend(TimeMs.ToString(CultureInfo.InvariantCulture))));

    // The numbers at the start of a line.
    private static ulong[] NumbersOf(string line) =>
    [
        .. line.Split(' ')
            .Select(word => ulong.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out ulong number)
                ? number
                : (ulong?)null)
            .TakeWhile(number => number is not null)
            .OfType<ulong>(),
    ];
}

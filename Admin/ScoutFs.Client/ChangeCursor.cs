using System;
using System.Globalization;

namespace ScoutFs.Client;

/// <summary>A position in a volume's change feed, used to resume after a restart.</summary>
/// <remarks>Store its string form. A cursor is valid only for the volume and feed that it came from.</remarks>
public sealed record ChangeCursor
{
    private const int Parts = 4;

    internal ChangeCursor(ulong fsid, ChangeKind kind, ulong seq, ulong ino)
    {
        Fsid = fsid;
        Kind = kind;
        Seq = seq;
        Ino = ino;
    }

    /// <summary>The volume.</summary>
    public ulong Fsid { get; }

    /// <summary>The feed.</summary>
    public ChangeKind Kind { get; }

    /// <summary>All changes with a lower sequence number have been returned.</summary>
    public ulong Seq { get; }

    /// <summary>Within that sequence number, the lowest inode number that has not been returned yet.</summary>
    internal ulong Ino { get; }

    /// <summary>Parses the output of <see cref="ToString"/>.</summary>
    /// <exception cref="FormatException">The text is not a cursor.</exception>
    public static ChangeCursor Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        string[] parts = text.Trim().Split('-');
        return parts.Length == Parts
            && ulong.TryParse(parts[0], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong fsid)
            && Enum.TryParse(parts[1], ignoreCase: false, out ChangeKind kind)
            && Enum.IsDefined(kind)
            && ulong.TryParse(parts[2], NumberStyles.None, CultureInfo.InvariantCulture, out ulong seq)
            && ulong.TryParse(parts[3], NumberStyles.None, CultureInfo.InvariantCulture, out ulong ino)
            ? new ChangeCursor(fsid, kind, seq, ino)
            : throw new FormatException($"'{text}' is not a change feed cursor.");
    }

    /// <summary>Formats the cursor as one line without spaces.</summary>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Fsid:x16}-{Kind}-{Seq}-{Ino}");
}

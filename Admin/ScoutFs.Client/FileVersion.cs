using System;
using System.Globalization;

namespace ScoutFs.Client;

/// <summary>Identifies one version of a file's data. The pair of numbers is never reused within a volume.</summary>
/// <remarks>Read <see cref="FileState.Version"/> before copying a file, store it with the copy, and pass it to every
/// call that releases or stages data. If the file has changed since, the call does nothing and fails with
/// <see cref="ScoutFsError.ContentsChanged"/>. The string form, such as "1042.3", is suitable for naming a
/// copy.</remarks>
/// <param name="Ino">Inode number of the file. Inode numbers are never reused.</param>
/// <param name="DataVersion">Opaque version of the data; compare it only for equality.</param>
public readonly record struct FileVersion(ulong Ino, ulong DataVersion)
{
    /// <summary>Parses the output of <see cref="ToString"/>.</summary>
    /// <exception cref="FormatException">The text is not a file version.</exception>
    public static FileVersion Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        int dot = text.IndexOf('.', StringComparison.Ordinal);
        return dot > 0
            && ulong.TryParse(text.AsSpan(0, dot), NumberStyles.None, CultureInfo.InvariantCulture, out ulong ino)
            && ulong.TryParse(text.AsSpan(dot + 1), NumberStyles.None, CultureInfo.InvariantCulture, out ulong version)
            ? new FileVersion(ino, version)
            : throw new FormatException($"'{text}' is not a file version, such as \"1042.3\".");
    }

    /// <summary>Formats the version as "INO.VERSION", such as "1042.3".</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Ino}.{DataVersion}");
}

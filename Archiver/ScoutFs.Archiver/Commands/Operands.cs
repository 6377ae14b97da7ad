using System;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Files;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Hosting;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Commands;

/// <summary>Parses the sizes, ages and folders that commands take. A wrong one is a usage error.</summary>
internal static class Operands
{
    private const int MaxDays = 36_600;

    private static readonly (char Letter, TimeSpan Length)[] Units =
    [
        ('y', TimeSpan.FromDays(366)), ('d', TimeSpan.FromDays(1)), ('h', TimeSpan.FromHours(1)),
        ('m', TimeSpan.FromMinutes(1)), ('s', TimeSpan.FromSeconds(1)),
    ];

    /// <summary>The exception for a wrong command line.</summary>
    public static NodeException Refusal(string message) => new(NameText.Escape(message), ExitCodes.Usage);

    /// <summary>A size such as 10G; null without a text.</summary>
    [return: NotNullIfNotNull(nameof(text))]
    public static ulong? SizeOf(string? text, string role) => text is null ? null
        : NumberParser.TryParseSize(text, out ulong size) is { } fault
            ? throw Refusal($"{role} takes a size such as 500M or 2T, not \"{text}\" ({fault}).")
            : size;

    /// <summary>An age such as 12h; null if the text is none.</summary>
    public static TimeSpan? TryParseAge(string text) =>
        text is [.. var digits, var letter]
        && Array.Find(Units, unit => unit.Letter == letter) is (not '\0', var length)
        && int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out int count)
        && count <= TimeSpan.FromDays(MaxDays) / length
            ? count * length
            : null;

    /// <summary>An age in its largest whole unit.</summary>
    public static string TextOf(TimeSpan age) => Units
        .Where(unit => age.Ticks % unit.Length.Ticks == 0 && (age > TimeSpan.Zero || unit.Letter == 'd'))
        .Select(unit => $"{age.Ticks / unit.Length.Ticks}{unit.Letter}")
        .FirstOrDefault($"{age}");

    /// <summary>The path of a directory from the root of the volume, with a "/" at both ends.</summary>
    public static async Task<string> FolderOfAsync(IArchiveVolume volume, string path, CancellationToken end)
    {
        if (path.Length == 0 || await volume.FindAsync(path, end) is not { IsDirectory: true } directory)
            throw Refusal($"\"{path}\" is not a directory on {volume.MountPoint}. Give its path on this host.");
        return directory.Ino == InodeState.RootIno ? "/"
            : await volume.ListPathsAsync(directory.Ino, end) is [var found, ..] ? $"/{found.Trim('/')}/"
            : throw Refusal($"\"{path}\" was deleted.");
    }
}

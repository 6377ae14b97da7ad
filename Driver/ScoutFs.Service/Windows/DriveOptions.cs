using System;
using System.Collections.Immutable;
using System.Linq;
using ScoutFs.Driver.WinFsp;
using ScoutFs.Hosting;

namespace ScoutFs.Service.Windows;

/// <summary>Mount options that say how a volume appears in Windows. Elsewhere only those have an effect that say who
/// brings contents from the archive.</summary>
internal static class DriveOptions
{
    private const char Between = ':';

    // Beyond, WinFsp gives requests up by itself.
    private const ulong MaxRecallSeconds = 280;

    /// <summary>The options, in the order of help. What is as it always is nobody needs to see.</summary>
    public static ImmutableArray<NodeOption> All { get; } =
    [
        .. Known().Select(static option => option with
        {
            TextOf = options => option.TextOf(options) is { } text && text != option.TextOf(new NodeOptions())
                ? text
                : null,
        }),
    ];

    private static NodeOption[] Known() =>
    [
        Switch(
            "case_sensitive", (drive, value) => drive with { IsCaseSensitive = value }, drive => drive.IsCaseSensitive,
            "whether names differ that differ in case alone"),
        Switch(
            "device_names", (drive, value) => drive with { RefusesDeviceNames = !value },
            drive => !drive.RefusesDeviceNames, "whether files may have names such as NUL and COM1"),
        Switch(
            "hide_dot_files", (drive, value) => drive with { HidesDotFiles = value }, drive => drive.HidesDotFiles,
            "whether names that begin with a dot are hidden"),
        Text(
            "share_name", "a name", IsName, (drive, value) => drive with { ShareName = value },
            drive => drive.ShareName,
            "appear as \\\\scoutfs\\NAME in the network: Explorer then reads no files for their pictures"),
        Switch(
            "kernel_cache", (drive, value) => drive with { IsCached = value }, drive => drive.IsCached,
            "whether Windows keeps contents in memory; what was written last is lost when the machine fails"),
        new(
            "sector_bytes",
            "512 or 4096",
            static (options, text) => text is "512" or "4096"
                ? options with { Windows = options.Windows with { SectorBytes = text == "512" ? 512 : 4096 } }
                : null,
            static options => options.Windows.SectorBytes == 512 ? "512" : "4096")
        { Meaning = "Windows: what programs must keep to that read past all caches" },
        Text(
            "symlink_root", "an absolute path of Linux", value => value.StartsWith('/'),
            (drive, value) => drive with { SymlinkRoot = value }, drive => drive.SymlinkRoot,
            "where Linux nodes mount the volume, for absolute links"),
        Switch(
            "recall", (drive, value) => drive with { RecallsFiles = value }, drive => drive.RecallsFiles,
            "whether using a file brings its contents from the archive") with
        {
            Meaning = "1 or 0: whether using a file brings its contents from the archive; else it is an error",
            IsChangeable = true,
            IsOfFrontEnd = true,
        },
        Switch(
            "offline_space", (drive, value) => drive with { CountsOfflineSpace = value },
            drive => drive.CountsOfflineSpace,
            "whether contents that are in the archive alone count in a file's size on disk"),
        NodeOption.Number(
            "recall_seconds", 1, MaxRecallSeconds,
            (options, value) => options with
            {
                Windows = options.Windows with { RecallLimit = TimeSpan.FromSeconds(value) },
            },
            options => (ulong)options.Windows.RecallLimit.TotalSeconds,
            "Windows: how long a program waits for the archive; others cannot open the file meanwhile"),
        List(
            "never_recall", (drive, value) => drive with { NeverRecallingPrograms = value },
            drive => drive.NeverRecallingPrograms, "programs for which nothing is brought from the archive") with
        {
            Meaning = "programs for which nothing is brought from the archive, such as scanners for viruses",
            IsChangeable = true,
            IsOfFrontEnd = true,
        },
        List(
            "always_recall", (drive, value) => drive with { AlwaysRecallPrograms = value },
            drive => drive.AlwaysRecallPrograms, "programs that wait for the archive as long as it takes"),
    ];

    /// <summary>Refuses what Windows cannot do for a volume.</summary>
    /// <exception cref="NodeException">Such an option is given.</exception>
    public static void RequirePossible(NodeOptions options)
    {
        if (options.General.FirstOrDefault(static name => name is "ro" or "sync" or "dirsync" or "noexec") is { } name)
        {
            throw new NodeException(
                $"Mount option {name} has no effect on a drive of Windows. Leave it out; rights of files and "
                + "directories say who may do what.",
                ExitCodes.Usage);
        }
    }

    private static NodeOption Switch(
        string name, Func<WinFspOptions, bool, WinFspOptions> with, Func<WinFspOptions, bool> isSet, string meaning) =>
        NodeOption.Number(
            name, 0, 1,
            (options, value) => options with { Windows = with(options.Windows, value == 1) },
            options => isSet(options.Windows) ? 1UL : 0,
            $"Windows: 1 or 0: {meaning}");

    private static NodeOption Text(
        string name,
        string range,
        Predicate<string> isValid,
        Func<WinFspOptions, string, WinFspOptions> with,
        Func<WinFspOptions, string?> valueOf,
        string meaning) => new(
            name,
            range,
            (options, text) => text.Length > 0 && isValid(text)
                ? options with { Windows = with(options.Windows, text) }
                : null,
            options => valueOf(options.Windows))
        { Meaning = $"Windows: {meaning}" };

    private static NodeOption List(
        string name,
        Func<WinFspOptions, ImmutableArray<string>, WinFspOptions> with,
        Func<WinFspOptions, ImmutableArray<string>> valueOf,
        string meaning) => new(
            name,
            "names of programs with : between them",
            (options, text) => options with { Windows = with(options.Windows, Programs(text)) },
            options => valueOf(options.Windows) is { Length: > 0 } programs ? string.Join(Between, programs) : null)
        { Meaning = $"Windows: {meaning}" };

    // As people know them, with or without what their files end in.
    private static ImmutableArray<string> Programs(string text) =>
        [.. text.Split(Between, StringSplitOptions.RemoveEmptyEntries).Select(static program =>
            program.EndsWith(".exe", StringComparison.OrdinalIgnoreCase) ? program[..^4] : program)];

    private static bool IsName(string text) => text.All(static letter =>
        char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.');
}

using System;
using System.Collections.Immutable;
using System.Linq;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Hosting;

namespace ScoutFs.Service.Configuration;

/// <summary>Mount options of the Windows front end. On Linux only <c>recall</c> and <c>never_recall</c> have an
/// effect.</summary>
internal static class DriveOptions
{
    private const char Between = ':';

    // WinFsp's own timeout of 300 s applies only to requests that the daemon has not fetched.
    private const ulong MaxRecallSeconds = 86_400;

    /// <summary>The options, in help order. Status reports omit those that have their default value.</summary>
    public static ImmutableArray<NodeOption> All { get; } =
    [
        .. Known().Select(static option => option with
        {
            Default = option.Default ?? option.TextOf(new NodeOptions()),
            TextOf = options => option.TextOf(options) is { } text && text != option.TextOf(new NodeOptions())
                ? text
                : null,
        }),
    ];

    private static NodeOption[] Known() =>
    [
        Switch(
            "case_sensitive", (drive, value) => drive with { IsCaseSensitive = value }, drive => drive.IsCaseSensitive,
            "makes names case-sensitive"),
        Switch(
            "device_names", (drive, value) => drive with { RefusesDeviceNames = !value },
            drive => !drive.RefusesDeviceNames, "allows reserved device names such as NUL and COM1"),
        Switch(
            "hide_dot_files", (drive, value) => drive with { HidesDotFiles = value }, drive => drive.HidesDotFiles,
            "hides names that begin with a dot"),
        Text(
            "share_name", "a name", IsName, (drive, value) => drive with { ShareName = value },
            drive => drive.ShareName,
            "mounts as the network share \\\\scoutfs\\NAME, for which a group policy can turn off thumbnails"),
        Switch(
            "kernel_cache", (drive, value) => drive with { IsCached = value }, drive => drive.IsCached,
            "caches file data in the system cache, only standalone and with WinFsp 2.2; a crash loses recent writes"),
        new(
            "sector_bytes",
            "512 or 4096",
            static (options, text) => text is "512" or "4096"
                ? options with { Windows = options.Windows with { SectorBytes = text == "512" ? 512 : 4096 } }
                : null,
            static options => options.Windows.SectorBytes == 512 ? "512" : "4096")
        { Meaning = "Windows: sector size; unbuffered I/O must be aligned to it" },
        Text(
            "symlink_root", "an absolute Linux path", value => value.StartsWith('/'),
            (drive, value) => drive with { SymlinkRoot = value }, drive => drive.SymlinkRoot,
            "the volume's mount point on Linux nodes, for translating absolute symbolic links"),
        Switch(
            "recall", (drive, value) => drive with { RecallsFiles = value }, drive => drive.RecallsFiles,
            "recalls offline files on access") with
        {
            Meaning = "1: recalls offline files on access; 0: such an access fails, except mmap writeback on Linux",
            IsChangeable = true,
            IsOfFrontEnd = true,
        },
        Switch(
            "offline_space", (drive, value) => drive with { CountsOfflineSpace = value },
            drive => drive.CountsOfflineSpace,
            "counts offline data in a file's size on disk"),
        NodeOption.Number(
            "recall_seconds", 1, MaxRecallSeconds,
            (options, value) => options with
            {
                Windows = options.Windows with
                {
                    RecallLimit = TimeSpan.FromSeconds(value),
                    IsRecallLimitExplicit = true,
                },
            },
            options => options.Windows.IsRecallLimitExplicit ? (ulong)options.Windows.RecallLimit.TotalSeconds : null,
            "Windows: how long an application waits for a recall; above 30, its open waits") with
        {
            Default = "20; 3600 with tape; 57600 with a cold store",
        },
        List(
            "never_recall", (drive, value) => drive with { NeverRecallingPrograms = value },
            drive => drive.NeverRecallingPrograms, "programs whose reads of offline data fail") with
        {
            Meaning = "programs whose reads of offline data fail, such as virus scanners, with the exceptions in "
                + "\"scoutfs recalls --help\"; the default applies on Windows",
            IsChangeable = true,
            IsOfFrontEnd = true,
        },
        List(
            "always_recall", (drive, value) => drive with { AlwaysRecallPrograms = value },
            drive => drive.AlwaysRecallPrograms,
            "programs whose reads and writes, and opens on the wait volume, wait for a recall without a time limit; "
            + "never_recall takes precedence") with { Default = "none" },
        Switch(
            "wait_volume", (drive, value) => drive with { UsesWaitVolume = value }, drive => drive.UsesWaitVolume,
            "lets opens wait for recalls on a second, hidden volume"),
    ];

    /// <summary>Rejects generic options that the Windows front end cannot honor.</summary>
    /// <exception cref="NodeException">Such an option is given.</exception>
    public static void RequirePossible(NodeOptions options)
    {
        if (options.General.FirstOrDefault(static name => name is "ro" or "sync" or "dirsync" or "noexec") is { } name)
        {
            throw new NodeException(
                $"Mount option {name} has no effect on Windows. Remove it, and use file and directory permissions to "
                + "restrict access.",
                ExitCodes.Usage);
        }
    }

    private static NodeOption Switch(
        string name, Func<WinFspOptions, bool, WinFspOptions> with, Func<WinFspOptions, bool> isSet, string meaning) =>
        NodeOption.Number(
            name, 0, 1,
            (options, value) => options with { Windows = with(options.Windows, value == 1) },
            options => isSet(options.Windows) ? 1UL : 0,
            $"Windows: 1 {meaning}");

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
            "program names separated by colons",
            (options, text) => text.Contains(',', StringComparison.Ordinal)
                ? null
                : options with { Windows = with(options.Windows, Programs(text)) },
            options => string.Join(Between, valueOf(options.Windows)))
        { Meaning = $"Windows: {meaning}" };

    // Names are accepted with or without ".exe".
    private static ImmutableArray<string> Programs(string text) =>
        [.. text.Split(Between, StringSplitOptions.RemoveEmptyEntries).Select(static program =>
            program.EndsWith(".exe", StringComparison.OrdinalIgnoreCase) ? program[..^4] : program)];

    private static bool IsName(string text) => text.All(static letter =>
        char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.');
}

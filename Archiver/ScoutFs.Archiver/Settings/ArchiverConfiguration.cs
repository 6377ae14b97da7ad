using System;
using System.IO;
using System.Linq;
using ScoutFs.Hosting;
using ScoutFs.Platform.Permissions;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Settings;

/// <summary>Reads the configuration: the shipped defaults, overridden by the administrator's file.</summary>
internal static class ArchiverConfiguration
{
    /// <summary>The default path of the configuration file.</summary>
    public static string DefaultFile => OperatingSystem.IsWindows()
        ? Path.Combine(
            Environment.GetFolderPath(Environment.SpecialFolder.CommonApplicationData), "ScoutFs", "archiver.json")
        : "/etc/scoutfs/archiver.json";

    /// <summary>Reads and validates the configuration.</summary>
    /// <param name="file">Named by the user; null: <see cref="DefaultFile"/>.</param>
    /// <exception cref="NodeException">A setting is invalid. The message states the valid values.</exception>
    public static ArchiverSettings Read(string? file)
    {
        string path = Path.GetFullPath(file ?? DefaultFile);
        if (!File.Exists(path))
        {
            throw new NodeException(
                $"There is no configuration file {path}. \"scoutfs-archiver init\" writes one.", ExitCodes.Usage);
        }

        TrustedPaths.Require(path, "configuration file");
        var reader = new SettingsReader(Path.Combine(AppContext.BaseDirectory, "archiver-defaults.json"), path);
        var settings = Read(reader);
        reader.RequireNoOthers();
        return settings;
    }

    /// <summary>Reads all settings from a reader.</summary>
    public static ArchiverSettings Read(SettingsReader reader)
    {
        string volume = reader.Text("volume");
        if (volume.Length == 0 || volume.Contains('\0', StringComparison.Ordinal))
            throw reader.Refusal("volume", "it must be the directory where the volume is mounted");
        string name = ReadName(reader, volume);
        string address = reader.Text("metricsAddress");
        var metrics = ListenerSettings.Read(reader);
        if (metrics.FindFault(address, out var metricsAddress) is { } fault)
            throw reader.Refusal("metricsAddress", fault);
        var overdue = TimeSpan.FromSeconds(reader.Number("status:overdueSeconds", 1, 31_536_000));
        var recallOverdue = TimeSpan.FromSeconds(reader.Number("status:recallSeconds", 1, 31_536_000));
        var stores = StoreConfiguration.Read(reader);
        var archive = ReadArchive(reader);
        return new ArchiverSettings
        {
            Volume = volume,
            Name = name,
            ServesGateway = reader.Choice("versitygw", ("true", true), ("false", false)),
            Store = stores[0],
            MoreStores = [.. stores.Skip(1)],
            MetricsAddress = metricsAddress,
            Metrics = metrics,
            Alerts = AlertSettings.Read(reader),
            JournalKeep = TimeSpan.FromDays(reader.Number("journal:keepDays", 0, 36_500)),
            Overdue = overdue,
            RecallOverdue = recallOverdue,
            Archive = archive,
            Release = PolicyConfiguration.Read(reader, ReadRelease(reader), [.. stores.Select(store => store.Name)]),
            Recall = new RecallSettings(
                reader.Number("recall:parallel", 1, 64),
                reader.Number("recall:perProgram", 1, 64),
                reader.Texts("recall:first"),
                reader.Texts("recall:last"))
            {
                FollowsLatency = !reader.IsInLastFile("recall:parallel"),
            },
            Clean = new CleanSettings(
                TimeSpan.FromHours(reader.Number("clean:everyHours", 0, 8760)),
                TimeSpan.FromDays(reader.Number("clean:keepDays", 0, 36_500)))
            {
                ContainerSize = archive.ContainerSize,
                OmitsKeep = !reader.IsInLastFile("clean:keepDays"),
                RewriteBelow = NumberParser.TryParseSize(reader.Text("clean:rewriteBelow"), out ulong small) is null
                    && small <= 32 << 20
                    ? small
                    : throw reader.Refusal("clean:rewriteBelow", "it must be a size from 0 to 32M, such as 4M"),
            },
            Scrub = new ScrubSettings(
                TimeSpan.FromHours(reader.Number("scrub:everyHours", 0, 87_600)), reader.Bandwidth("scrub:bandwidth"))
            {
                ComparesOnline = reader.Choice("scrub:online", ("true", true), ("false", false)),
            },
        };
    }

    // The default name includes the mount point, which distinguishes two movers on one host.
    private static string ReadName(SettingsReader reader, string volume)
    {
        string name = reader.Text("name");
        if (name.Length == 0)
        {
            string mount = new([.. Path.GetFullPath(volume).Select(
                letter => char.IsAsciiLetterOrDigit(letter) ? letter : '-')]);
            return (Environment.MachineName + mount).TrimEnd('-');
        }

        return name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.') && name[0] != '.'
            ? name
            : throw reader.Refusal("name", "it may contain only letters, digits, -, _ and ., and no leading dot");
    }

    private static ArchiveSettings ReadArchive(SettingsReader reader)
    {
        int quiet = reader.Number("archive:quietSeconds", 0, 86_400);
        int maxDelay = reader.Number("archive:maxDelaySeconds", 0, 31_536_000);
        if (maxDelay > 0 && maxDelay < quiet)
            throw reader.Refusal("archive:maxDelaySeconds", $"it must not be below quietSeconds, {quiet}");
        var patterns = reader.Texts("archive:exclude");
        foreach (string pattern in patterns)
        {
            if (FindFault(pattern) is { } fault)
                throw reader.Refusal("archive:exclude", $"the pattern \"{pattern}\" can match no file: {fault}");
        }

        if (NumberParser.TryParseSize(reader.Text("archive:smallFileSize"), out ulong small) is not null
            || small > 4 << 20)
            throw reader.Refusal("archive:smallFileSize", "it must be a size from 0 to 4M, such as 512K");
        if (NumberParser.TryParseSize(reader.Text("archive:containerSize"), out ulong container) is not null
            || container is < 16 << 20 or > 4UL << 30)
            throw reader.Refusal("archive:containerSize", "it must be a size from 16M to 4G, such as 1G");
        return new ArchiveSettings(
            TimeSpan.FromSeconds(quiet),
            patterns,
            reader.Number("archive:parallel", 1, 64),
            reader.Choice("archive:readBack", ("true", true), ("false", false)))
        {
            ConfiguredMaxDelay = TimeSpan.FromSeconds(maxDelay),
            FollowsLatency = !reader.IsInLastFile("archive:parallel"),
            SmallFileSize = small,
            ContainerSize = (long)container,
        };
    }

    private static string? FindFault(string pattern)
    {
        if (pattern.EndsWith('/'))
            return $"for the files of that directory write \"{pattern}*\"";
        if (pattern.AsSpan().ContainsAny('\0', '\ufffd'))
            return "it has a NUL, or the file is not saved as UTF-8";
        return pattern.TrimStart('/').Split('/').Any(name => name is "" or "." or "..")
            ? "no name in a path is empty, \".\" or \"..\""
            : null;
    }

    private static ReleaseSettings ReadRelease(SettingsReader reader)
    {
        int start = reader.Number("release:startPercent", 0, 100);
        int stop = reader.Number("release:stopPercent", 0, 100);
        if (stop > start && !reader.IsInLastFile("release:stopPercent"))
            throw reader.Refusal("release:startPercent", $"it must not be below stopPercent, {stop}. Set that too");
        if (stop > start)
            throw reader.Refusal("release:stopPercent", $"it must not be above startPercent, {start}");
        if (NumberParser.TryParseSize(reader.Text("release:minSize"), out ulong minSize) is { } fault)
            throw reader.Refusal("release:minSize", $"it must be a size such as 64K or 1M ({fault})");
        return new ReleaseSettings(
            start,
            stop,
            TimeSpan.FromHours(reader.Number("release:minAgeHours", 0, 876_000)),
            minSize,
            reader.Choice("release:order", ("oldest", false), ("largest", true)))
        {
            KeepFirst = reader.Size("release:keepFirst") ?? 0,
            EmergencyPercent = reader.Number("release:emergencyPercent", 0, 100),
            AreLinuxReadersServed = reader.Choice("release:linuxReadersServed", ("true", true), ("false", false)),
        };
    }
}

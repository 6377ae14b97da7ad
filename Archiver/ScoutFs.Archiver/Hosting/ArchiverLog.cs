using System;
using System.IO;
using NLog;
using NLog.Config;
using NLog.Targets;

namespace ScoutFs.Archiver.Hosting;

/// <summary>The log of <c>run</c>: lines with time and level.</summary>
internal sealed class ArchiverLog : IDisposable
{
    private const string Timed = "${longdate} ${pad:padding=-5:inner=${level:uppercase=true}} ${message}";

    // The level as a syslog priority, which journald and scoutfsd take off. Both add the time.
    private const string Prefixed = "<${when:when=level==LogLevel.Info:inner=6:else=4}>${message}";

    private readonly LogFactory _factory = new();
    private readonly Logger _logger;

    /// <summary>Opens it.</summary>
    /// <param name="write">Writes a line.</param>
    /// <param name="isCaptured">As <see cref="IsCaptured"/>.</param>
    public ArchiverLog(Action<string> write, bool isCaptured)
    {
        var configuration = new LoggingConfiguration(_factory);
        configuration.AddRuleForAllLevels(
            new LineTarget(write) { Name = "stderr", Layout = isCaptured ? Prefixed : Timed });
        _factory.Configuration = configuration;
        _logger = _factory.GetLogger("scoutfs-archiver");
    }

    /// <summary>Standard error goes to journald or to the log of scoutfsd.</summary>
    public static bool IsCaptured =>
        Environment.GetEnvironmentVariable("SCOUTFS_LOG_PRIORITIES") == "1" || IsJournal();

    /// <summary>Logs an ordinary event.</summary>
    public void Inform(string message) => _logger.Log(LogEventInfo.Create(LogLevel.Info, _logger.Name, message));

    /// <summary>Logs a warning.</summary>
    public void Warn(string message) => _logger.Log(LogEventInfo.Create(LogLevel.Warn, _logger.Name, message));

    /// <inheritdoc/>
    public void Dispose() => _factory.Dispose();

    // The variable is DEVICE:INODE of the journal's socket. Processes whose output is redirected inherit it too.
    private static bool IsJournal() =>
        OperatingSystem.IsLinux()
        && Environment.GetEnvironmentVariable("JOURNAL_STREAM")?.Split(':') is [_, var inode]
        && new FileInfo("/proc/self/fd/2").LinkTarget == $"socket:[{inode}]";

    // On a terminal, lines go through the progress display.
    private sealed class LineTarget(Action<string> write) : TargetWithLayout
    {
        protected override void Write(LogEventInfo logEvent) => write(RenderLogEvent(Layout, logEvent));
    }
}

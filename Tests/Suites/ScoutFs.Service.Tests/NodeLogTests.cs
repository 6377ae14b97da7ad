using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using NLog;
using NLog.Config;
using NLog.Targets;
using NLog.Targets.Wrappers;
using NUnit.Framework;
using ScoutFs.Service.Configuration;
using ScoutFs.Service.Logging;
using ILogger = Microsoft.Extensions.Logging.ILogger;
using LogLevel = Microsoft.Extensions.Logging.LogLevel;

namespace ScoutFs.Service.Tests;

/// <summary>What is in the files of a log, and for how long.</summary>
internal sealed class NodeLogTests
{
    private readonly string _directory = Directory.CreateTempSubdirectory("scoutfs-log-").FullName;

    [OneTimeTearDown]
    public void Remove() => Directory.Delete(_directory, recursive: true);

    [Test]
    public void Files_OfTwoNodesWithSimilarNames_AreKeptApart()
    {
        string first = Fill("archive_2", files: 6);
        string[] old = Old("archive_2");
        string second = Fill("archive", files: 9);
        Assert.That(File.ReadLines(first).Last(), Does.EndWith("the last of archive_2"));
        Assert.That(File.ReadLines(second).Last(), Does.EndWith("the last of archive"));
        Assert.That(old, Is.Not.Empty.And.EqualTo(Old("archive_2")));
        Assert.That(Old("archive"), Has.Length.EqualTo(3));
    }

    [Test]
    public void Line_WithControlCharacters_IsEscaped()
    {
        using (var log = new NodeLog("escaped", new LogSettings(LogLevel.Information, _directory, 1, 1), false))
            log.CreateLogger().Log(LogLevel.Warning, default, "a\e[2J\r\u202e\r\n\tb", null, static (text, _) => text);
        Assert.That(
            File.ReadAllText(Path.Combine(_directory, "escaped.log")),
            Does.Contain(" a\\x1b[2J\\x0d\\xe2\\x80\\xae\r\n\tb"));
    }

    [Test]
    public void Lines_MoreThanCanWait_LeaveTheFirst()
    {
        using var factory = new LogFactory();
        using var slow = new SlowTarget();
        using var queue = new AsyncTargetWrapper(slow, 10, AsyncTargetWrapperOverflowAction.Grow);
        using var target = new BoundedLogTarget(queue, 10);
        var configuration = new LoggingConfiguration(factory);
        configuration.AddRuleForAllLevels(target);
        factory.Configuration = configuration;
        var logger = factory.GetLogger("test");
        for (int i = 0; i < 30; i++)
            logger.Info("{0}", i);
        slow.Go.Set();
        factory.Flush(TimeSpan.FromSeconds(20));
        logger.Info("end");
        factory.Flush(TimeSpan.FromSeconds(20));
        Assert.That(slow.Lines.Take(10), Is.EqualTo(Enumerable.Range(0, 10).Select(static i => $"{i}")));
        Assert.That(slow.Lines.Skip(10).First(), Does.StartWith("20 lines are missing here"));
        Assert.That(slow.Lines.Last(), Is.EqualTo("end"));
    }

    private string[] Old(string name) => Directory.GetFiles(Path.Combine(_directory, "old", name));

    // NLog checks the file size once per batch, and a delayed writer thread takes several MiB as one batch. Closing
    // the log after each MiB ends the batch, so the log rolls at least `files` times on any schedule.
    private string Fill(string name, int files)
    {
        string line = new('x', 1 << 10);
        for (int i = 0; i < files; i++)
            _ = Append(name, Enumerable.Repeat(line, 1 << 10));
        return Append(name, [$"the last of {name}"]);
    }

    private string Append(string name, IEnumerable<string> lines)
    {
        using var log = new NodeLog(name, new LogSettings(LogLevel.Information, _directory, 1, 3), hasConsole: false);
        var logger = log.Provider.CreateLogger("test");
        foreach (string line in lines)
            Write(logger, line);
        return log.FilePath;
    }

    private static void Write(ILogger logger, string line) =>
        logger.Log(LogLevel.Information, default, line, null, static (text, _) => text);

    private sealed class SlowTarget : Target
    {
        public ManualResetEventSlim Go { get; } = new();

        public List<string> Lines { get; } = [];

        protected override void Write(LogEventInfo logEvent)
        {
            Go.Wait();
            Lines.Add(logEvent.FormattedMessage);
        }
    }
}

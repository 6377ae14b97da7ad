using System;
using System.IO;
using Microsoft.Extensions.Logging;
using NUnit.Framework;
using ScoutFs.Hosting;
using ScoutFs.Service.Configuration;

namespace ScoutFs.Service.Tests;

public sealed class SettingsFilesTests
{
    private const string Volume =
        "\"meta\": \"/dev/vdb\", \"data\": \"/dev/vdc\", \"mountPoint\": \"/mnt/archive\"";

    private string _file = "";

    [SetUp]
    public void CreateFile() => _file = Path.GetTempFileName();

    [TearDown]
    public void DeleteFile() => File.Delete(_file);

    [Test]
    public void Read_ShippedDefaults_AreComplete()
    {
        var settings = Read("{}");
        Assert.That(settings.Log.Level, Is.EqualTo(LogLevel.Information));
        Assert.That(settings.UnmountTimeout, Is.EqualTo(TimeSpan.FromMinutes(1)));
        Assert.That(settings.Volumes, Is.Empty);
    }

    [Test]
    [Platform("Linux", Reason = "Paths are those of Linux.")]
    public void Read_MachineFile_WinsOverDefaults()
    {
        var settings = Read(
            $$"""
            {
              // Comments are fine.
              "logging": { "level": "debug" },
              "volumes": { "archive": { {{Volume}}, "options": "noatime", "metricsAddress": "127.0.0.1:9117" } }
            }
            """);
        Assert.That(settings.Log.Level, Is.EqualTo(LogLevel.Debug));
        Assert.That(settings.Log.MaxFiles, Is.EqualTo(10));
        Assert.That(settings.Volumes["archive"], Is.EqualTo(
            new VolumeSettings("/dev/vdb", "/dev/vdc", "/mnt/archive", "noatime", "127.0.0.1:9117")));
    }

    [TestCase("{ \"logging\": { \"levle\": \"debug\" } }", "logging.levle", "level")]
    [TestCase("{ \"log\": { \"level\": \"debug\" } }", "no setting log.", "Did you mean logging?")]
    [TestCase("{ \"volume\": { \"a\": { " + Volume + " } } }", "no setting volume.", "Did you mean volumes?")]
    [TestCase("{ \"volumes\": { \"a\": { " + Volume + ", \"option\": \"ro\" } } }", "a.option.", "mean options?")]
    [TestCase(
        "{ \"volumes\": { \"a\": { \"meta\": \"/dev/vdb\", \"data\": \"/dev/vdc\", \"mountpiont\": \"/mnt\" } } }",
        "volumes.a.mountpiont",
        "mean mountPoint?")]
    [TestCase("{ \"logging\": { \"level\": \"loud\" } }", "logging.level is \"loud\"", "debug")]
    [TestCase("{ \"logging\": { \"maxFiles\": 0 } }", "logging.maxFiles is \"0\"", "1..1000")]
    [TestCase("{ \"logging\": { \"directory\": \"log\" } }", "logging.directory is \"log\"", "absolute")]
    [TestCase("{ \"unmount\": 3 }", "unmount is \"3\"", "must be a group")]
    [TestCase("{ \"volumes\": { \"a\": { \"meta\": \"/dev/vdb\" } } }", "volumes.a.data", "lacks")]
    [TestCase("{ \"volumes\": { \"a\": { " + Volume + ", \"size\": 1 } } }", "volumes.a.size", "no setting")]
    [TestCase("{ \"volumes\": { \"a b\": { " + Volume + " } } }", "volumes.a b", "letters")]
    [TestCase("{ \"volumes\": { \"a\": { " + Volume + ", \"options\": \"foo\" } } }", "volumes.a.options", "foo")]
    [TestCase(
        "{ \"volumes\": { \"a\": { " + Volume + ", \"metricsAddress\": \"0.0.0.0:1\" } } }",
        "volumes.a.metricsAddress is \"0.0.0.0:1\"",
        "127.0.0.1:9117")]
    [TestCase("{ \"volumes\": { \"a\": { " + Volume + ", \"archiver\": \"a.json\" } } }", "a.archiver", "absolute")]
    [TestCase("{ \"volumes\": [ }", "Failed to load", "invalid")]
    [Platform("Linux", Reason = "Paths are those of Linux.")]
    public void Read_Impossible_NamesKeyAndRule(string text, string key, string rule)
    {
        var failure = Assert.Throws<NodeException>(() => Read(text));
        Assert.That(failure!.Message, Does.Contain(key).And.Contain(rule));
        Assert.That(failure.ExitCode, Is.EqualTo(ExitCodes.Usage));
        if (rule != "lacks")
            Assert.That(failure.Message, Does.Contain(_file), "The file is not named.");
    }

    [TestCase("\"timeoutSeconds\": 7")]
    [TestCase("\"patienceSeconds\": 7")]
    [TestCase("\"timeoutSeconds\": 7, \"patienceSeconds\": 9")]
    public void Read_UnmountTimeoutUnderEitherName_OverridesTheDefault(string keys) => Assert.That(
        Read("{ \"unmount\": { " + keys + " } }").UnmountTimeout, Is.EqualTo(TimeSpan.FromSeconds(7)));

    [Test]
    public void Read_GivenFileMissing_IsRefused() => Assert.That(
        () => SettingsFiles.Read("/no/such/scoutfs.json"),
        Throws.TypeOf<NodeException>().With.Message.Contains("/no/such/scoutfs.json"));

    private ServiceSettings Read(string text)
    {
        File.WriteAllText(_file, text);
        return SettingsFiles.Read(_file);
    }
}

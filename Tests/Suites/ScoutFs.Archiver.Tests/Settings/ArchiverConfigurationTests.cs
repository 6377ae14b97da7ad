using System;
using System.IO;
using System.Runtime.Versioning;
using System.Text;
using NUnit.Framework;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Hosting;

namespace ScoutFs.Archiver.Tests.Settings;

/// <summary>The configuration as people write and save it.</summary>
internal sealed class ArchiverConfigurationTests
{
    private const string Least = """ "volume": "/v", "store": { "directory": "/b" }, """;

    private static readonly string Good = HostPaths.Adapt(
        """{ "Volume": "/mnt/v", "store": { "DIRECTORY": "/backup" }, "release": """
        + """{ "minSize": "1M" }, "archive": { "exclude": ["*.tmp", "/scratch/*"] } }""");

    private string _file = "";

    [SetUp]
    public void MakeFile() => _file = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());

    [TearDown]
    public void DeleteFile() => File.Delete(_file);

    [Test]
    public void File_InAnyEncodingAndCase_IsRead([Values("utf-8", "utf-16", "utf-16BE")] string encoding)
    {
        File.WriteAllText(_file, Good.Replace(",", ",\r\n"), Encoding.GetEncoding(encoding));
        var settings = ArchiverConfiguration.Read(_file);
        Assert.That(settings.Volume, Is.EqualTo("/mnt/v"));
        Assert.That(settings.Store.Directory, Is.EqualTo(HostPaths.Drive + "/backup"));
        Assert.That(settings.Release.MinSize, Is.EqualTo(1 << 20));
        Assert.That(settings.Archive.Exclude, Is.EqualTo(["*.tmp", "/scratch/*"]));
        Assert.That(settings.Release.StartPercent, Is.EqualTo(90), "What is not said is as shipped");
        Assert.That(settings.Release.AreLinuxReadersServed, Is.False);
    }

    [Test]
    public void LinuxReadersServed_Set_IsRead()
    {
        File.WriteAllText(_file, Good.Replace("\"minSize\"", "\"linuxReadersServed\": true, \"minSize\""));
        Assert.That(ArchiverConfiguration.Read(_file).Release.AreLinuxReadersServed, Is.True);
    }

    [Test]
    [Platform("Linux")]
    [SupportedOSPlatform("linux")]
    public void File_ThatOthersCanWrite_IsRefusedByRoot()
    {
        if (!Environment.IsPrivilegedProcess)
            Assert.Ignore("Needs root.");
        File.WriteAllText(_file, Good);
        File.SetUnixFileMode(_file, UnixFileMode.UserRead | UnixFileMode.OtherWrite);
        Action[] reads = [() => ArchiverConfiguration.Read(_file), () => S3Credentials.Read(_file, "default")];
        foreach (var read in reads)
        {
            Assert.That(
                read, Throws.InstanceOf<UnauthorizedAccessException>().With.Message.EndsWith($"chmod go-w {_file}"));
        }
    }

    [Test]
    public void Pattern_ThatCanMatchNoFile_IsRefused(
        [Values("scratch/", "/a//b", "./a", "/a/../b", "\ufffd")] string bad)
    {
        File.WriteAllText(_file, Good.Replace("*.tmp", bad));
        Assert.That(() => ArchiverConfiguration.Read(_file), Throws.Exception.Message.Contains("can match no file"));
    }

    [TestCase("\"volume\": \"/v\", \"stor\": { \"directory\": \"/b\" }", "store")]
    [TestCase("\"volume\": \"/v\", \"store\": { \"directory\": \"/b\" }, \"release\": { \"minAg\": 3 }", "minAgeHour")]
    [TestCase("\"volume\": \"/v\"", "store.directory")]
    [TestCase("\"volume\": \"/v\", \"store\": \"/b\"", "store is \"/b\"; it must be a group")]
    [TestCase("\"volume\": \"/v\", \"store\": { \"directory\": \"b\" }", "absolute")]
    [TestCase("\"volume\": \"/v\", \"store\": { \"directory\": \"/b\" }, \"release\": { \"stopPercent\": 95 }", "90")]
    [TestCase("\"volume\": \"/v\", \"store\": { \"directory\": \"/b\" }, \"release\": { \"minSize\": \"1X\" }", "64K")]
    [TestCase("\"volume\": \"/v\", \"store\": { \"directory\": \"/b\" }, \"archive\": { \"parallel\": 0 }", "1..64")]
    [TestCase("\"store\": { \"directory\": \"/b\" }", "volume")]
    [TestCase("\"volume\"", "line 1:")]
    [TestCase("\"volume\": \"/v\\u0000\"", "where the volume is mounted")]
    [TestCase(Least + "\"name\": null", "must not be null")]
    [TestCase(Least + "\"metricsAddress\": \"0.0.0.0:9118\"", "loopback")]
    [TestCase(Least + "\"archive\": { \"containerSize\": \"5G\" }", "16M to 4G")]
    [TestCase(Least + "\"metrics\": { \"certificate\": \"relative.pem\" }", "absolute path")]
    [TestCase(Least + "\"status\": { \"overdueSeconds\": 60.0 }", "whole number")]
    [TestCase(Least + "\"release\": { \"startPercent\": 70 }", "\"70\"")]
    public void Configuration_InvalidSetting_IsNamedInTheError(string contents, string hint)
    {
        File.WriteAllText(_file, HostPaths.Adapt($"{{ {contents} }}"));
        var exception = Assert.Throws<NodeException>(() => ArchiverConfiguration.Read(_file));
        Assert.That(exception.Message, Does.Contain(hint).IgnoreCase);
        Assert.That(exception.ExitCode, Is.EqualTo(ExitCodes.Usage));
    }
}

using System.Linq;
using NUnit.Framework;
using ScoutFs.Cli.Clusters;

namespace ScoutFs.Integration.Tests;

/// <summary>Adding a volume to configuration files as administrators write them.</summary>
internal sealed class ConfigurationTextTests
{
    [TestCase("{}", 0)]
    [TestCase("// {\n{ \"volumes\": { /* } */ } }", 0)]
    [TestCase("{\r\n  \"Volumes\": {\r\n  },\r\n}\r\n", 0)]
    [TestCase("{ \"logging\": { \"volumes\": {}, \"directory\": \"/ü\" } }", 0)]
    [TestCase("{ \"volumes\": null }", 0)]
    [TestCase("{ \"volumes\": [], \"unmount\": {} }", 0)]
    [TestCase("/* ü */ { \"unmount\": {}, \"volumes\": { \"old\": { \"META\": \"m\" } // last\n } }", 1)]
    public void With_AnyValidText_AddsTheVolumeAndKeepsTheRest(string text, int countOld)
    {
        var volume = new ConfiguredVolume("new", @"\\.\PhysicalDrive1", "/dev/\"ü\"", "/mnt/a", "cluster");
        string added = ConfigurationText.With(text, volume);
        var old = ConfigurationText.VolumesOf(text);
        Assert.That(old, Has.Count.EqualTo(countOld));
        Assert.That(ConfigurationText.VolumesOf(added), Is.EquivalentTo(old.Append(volume)));
        Assert.That(added.Split("/*"), Has.Length.EqualTo(text.Split("/*").Length));
    }

    [Test]
    public void UnitOf_NameWithADash_SurvivesSystemdsUnescaping() =>
        Assert.That(SystemdVolumeService.UnitOf("my-archive"), Is.EqualTo(@"scoutfs@my\x2darchive.service"));
}

using NUnit.Framework;
using ScoutFs.Cli.Mounts;

namespace ScoutFs.Integration.Tests;

/// <summary>How to get what mounting needs.</summary>
internal sealed class FuseSupportTests
{
    [TestCase("ID=debian", "Install it with \"sudo apt-get install fuse3\"")]
    [TestCase("NAME=\"Linux Mint\"\nID=linuxmint\nID_LIKE=\"ubuntu debian\"\n", "sudo apt-get install fuse3")]
    [TestCase("ID=\"rocky\"\nID_LIKE=\"rhel centos fedora\"\n", "sudo dnf install fuse3")]
    [TestCase("ID=alpine", "sudo apk add fuse3")]
    [TestCase("ID=other", "Install it with your distribution's fuse3 package")]
    [TestCase("", "Install it with your distribution's fuse3 package")]
    public void MissingMountProgram_OfADistribution_NamesItsCommand(string osRelease, string expected) => Assert.That(
        FuseSupport.MissingMountProgram(osRelease), Does.Contain(expected).And.Contains("fusermount3"));
}

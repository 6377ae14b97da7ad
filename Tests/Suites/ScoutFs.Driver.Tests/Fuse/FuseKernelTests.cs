using System.Linq;
using NUnit.Framework;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Driver.Fuse.Settings;

namespace ScoutFs.Driver.Tests.Fuse;

/// <summary>What the daemon reports about the kernel's offer.</summary>
internal sealed class FuseKernelTests
{
    private static readonly FuseOptions Cluster = new() { MountPoint = "/nowhere", IsShared = true };

    [TestCase(45U, new string[0])]
    [TestCase(41U, new[] { "attributes" })]
    [TestCase(38U, new[] { "MAP_SHARED", "attributes", "creation time" })]
    [TestCase(37U, new[] { "MAP_SHARED", "cached names", "attributes", "creation time" })]
    public void Limits_OfAClusterMount_NameEachMissingFeature(uint minor, string[] words)
    {
        var offer = new FuseInitIn { Major = 7, Minor = 45, Flags = uint.MaxValue, Flags2 = uint.MaxValue };
        string[] limits = [.. FuseKernel.Of(offer, minor).ListLimits(Cluster, FuseFlags.DirectIoAllowMmap)];
        Assert.That(limits, Has.Length.EqualTo(words.Length));
        foreach (var (limit, word) in limits.Zip(words))
            Assert.That(limit, Does.Contain($"FUSE 7.{minor}").And.Contain(word));
    }

    [Test]
    public void Limits_OfAKernelBeforeTheOldestSupported_NameItsMissingFlags()
    {
        var offer = new FuseInitIn { Major = 7, Minor = 31, Flags = (uint)FuseFlags.AsyncRead, Flags2 = uint.MaxValue };
        var kernel = FuseKernel.Of(offer, FuseOptions.AnyProtocolMinor);
        Assert.That(kernel.MapsDirectFiles, Is.False);
        Assert.That(
            kernel.ListLimits(Cluster, FuseFlags.AsyncRead | FuseFlags.SetXattrExt).First(),
            Does.Contain("lacks SetXattrExt").And.Contain("not supported"));
    }
}

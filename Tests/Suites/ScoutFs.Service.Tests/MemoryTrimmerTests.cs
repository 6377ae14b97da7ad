using System.Linq;
using NUnit.Framework;
using ScoutFs.Service.Configuration;
using ScoutFs.Service.Lifecycle;

namespace ScoutFs.Service.Tests;

public sealed class MemoryTrimmerTests
{
    private const long Mebibyte = 1 << 20;

    [TestCase(500, 100, false, ExpectedResult = false)]
    [TestCase(900, 100, false, ExpectedResult = true)]
    [TestCase(900, 10, false, ExpectedResult = false)]
    [TestCase(500, 100, true, ExpectedResult = true)]
    public bool IsDue_OfAGibibyte_NearTheLimitOrWhenNobodyWorks(long residentMib, long slackMib, bool isIdle) =>
        MemoryTrimmer.IsDue(residentMib * Mebibyte, 1024 * Mebibyte, slackMib * Mebibyte, isIdle);

    [Test]
    public void Memory_Set_BoundsCachesUnlessTheyAreSetAfterIt()
    {
        var options = NodeOptionTable.Parse(["memory_mib=1600,block_cache_mib=64"]);
        Assert.That(options.Engine.ItemCacheBytes, Is.EqualTo(256 * Mebibyte));
        Assert.That(options.Engine.BlockCacheBytes, Is.EqualTo(64 * Mebibyte));
        Assert.That(options.Engine.DataBufferBytes, Is.EqualTo(128 * Mebibyte));

        // What is used without a word is what the default says.
        var defaults = NodeOptionTable.Parse([]);
        var said = NodeOptionTable.Parse([$"memory_mib={defaults.MemoryMib}"]);
        Assert.That(NodeOptionTable.List(said).ToList(), Is.EqualTo(NodeOptionTable.List(defaults).ToList()));
    }
}

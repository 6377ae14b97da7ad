using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Engine.Tests.Mounting;

internal sealed class MountOptionsTests
{
    [TestCase("data_prealloc_blocks", "1", "4503599627370495", "0", "4503599627370496")]
    [TestCase("data_prealloc_contig_only", "0", "1", "2", "-1")]
    [TestCase("ino_alloc_per_lock", "1", "1024", "0", "1025")]
    [TestCase("lock_idle_count", "32", "100000", "31", "100001")]
    [TestCase("log_merge_wait_timeout_ms", "100", "60000", "99", "60001")]
    [TestCase("orphan_scan_delay_ms", "100", "60000", "99", "18446744073709551615")]
    [TestCase("srch_compact_delay_ms", "1000", "60000", "999", "yes")]
    public void TryChange_InsideAndOutsideTheRange_TakesAndRefuses(
        string name, string low, string high, string under, string over)
    {
        var options = new MountOptions();
        Assert.That(options.List().Select(static option => option.Name), Has.Member(name));
        foreach (string value in new[] { low, high })
        {
            Assert.That(options.TryChange(name, value, out var changed, out string error), Is.True, error);
            Assert.That(changed.List().Except(options.List()), Is.SubsetOf(new[] { (name, value) }));
            Assert.That(changed.List(), Has.Member((name, value)));
        }

        foreach (string value in new[] { under, over })
        {
            Assert.That(options.TryChange(name, value, out var changed, out string error), Is.False, value);
            Assert.That(changed, Is.SameAs(options));
            Assert.That(error, Does.StartWith(name).And.Contain("must be"));
        }
    }

    [Test]
    public async Task TrySetOption_OfAMount_IsInForceAtOnce()
    {
        var (meta, data) = await TestNode.FormatAsync();
        await using var disposing = meta;
        await using var disposingToo = data;
        var node = await TestNode.StartAsync(meta, data);
        Assert.That(node.Mount.TrySetOption("commit_interval", "1", out string error), Is.False);
        Assert.That(error, Does.Contain("commit_interval"));
        Assert.That(node.Mount.TrySetOption("lock_idle_count", "31", out _), Is.False);
        Assert.That(node.Mount.Locks.IdleLimit, Is.EqualTo(10_000));
        Assert.That(node.Mount.TrySetOption("lock_idle_count", "32", out _), Is.True);
        Assert.That(node.Mount.Locks.IdleLimit, Is.EqualTo(32));
        Assert.That(node.Mount.TrySetOption("data_prealloc_blocks", "7", out _), Is.True);
        Assert.That(node.Data.Policy.PreallocBlocks, Is.EqualTo(7));
        Assert.That(node.Mount.TrySetOption("log_merge_wait_timeout_ms", "60000", out _), Is.True);
        Assert.That(node.Leader.LogMergeWait.TotalSeconds, Is.EqualTo(60));
        Assert.That(node.Mount.Options.List(), Has.Member(("lock_idle_count", "32")));
        await node.UnmountAsync();
    }
}

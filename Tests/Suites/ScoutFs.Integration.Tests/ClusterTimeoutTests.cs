using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cli.Clusters;
using ScoutFs.Devices;

namespace ScoutFs.Integration.Tests;

/// <summary><c>cluster test</c> compares the storage timeout with the timeouts of Windows.</summary>
internal sealed class ClusterTimeoutTests
{
    [TestCase(20u, "", "storage_timeout_ms=150000", true)]
    [TestCase(120u, "", "storage_timeout_ms=250000", true)]
    [TestCase(120u, "storage_timeout_ms=150000", "storage_timeout_ms=150000", false)]
    [TestCase(20u, "storage_timeout_ms=0", "storage_timeout_ms=0", true)]
    public async Task Test_StorageTimeout_MustOutlastAFailover(uint removalSec, string option, string used, bool isGood)
    {
        using var images = CliImages.Empty();
        var test = new ClusterTest(images.Meta, images.Data, files: null)
        {
            NewSlots = [],
            Options = option.Length == 0 ? [] : [option],
            Paths = new PathTimeouts(RemovalSec: removalSec),
        };
        var finding = (await test.RunAsync(CancellationToken.None)).Single(static one => one.Check == "timeout");
        Assert.That(finding.Target, Is.EqualTo(used));
        Assert.That(finding.Verdict, Is.EqualTo(isGood ? ClusterVerdict.Good : ClusterVerdict.Warning));
    }
}

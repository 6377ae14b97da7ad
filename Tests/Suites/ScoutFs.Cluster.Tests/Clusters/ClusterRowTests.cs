using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Model;
using ScoutFs.Testing.Sizes;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Clusters;

/// <summary>Acceptance scenarios that need several nodes and calls that applications cannot make.</summary>
internal sealed class ClusterRowTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    /// <summary>Row quota-invalidate-race: a node that makes files must not go on with rules that are gone.</summary>
    [Test]
    public void QuotaRules_ChangedOnTwoNodesWhileBothMakeFiles_LeaveNothingBehind(
        [SampledRange(1, 4, Usual = 2)] int seed)
    {
        const ulong Limit = 10;
        var cluster = new SimCluster((ulong)seed);
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            var nodes = await Task.WhenAll(cluster.MountAsync(0), cluster.MountAsync(1));
            ulong total = await nodes[0].CreateAsync("total");
            await SetXattrAsync(nodes[0], total, "scoutfs.totl.x.1.2.3", "10");
            Assert.That(await nodes[0].Node.Fs.SyncAsync(None), Is.EqualTo(FsError.None));
            await Task.WhenAll(nodes.Select(ChurnAsync));

            Assert.That(await ChangeAsync(nodes[0], Limit, isAdded: true), Is.EqualTo(FsError.None));
            Assert.That(await TryCreateAsync(nodes[1], "refused"), Is.EqualTo(FsError.QuotaExceeded));
            Assert.That(await ChangeAsync(nodes[1], Limit, isAdded: false), Is.EqualTo(FsError.None));
            foreach (var node in nodes)
                Assert.That(await TryCreateAsync(node, $"last of {node.Node.Rid}"), Is.EqualTo(FsError.None));
            for (ulong limit = 1000; limit < 1020; limit++)
                Assert.That(await ChangeAsync(nodes[0], limit, isAdded: false), Is.EqualTo(FsError.NotFound));
            await cluster.UnmountAsync();
        });

        async Task ChurnAsync(SimMember node, int nr)
        {
            for (int round = 0; round < 40; round++)
            {
                ulong own = 1000 + ((ulong)nr * 10) + (ulong)(round / 2 % 10);
                Assert.That(await ChangeAsync(node, own, isAdded: round % 2 == 0), Is.EqualTo(FsError.None));
                Assert.That(await TryCreateAsync(node, $"{nr}.{round}"), Is.EqualTo(FsError.None));
            }
        }
    }

    /// <summary>Row basic-xattr-indx.</summary>
    [Test]
    public void IndexOfXattrs_ChangedOnOneNode_IsSeenOnTheOther()
    {
        var cluster = new SimCluster(1);
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            var nodes = await Task.WhenAll(cluster.MountAsync(0), cluster.MountAsync(1));
            ulong ino = await nodes[0].CreateAsync("f");
            for (int i = 0; i < 6; i++)
            {
                bool isThere = i % 2 == 0;
                await SetXattrAsync(nodes[i % 2], ino, "scoutfs.indx.a.7.300", isThere ? "" : null);
                Assert.That(await nodes[i % 2].Node.Fs.SyncAsync(None), Is.EqualTo(FsError.None));
                var found = new List<IndexedXattr>();
                var other = nodes[(i + 1) % 2].Node.Fs;
                Assert.That(await other.InvalidateWeakReadsAsync(None), Is.EqualTo(FsError.None));
                var error = await other.ListXattrIndexAsync(
                    default, new IndexedXattr(byte.MaxValue, ulong.MaxValue, ulong.MaxValue), found, 10, None);
                Assert.That(error, Is.EqualTo(FsError.None));
                Assert.That(found, Is.EqualTo(isThere ? new[] { new IndexedXattr(7, 300, ino) } : []), $"change {i}");
            }

            await cluster.UnmountAsync();
        });
    }

    // For the total 1.2.3.
    private static async Task<FsError> ChangeAsync(SimMember node, ulong limit, bool isAdded)
    {
        var rule = new QuotaRuleItem { Limit = limit };
        rule.NameVal[0] = 1;
        rule.NameVal[1] = 2;
        rule.NameVal[2] = 3;
        return await node.Node.Fs.ChangeQuotaRuleAsync(rule, isAdded, None);
    }

    private static async Task<FsError> TryCreateAsync(SimMember node, string name) => (await node.Node.Fs.CreateAsync(
        FormatConstants.RootIno, ModelText.ToBytes(name), FileMode.Regular | 0x1a4, 0, default,
        new Creator(0, 0, node.Node.Fs.Now), None)).Error;

    private static async Task SetXattrAsync(SimMember node, ulong ino, string name, string? value) => Assert.That(
        await node.Node.Fs.SetXattrAsync(
            ino, ModelText.ToBytes(name), value is null ? null : ModelText.ToBytes(value), XattrMode.Any, None),
        Is.EqualTo(FsError.None));
}

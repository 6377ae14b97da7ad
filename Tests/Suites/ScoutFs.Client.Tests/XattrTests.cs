using System.Text;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;

namespace ScoutFs.Client.Tests;

/// <summary>Extended attributes, what their tags do, and quota rules, which look at totals.</summary>
[CancelAfter(180_000)]
internal sealed class XattrTests
{
    [Test]
    public async Task Tags_OfAFile_AreFoundSummedAndIndexed(CancellationToken cancellationToken)
    {
        using var volume = await SharedMount.OpenAsync();
        var (path, ino) = await SharedMount.MakeFileAsync(volume, "tagged", [1]);
        string tag = XattrName.Tagged(XattrTags.Hidden | XattrTags.Searchable, "test.copied");
        string total = XattrName.InTotal("test.bytes", new TotalName(1, 2, 3));
        string place = XattrName.InIndex("test.place", 200, 5, XattrTags.Hidden);
        Assert.That(
            new[] { tag, total, place },
            Is.EqualTo(new[]
            {
                "scoutfs.hide.srch.test.copied", "scoutfs.totl.test.bytes.1.2.3",
                "scoutfs.hide.indx.test.place.200.5",
            }));
        await volume.SetXattrAsync(ino, tag, "tape 7"u8.ToArray(), cancellationToken);
        await volume.SetXattrAsync(ino, total, Encoding.ASCII.GetBytes("1000"), cancellationToken);
        await volume.SetXattrAsync(ino, place, default, cancellationToken);
        Assert.That(await volume.GetXattrAsync(ino, tag, cancellationToken), Is.EqualTo("tape 7"u8.ToArray()));
        Assert.That(
            await Calls.ToListAsync(volume.ListXattrsAsync(ino, cancellationToken)),
            Is.EquivalentTo(new[] { tag, total, place }));
        _ = await Programs.RunAsync("sync", path);
        var found = await Calls.ToListAsync(volume.SearchXattrsAsync(tag, cancellationToken));
        Assert.That(found, Is.EqualTo(new[] { ino }));

        // These two may be ten seconds old.
        var sum = new XattrTotal(new TotalName(1, 2, 3), 1000, 1);
        await SharedMount.UntilAsync(
            async () => (await Calls.ToListAsync(volume.ListTotalsAsync(cancellationToken))).Contains(sum),
            cancellationToken);
        var indexed = new XattrIndexPlace(200, 5, ino);
        await SharedMount.UntilAsync(
            async () => (await Calls.ToListAsync(volume.ListXattrIndexAsync(cancellationToken: cancellationToken)))
                .Contains(indexed),
            cancellationToken);
        var later = volume.ListXattrIndexAsync(new XattrIndexPlace(200, 6, 0), cancellationToken: cancellationToken);
        Assert.That(await Calls.ToListAsync(later), Does.Not.Contain(indexed));

        Assert.That(await volume.RemoveXattrAsync(ino, tag, cancellationToken), Is.True);
        Assert.That(await volume.RemoveXattrAsync(ino, tag, cancellationToken), Is.False);
        Assert.That(await volume.GetXattrAsync(ino, tag, cancellationToken), Is.Null);
        var failure = await Calls.CatchAsync(() => volume.GetXattrAsync(1UL << 50, tag, cancellationToken));
        Assert.That(failure.Error, Is.EqualTo(ScoutFsError.NotFound));
    }

    [Test]
    public void XattrName_ThatTheVolumeWouldRefuse_IsRefusedHere()
    {
        Assert.That(() => XattrName.Tagged(XattrTags.None, "a"), Throws.ArgumentException);
        Assert.That(() => XattrName.Tagged(XattrTags.Hidden, ""), Throws.ArgumentException);
        Assert.That(() => XattrName.Tagged(XattrTags.Hidden, "hide.a"), Throws.ArgumentException);
        Assert.That(() => XattrName.Tagged(XattrTags.Hidden, new string('a', 243)), Throws.ArgumentException);
        Assert.That(XattrName.Tagged(XattrTags.Hidden, new string('a', 242)), Has.Length.EqualTo(255));
    }

    [Test]
    public async Task QuotaRules_AddedAndDeleted_AreListed(CancellationToken cancellationToken)
    {
        using var volume = await SharedMount.OpenAsync();
        var rule = new QuotaRule
        {
            Priority = 7,
            Operation = QuotaOperation.Write,
            First = new QuotaNumber(QuotaSource.User, 22222, IsSelecting: true),
            Second = new QuotaNumber(QuotaSource.Literal, 5),
            Third = new QuotaNumber(QuotaSource.Literal, 6),
            Limit = 1UL << 40,
            IsOfCount = true,
        };
        await volume.AddQuotaRuleAsync(rule, cancellationToken);
        Assert.That(await Calls.ToListAsync(volume.ListQuotaRulesAsync(cancellationToken)), Is.EqualTo(new[] { rule }));
        var failure = await Calls.CatchAsync(() => volume.AddQuotaRuleAsync(rule, cancellationToken));
        Assert.That(failure.Error, Is.EqualTo(ScoutFsError.AlreadyExists));
        await volume.DeleteQuotaRuleAsync(rule, cancellationToken);
        failure = await Calls.CatchAsync(() => volume.DeleteQuotaRuleAsync(rule, cancellationToken));
        Assert.That(failure.Error, Is.EqualTo(ScoutFsError.NotFound));
    }
}

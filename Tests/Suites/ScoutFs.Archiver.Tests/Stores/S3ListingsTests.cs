using System;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Tests.Stores;

/// <summary>A listing is complete or fails, and it ends.</summary>
internal sealed class S3ListingsTests
{
    private const string More = "<IsTruncated>true</IsTruncated>";
    private const string End = "<IsTruncated>false</IsTruncated>";
    private const string Token = "<NextContinuationToken>t</NextContinuationToken>";
    private const string EmptyToken = "<NextContinuationToken></NextContinuationToken>";
    private const string A = "<Contents><Key>a</Key></Contents>";
    private const string B = "<Contents><Key>b</Key></Contents>";

    [TestCase("a", "", A + End + EmptyToken)]
    [TestCase("a", "", A + End + Token)]
    [TestCase("a", "", "<body/>", A + End)]
    [TestCase("ab", "continuation-token=t", A + Token, B)]
    [TestCase("b", "continuation-token=t", More + Token, B + End)]
    [TestCase("ab", "start-after=a", A + More, B + End)]
    [TestCase("ab", "start-after=a", A + More + EmptyToken, B + End)]
    public async Task Objects_InUnusualPages_AreComplete(string names, string lastQuery, params string[] pages)
    {
        using var server = Serve(pages);
        using var store = server.OpenStore(TimeSpan.FromMinutes(1));
        Assert.That(string.Concat(await store.ListNamesAsync("", default)), Is.EqualTo(names));
        Assert.That(server.Requests.Last(), Does.Contain(lastQuery));
    }

    [TestCase("cuts the listing short", More)]
    [TestCase("cuts the listing short", A + More + Token, "<body/>", "<body/>")]
    [TestCase("repeats a page", A + More, A + More)]
    [TestCase("repeats a continuation token", A + More + Token, B + More + Token)]
    public async Task Objects_InPagesWithoutProgress_Fail(string cause, params string[] pages)
    {
        using var server = Serve(pages);
        using var store = server.OpenStore(TimeSpan.FromMinutes(1));
        var failure = await Attempt.OnStoreAsync(() => store.ListNamesAsync("", default).AsTask());
        Assert.That(failure?.Message, Does.Contain(cause));
    }

    [Test]
    public async Task Pages_ThatStayEmpty_Fail()
    {
        int count = 0;
        var items = Paging.ReadAsync(
            "it", _ => Task.FromResult(new Paging.Page<string>([], true, new(null, $"{count++}"))), item => item);
        _ = await Assert.ThrowsAsync<StoreException>(async () => await items.CountAsync());
    }

    [Test]
    public async Task Versions_ThatAreCutShort_KeepTheirDeleteMarker()
    {
        using var server = Serve(
            More + "<DeleteMarker><Key>a</Key><VersionId>2</VersionId><IsLatest>true</IsLatest></DeleteMarker>");
        using var store = server.OpenStore(TimeSpan.FromMinutes(1));
        _ = await Assert.ThrowsAsync<StoreException>(() => store.Versions.PurgeAsync("a", default));
        Assert.That(server.Requests, Has.One.Items);
    }

    [Test]
    public async Task UploadsAndParts_WithoutMarkers_ContinueAfterTheLastItem()
    {
        using var server = Serve(
            More + "<Upload><Key>foreign</Key><UploadId>f</UploadId></Upload>",
            End + "<Upload><Key>volumes/abc/contents/0/a.1</Key><UploadId>u</UploadId></Upload>",
            More + "<Part><PartNumber>1</PartNumber><LastModified>2999-01-01T00:00:00Z</LastModified></Part>",
            End + "<Part><PartNumber>2</PartNumber><LastModified>2020-01-01T00:00:00Z</LastModified></Part>",
            "");
        using var store = server.OpenStore(TimeSpan.FromMinutes(1));
        await store.DropUnfinishedAsync(DateTime.UtcNow, default);
        Assert.That(string.Concat(server.Requests), Does.Match("(?s)key-marker=foreign.*part-number-marker=1.*DELETE"));
    }

    private static ScriptedS3 Serve(params string[] pages)
    {
        int count = 0;
        return new ScriptedS3 { Respond = _ => ScriptedS3.Response(200, $"<List>{pages[count++]}</List>") };
    }
}

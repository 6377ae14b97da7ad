using System;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Tests.Stores;

[TestFixture]
internal sealed class S3LifecycleTests
{
    private const string Expire = "<Expiration><Days>90</Days></Expiration>";
    private const string Move = "<Transition><Days>1</Days><StorageClass>GLACIER</StorageClass></Transition>";
    private const string Contents = "volumes/00000000000000ab/contents/";
    private const string Tag = "<Tag><Key>k</Key><Value>v</Value></Tag>";
    private const string Large = "<ObjectSizeGreaterThan>9</ObjectSizeGreaterThan>";
    private const string Expiration =
        "x-amz-expiration: expiry-date=\"Fri, 21 Dec 2029 00:00:00 GMT\", rule-id=\"old\"";

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    [TestCase($"<Filter/>{Expire}", ExpectedResult = "fault")]
    [TestCase("<Filter/><Expiration><Date>2030-01-01T00:00:00Z</Date></Expiration>", ExpectedResult = "fault")]
    [TestCase($"<Prefix>vol</Prefix>{Expire}", ExpectedResult = "fault")]
    [TestCase($"<Filter>{Large}</Filter>{Expire}", ExpectedResult = "fault")]
    [TestCase($"<Filter><And><Prefix>{Contents}</Prefix>{Large}</And></Filter>{Expire}", ExpectedResult = "fault")]
    [TestCase($"<Filter/>{Move}", ExpectedResult = "caveat")]
    [TestCase($"<Filter><Prefix>{Contents}</Prefix></Filter>{Move}", ExpectedResult = "")]
    [TestCase($"<Filter/>{Expire}", "Disabled", ExpectedResult = "")]
    [TestCase($"<Prefix>logs/</Prefix>{Expire}", ExpectedResult = "")]
    [TestCase($"<Filter><And><Prefix>logs/</Prefix>{Large}</And></Filter>{Expire}", ExpectedResult = "")]
    [TestCase($"<Filter>{Tag}</Filter>{Expire}", ExpectedResult = "")]
    [TestCase($"<Filter><And>{Tag}{Large}</And></Filter>{Expire}", ExpectedResult = "")]
    [TestCase(
        "<Filter/><Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>"
        + "<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration>",
        ExpectedResult = "")]
    public Task<string> Store_WithARule_IsJudgedByWhatItCovers(string rule, string status = "Enabled") => JudgeAsync(
        200,
        $"<LifecycleConfiguration><Rule><ID>r</ID><Status>{status}</Status>{rule}</Rule></LifecycleConfiguration>");

    [TestCase(404, "NoSuchLifecycleConfiguration", ExpectedResult = "")]
    [TestCase(403, "AccessDenied", ExpectedResult = "caveat")]
    [TestCase(501, "NotImplemented", ExpectedResult = "caveat")]
    [TestCase(200, "Other", ExpectedResult = "caveat")]
    [TestCase(403, "AccessDenied", Expiration, ExpectedResult = "fault")]
    public Task<string> Store_WithoutReadableRules_SaysSo(int status, string code, string header = "Server: test") =>
        JudgeAsync(status, status == 200 ? $"<{code}/>" : $"<Error><Code>{code}</Code></Error>", header);

    [TestCase("", ExpectedResult = true)]
    [TestCase("arch", ExpectedResult = true)]
    [TestCase("archive/volumes/ab", ExpectedResult = true)]
    [TestCase("archive/volumes/00000000000000ab/cat", ExpectedResult = true)]
    [TestCase("archive/keys/", ExpectedResult = true)]
    [TestCase("archive2/", ExpectedResult = false)]
    [TestCase("volumes/", ExpectedResult = false)]
    public bool Rule_ForAPrefix_CoversOnlyThatStore(string prefix) =>
        BucketRule.Judge([new("r", prefix, Deletes: true)], "archive/").Fault is not null;

    [TestCase("ETag: \"new\"", ExpectedResult = "\"new\"")]
    [TestCase("Server: proxy", ExpectedResult = null)]
    public async Task<string?> Version_OfAnObject_IsTheETagThatTheServiceReportsNow(string header)
    {
        using var server = new ScriptedS3();
        server.Respond = request => Has(request, "?lifecycle")
            ? ScriptedS3.Response(404, "<Error><Code>NoSuchLifecycleConfiguration</Code></Error>")
            : ScriptedS3.Response(200, "", 0, Has(request, "PUT ") ? "ETag: \"uploaded\"" : header);
        using var store = server.OpenStore(Timeout);
        await store.WriteTextAsync(Contents + "0/1.1", "", default);
        string? version = (await store.AssessAsync(Contents + "0/1.1", default))!.Version;
        Assert.That((await store.AssessStoreAsync(default)).Caveat, version is null ? Does.Contain("ETag") : Is.Null);
        return version;
    }

    private static bool Has(string request, string text) => request.Contains(text, StringComparison.Ordinal);

    private static async Task<string> JudgeAsync(int status, string rules, string dataHeader = "Server: test")
    {
        using var server = new ScriptedS3();
        server.Respond = request => Has(request, "?lifecycle") ? ScriptedS3.Response(status, rules)
            : Has(request, "prefix=index%2F") ? ListingOf("index/00000000000000ab.json")
            : Has(request, "list-type") ? ListingOf(Contents + "0/1.1")
            : ScriptedS3.Response(200, "", header: Has(request, Contents) ? dataHeader : "ETag: \"1\"");
        using var store = server.OpenStore(Timeout);
        var found = await store.AssessStoreAsync(default);
        return found.Fault is not null ? "fault" : found.Caveat is not null ? "caveat" : "";

        static string ListingOf(string key) => ScriptedS3.Response(
            200,
            $"<ListBucketResult><IsTruncated>false</IsTruncated><Contents><Key>{key}</Key></Contents>"
            + "</ListBucketResult>");
    }
}

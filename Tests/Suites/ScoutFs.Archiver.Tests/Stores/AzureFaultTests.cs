using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Http;
using System.Threading;
using System.Threading.Tasks;
using Azure.Core.Pipeline;
using NUnit.Framework;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Tests.Stores;

/// <summary>What azurite lacks, as the REST API documents it. No request leaves the process.</summary>
internal sealed class AzureFaultTests
{
    private const string Key = "volumes/0000000000000abc/contents/0/a.1";

    private static readonly AzureLocation Place = new(
        new Uri("https://127.0.0.1:1/test/archive/"), AzureAuth.Sas, "/s");

    [Test]
    public async Task Upload_ThatIsThrottled_IsRepeated()
    {
        int count = 0;
        using var service = new Service(_ => ++count < 3 ? Error(503, "ServerBusy") : Reply(201));

        await service.Open().WriteTextAsync(Key, "text", default);

        Assert.That(service.Bodies, Is.EqualTo(["text", "text", "text"]));
    }

    [Test]
    public async Task Gateway_ThatAnswers_IsAnOutage([Values(200, 201, 404)] int status)
    {
        using var service = new Service(_ => new((HttpStatusCode)status) { Content = new StringContent("<html/>") });
        var store = service.Open();
        Func<Task>[] calls =
        [
            () => store.WriteTextAsync(Key, "text", default), () => store.ReadTextAsync(Key, default),
            () => store.FindLengthAsync(Key, default), () => store.ListNamesAsync("", default).AsTask(),
            () => store.DeleteAsync(Key, default),
        ];

        foreach (var call in calls)
            Assert.That((await Attempt.OnStoreAsync(call))?.Message, Does.Contain("not from Azure"));
    }

    [TestCase("Archive", "x-ms-archive-status:rehydrate-pending-to-hot", "")]
    [TestCase("Hot", "x-ms-copy-status:pending", "")]
    [TestCase("Hot", "x-ms-copy-status:failed", "DELETE PUT")]
    [TestCase("Archive", "x-ms-copy-status:success", "DELETE PUT")]
    public async Task Rehydration_ThatIsNotComplete_IsRepeatedUnlessPending(string tier, string state, string changes)
    {
        using var service = new Service(call => (call.Method.Method, $"{call.RequestUri}".Contains("rehyd")) switch
        {
            ("HEAD", false) => Reply(200, "x-ms-access-tier:Archive"),
            ("HEAD", true) => Reply(200, $"x-ms-access-tier:{tier}", state),
            ("GET", false) => Error(409, "BlobArchived"),
            ("GET", true) => Reply(200),
            _ => Reply(202, "x-ms-copy-id:1"),
        });
        var store = service.Open();

        Assert.That((await Assert.ThrowsAsync<StoreException>(() => store.ReadTextAsync(Key, default))).IsCold);
        await store.RequestRestoreAsync(Key, default);

        Assert.That(
            string.Join(' ', service.Methods.Where(method => method is "PUT" or "DELETE")), Is.EqualTo(changes));
    }

    [Test]
    public async Task Write_OverAnArchivedBlob_NeverDeletesIt([Values] bool mayReplace)
    {
        bool isRehydrating = false;
        using var service = new Service(request => request.Method == HttpMethod.Head ? Reply(200)
            : (isRehydrating = $"{request.RequestUri}".Contains("comp=tier")) ? Reply(202)
            : Error(409, "BlobArchived"));

        var writing = service.Open().WriteAsync(Key, 0, [new byte[PartWriter.MinPartBytes + 1]], mayReplace, default);

        Assert.That(
            await Attempt.OrDefaultAsync(
                () => writing, fault => fault is StoreException { IsConflict: true }), Is.False);
        Assert.That((writing.IsFaulted, isRehydrating), Is.EqualTo((mayReplace, mayReplace)));
        Assert.That(service.Methods, Has.No.Member("DELETE"));
    }

    [Test]
    public async Task Delete_OfAnImmutableBlob_IsDenied()
    {
        using var service = new Service(_ => Error(409, "BlobImmutableDueToPolicy"));

        Assert.That(await service.Open().DiscardAsync(Key, default), Is.False);
    }

    [Test]
    public async Task Token_ThatIsRenewedInItsFile_IsUsedWithoutARestart()
    {
        string path = Path.GetTempFileName();
        using var service = new Service(
            request => $"{request.RequestUri}".Contains("sig=new") ? Reply(201) : Error(403, "AuthenticationFailed"));
        var store = service.Open(Place with { CredentialsFile = path });
        var failure = await Attempt.OnStoreAsync(() => store.WriteTextAsync(Key, "", default));

        service.Secrets.Files[path] = "?sv=2025-11-05&sig=new\r\n";
        File.SetLastWriteTimeUtc(path, DateTime.UtcNow.AddMinutes(1));
        await store.WriteTextAsync(Key, "", default);

        File.Delete(path);
        Assert.That(failure?.Message, Does.Contain($"{path} is right and has not expired"));
    }

    [Test]
    public async Task Upload_WithAClientSecret_HasATokenOfTheConfiguredAuthority()
    {
        const string Token = """{"token_type":"Bearer","expires_in":3599,"access_token":"granted"}""";
        using var service = new Service(request =>
            $"{request.RequestUri}" == "https://127.0.0.1:2/tenant/oauth2/v2.0/token"
                ? new() { Content = new StringContent(Token) }
            : $"{request.Headers.Authorization}" == "Bearer granted" ? Reply(201)
            : Error(403, "AuthenticationFailed"));
        var place = Place with { Auth = AzureAuth.ClientSecret, Authority = new Uri("https://127.0.0.1:2/") };

        await service.Open(place with { TenantId = "tenant", ClientId = "app" }).WriteTextAsync(Key, "", default);

        Assert.That(service.Bodies[0], Does.Contain("client_id=app").And.Contain("client_secret="));
    }

    [Test]
    public async Task Listing_ThatRepeatsItsMarker_Fails()
    {
        using var service = new Service(_ => Page("", "next"));
        var failure = await Attempt.OnStoreAsync(() => service.Open().ListNamesAsync("", default).AsTask());
        Assert.That(failure?.Message, Does.Contain("repeats a continuation token"));
    }

    [Test]
    public async Task Rewrite_WithVersioning_DeletesTheOldestVersions([Values] bool isDenied)
    {
        string versions = string.Concat(Enumerable.Range(1, 4).Select(id =>
            $"<Blob><Name>reserve</Name><VersionId>{id}</VersionId>"
            + (id == 4 ? "<IsCurrentVersion>true</IsCurrentVersion>" : "") + "<Properties/></Blob>"));
        using var service = new Service(request => (request.Method.Method, request.RequestUri!.Query) switch
        {
            ("PUT", _) => Reply(201, "x-ms-version-id:4"),
            ("GET", var query) when query.Contains("marker=", StringComparison.Ordinal) => Page(versions, ""),
            ("GET", _) => Page("", "next"),
            (_, var query) when !isDenied && query.Contains("versionid=1", StringComparison.Ordinal) => Reply(202),
            _ => Error(403, "AuthorizationPermissionMismatch"),
        });
        service.Secrets.Files[Place.CredentialsFile] = "sv=2025-11-05&sig=old";
        var blobs = new AzureStore(new(Place, service.Secrets, new HttpClientTransport(service)));
        using var store = new RewritingStore(blobs, blobs.Versions, TimeProvider.System);

        await store.WriteTextAsync("reserve", "", default);

        Assert.That(service.Methods, Is.EqualTo(["PUT", "GET", "GET", "DELETE"]));
        Assert.That(store.Notice is not null, Is.EqualTo(isDenied));
    }

    [Test]
    public async Task Mark_InAnImmutableContainer_IsNotWritten()
    {
        var keys = new HashSet<string>();
        using var service = new Service(request =>
            keys.Add(request.RequestUri!.Segments[^1]) ? Reply(201) : Error(409, "BlobImmutableDueToPolicy"));

        var failure = await Attempt.OnStoreAsync(() => service.Open().WriteTextAsync(StoreMark.Key, "{}", default));

        Assert.That(failure?.Message, Does.Contain("version-level immutability"));
        Assert.That(keys, Does.Not.Contain(StoreMark.Key));
    }

    private static HttpResponseMessage Page(string blobs, string next)
    {
        var response = Reply(200);
        response.Content = new StringContent(
            $"<EnumerationResults><Blobs>{blobs}</Blobs><NextMarker>{next}</NextMarker></EnumerationResults>");
        return response;
    }

    private static HttpResponseMessage Error(int status, string code) => Reply(status, $"x-ms-error-code:{code}");

    private static HttpResponseMessage Reply(int status, params string[] headers)
    {
        var response = new HttpResponseMessage((HttpStatusCode)status) { Content = new ByteArrayContent([]) };
        headers = ["x-ms-request-id:1", "ETag:\"0x1\"", "x-ms-blob-type:BlockBlob", .. headers];
        foreach (string header in headers)
            response.Headers.Add(header.Split(':')[0], header.Split(':')[1]);
        return response;
    }

    private sealed class Service(Func<HttpRequestMessage, HttpResponseMessage> respond) : HttpMessageHandler
    {
        public MemorySecrets Secrets { get; } = new();

        public List<string> Methods { get; } = [];

        public List<string> Bodies { get; } = [];

        public TieredStore Open(AzureLocation? place = null)
        {
            Secrets.Files[(place ??= Place).CredentialsFile] = "sv=2025-11-05&sig=old";
            return new(
                new AzureStore(new(place, Secrets, new HttpClientTransport(this))), default, TimeProvider.System);
        }

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Methods.Add(request.Method.Method);
            Bodies.Add(request.Content is null ? "" : await request.Content.ReadAsStringAsync(cancellationToken));
            return respond(request);
        }
    }
}

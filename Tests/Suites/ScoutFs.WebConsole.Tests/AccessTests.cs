using System;
using System.IO;
using System.Net;
using System.Net.Http;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Hosting;
using ScoutFs.Platform.Permissions;
using ScoutFs.WebConsole.Hosting;

namespace ScoutFs.WebConsole.Tests;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class AccessTests : IDisposable
{
    private const string Token = "0123456789abcdef0123456789abcdef";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();

    public void Dispose() => _folder.Delete(recursive: true);

    [Test]
    public void Link_WhenUsed_IsReplacedAndItsSessionExpiresWhenIdle()
    {
        var (time, published) = (new FakeTimeProvider(), "");
        var signIn = new SignIn(link => published = link, time);
        string link = signIn.NewLink();
        string? cookie = signIn.TryBegin(link);

        Assert.That(signIn.Admits(cookie), Is.True);
        Assert.That(signIn.Admits(null) || signIn.Admits(link), Is.False);
        Assert.That(signIn.TryBegin(link), Is.Null);
        Assert.That(signIn.TryBegin(published), Is.Not.Null.And.Not.EqualTo(cookie));
        time.Advance(SignIn.IdleTimeout + TimeSpan.FromSeconds(1));
        Assert.That(signIn.Admits(cookie), Is.False);
    }

    [TestCase("""{ "address": "0.0.0.0:9119" }""", "needs TLS and authentication")]
    [TestCase("""{ "address": "192.0.2.1:9119", "access": { "tokenFile": "FILE" } }""", "needs TLS")]
    [TestCase("""{ "address": "192.0.2.1:9119", "access": { "certificate": "FILE" } }""", "needs TLS")]
    [TestCase("""{ "access": { "allowInsecure": true } }""", "there is no setting access.allowInsecure")]
    [TestCase("""{ "address": "127.0.0.1" }""", "with a port")]
    [TestCase("""{ "adress": "127.0.0.1:1" }""", "Did you mean address?")]
    [TestCase("""{ "archivers": ["archiver.json"] }""", "absolute paths")]
    [TestCase("""{ "archivers": ["FILE"] }""", "There is no configuration file")]
    public void Configuration_ThatIsUnsafeOrWrong_IsRefused(string json, string message)
    {
        string file = Write("console.json", json.Replace("\"FILE\"", JsonSerializer.Serialize(PathOf("missing"))));

        Assert.That(
            () => ConsoleSettings.Read(file, null, [], []),
            Throws.TypeOf<NodeException>().With.Message.Contains(message));
    }

    [TestCase("Bearer", Token, "localhost", HttpStatusCode.OK)]
    [TestCase("Basic", $"anyone:{Token}", "console.example.org", HttpStatusCode.OK)]
    [TestCase("Basic", $"{Token}:", "localhost", HttpStatusCode.Unauthorized)]
    [TestCase("Bearer", "wrong", "127.0.0.1", HttpStatusCode.Unauthorized)]
    [TestCase("Bearer", Token, "other.example.org", HttpStatusCode.MisdirectedRequest)]
    [TestCase("Bearer", Token, "192.0.2.1", HttpStatusCode.MisdirectedRequest)]
    public async Task Request_OverTls_NeedsTheTokenAndAnOwnName(
        string scheme, string secret, string host, HttpStatusCode status)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=console.example.org", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        var settings = new ListenerSettings(
            Write("tls.pem", $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}"),
            TokenFile: Write("token", Token));
        await using var listener = new WebListener(
            "console", new(IPAddress.Loopback, 0), settings, AnswerAsync, TimeProvider.System, NullLogger.Instance);
        await listener.StartAsync(reason => reason, CancellationToken.None);
        using var client = new HttpClient(new HttpClientHandler
        {
            UseProxy = false,
            ServerCertificateCustomValidationCallback = (_, sent, _, _) => certificate.Equals(sent),
        });
        client.DefaultRequestHeaders.Host = host;
        client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue(
            scheme, scheme == "Basic" ? Convert.ToBase64String(Encoding.UTF8.GetBytes(secret)) : secret);

        using var response = await client.GetAsync(new Uri(listener.Address, "usage"));

        Assert.That(response.StatusCode, Is.EqualTo(status));
        Assert.That(await response.Content.ReadAsStringAsync() == "usage", Is.EqualTo(status == HttpStatusCode.OK));

        static async Task AnswerAsync(WebListener own, HttpContext context)
        {
            if (await new AccessGate(null).AdmitAsync(own, context) is { } page)
                await context.Response.WriteAsync(page);
        }
    }

    private string PathOf(string name) => Path.Combine(_folder.FullName, name);

    private string Write(string name, string text)
    {
        PrivateFile.Create(PathOf(name), Encoding.UTF8.GetBytes(text));
        return PathOf(name);
    }
}

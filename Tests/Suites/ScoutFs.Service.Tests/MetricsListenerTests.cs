using System;
using System.Collections.Generic;
using System.IO;
using System.Net;
using System.Net.Http;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging.Abstractions;
using NUnit.Framework;
using ScoutFs.Hosting;
using ScoutFs.Service.Observability;
using ScoutFs.Service.Tests.Network;
using ScoutFs.Testing.Time;

namespace ScoutFs.Service.Tests;

[CancelAfter(60_000)]
public sealed class MetricsListenerTests
{
    private const string Token = "0123456789abcdef-first";
    private const string ForServers = "1.3.6.1.5.5.7.3.1";
    private const string ForClients = "1.3.6.1.5.5.7.3.2";

    private static readonly IPEndPoint Address = LoopbackSlots.FindEndPoint();

    private DirectoryInfo _directory = null!;
    private TestService _service = null!;
    private NodeMetrics _metrics = null!;
    private X509Certificate2 _ca = null!;
    private ListenerSettings _tls = null!;

    [OneTimeSetUp]
    public async Task MountAsync()
    {
        _directory = Directory.CreateTempSubdirectory("scoutfs-");
        _service = await TestService.StartAsync();
        _metrics = new NodeMetrics(_service.Node, TimeProvider.System);
        _ca = Create(issuer: null, usage: null);

        // Clients know only the root, so they depend on the listener to send the intermediate certificate.
        using var intermediate = Create(_ca, usage: null);
        using var server = Create(intermediate, ForServers);
        using var key = server.GetECDsaPrivateKey()!;
        _tls = new ListenerSettings(
            Save("server.crt", server.ExportCertificatePem() + "\n" + intermediate.ExportCertificatePem()),
            Save("server.key", key.ExportPkcs8PrivateKeyPem()));
    }

    [OneTimeTearDown]
    public async Task UnmountAsync()
    {
        _metrics.Dispose();
        _ca.Dispose();
        await _service.DisposeAsync();
        _directory.Delete(recursive: true);
    }

    [TestCase("GET", "/metrics", HttpStatusCode.OK)]
    [TestCase("GET", "/healthz", HttpStatusCode.OK)]
    [TestCase("POST", "/metrics", HttpStatusCode.MethodNotAllowed)]
    [TestCase("POST", "/scoutfs.admin.v1.NodeAdmin/Unmount", HttpStatusCode.NotFound)]
    public async Task Request_OnLoopback_ReachesOnlyHealthAndMetrics(string method, string path, HttpStatusCode status)
    {
        await using var listener = await StartAsync(Address, new ListenerSettings());
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var request = new HttpRequestMessage(new HttpMethod(method), $"http://{Address}{path}");
        using var response = await client.SendAsync(request);
        Assert.That(response.StatusCode, Is.EqualTo(status));
    }

    [Test]
    public async Task Health_WithAProblemOfAFile_HasItsCodeButNoName()
    {
        await using var listener = await StartAsync(Address, new ListenerSettings());
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        _service.FrontEnd.Problems = [("writes-lost", "Changes to /secret were not written.")];
        try
        {
            using var response = await client.GetAsync(new Uri($"http://{Address}/healthz"));
            Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.ServiceUnavailable));
            Assert.That(
                await response.Content.ReadAsStringAsync(),
                Does.Not.Contain("secret").And.StartWith("mounted\nwrites-lost: "));
        }
        finally
        {
            _service.FrontEnd.Problems = [];
        }
    }

    [Test]
    public async Task Request_WithTokenFile_NeedsTheCurrentToken(CancellationToken cancellationToken)
    {
        string file = Save("token", Token + "\n");
        var time = new SteppedTime();
        await using var listener = await StartAsync(Address, _tls with { TokenFile = file }, time);
        var interval = await time.WaitForTimerAsync(cancellationToken);
        Assert.That(await GetAsync(Address, Token), Is.EqualTo(HttpStatusCode.OK));
        foreach (string? wrong in new[] { null, Token[..^1], Token + "x" })
            Assert.That(await GetAsync(Address, wrong), Is.EqualTo(HttpStatusCode.Unauthorized));
        Assert.That(await GetAsync(Address, new string('a', 20_000)), Is.Not.EqualTo(HttpStatusCode.Unauthorized));

        // An unusable file changes nothing, and a usable one takes effect.
        _ = Save("token", "");
        await ReloadAsync();
        Assert.That(await GetAsync(Address, token: null), Is.EqualTo(HttpStatusCode.Unauthorized));
        Assert.That(await GetAsync(Address, Token), Is.EqualTo(HttpStatusCode.OK));
        _ = Save("token", Token + "-second");
        await ReloadAsync();
        Assert.That(await GetAsync(Address, Token + "-second"), Is.EqualTo(HttpStatusCode.OK));
        Assert.That(await GetAsync(Address, Token), Is.EqualTo(HttpStatusCode.Unauthorized));

        // The listener creates its next timer after it has read the files.
        async Task ReloadAsync()
        {
            time.Advance(interval);
            _ = await time.WaitForTimerAsync(cancellationToken);
        }
    }

    [Test]
    public async Task Request_WithClientCa_NeedsAClientCertificateOfIt()
    {
        using var clientCa = Create(issuer: null, usage: null);
        await using var listener = await StartAsync(
            Address, _tls with { ClientCa = Save("ca.crt", clientCa.ExportCertificatePem()) });
        using var good = Create(clientCa, ForClients);
        using var foreign = Create(_ca, ForClients);
        using var ofServer = Create(clientCa, ForServers);
        using var expired = Create(clientCa, ForClients, validDays: -1);
        Assert.That(await GetAsync(Address, token: null, good), Is.EqualTo(HttpStatusCode.OK));
        foreach (var wrong in new[] { null, foreign, ofServer, expired })
            Assert.That(await GetAsync(Address, token: null, wrong), Is.Null);
    }

    [Test]
    public async Task Connect_TooOftenFromOneAddress_IsClosedUntilOthersEnd(CancellationToken cancellationToken)
    {
        await using var listener = await StartAsync(Address, _tls);
        var clients = new List<TcpClient>();
        var reads = new List<Task<int>>();
        for (int i = 0; i <= WebListener.MaxPerClient; i++)
        {
            clients.Add(new TcpClient());
            await clients[i].ConnectAsync(Address, cancellationToken);
            reads.Add(clients[i].GetStream().ReadAsync(new byte[1], cancellationToken).AsTask());
        }

        _ = await Task.WhenAny(reads);
        Assert.That(await GetAsync(Address, token: null), Is.Null);
        clients.ForEach(client => client.Dispose());
        while (await GetAsync(Address, token: null) != HttpStatusCode.OK)
            await Task.Delay(50, cancellationToken);
    }

    [Test]
    public async Task Start_UnusableFileOrPort_NamesIt()
    {
        string missing = Path.Combine(_directory.FullName, "missing");
        using var otherKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        await RefusedAsync(_tls with { Certificate = missing }, "metrics.certificate");
        await RefusedAsync(_tls with { Key = Save("other.key", otherKey.ExportPkcs8PrivateKeyPem()) }, "not belong");
        await RefusedAsync(_tls with { ClientCa = _tls.Key }, "metrics.clientCa");
        await RefusedAsync(_tls with { TokenFile = missing }, "metrics.tokenFile");
        await RefusedAsync(_tls with { TokenFile = Save("short", "secret") }, "16 to 1024");
        if (!OperatingSystem.IsWindows())
        {
            string open = Save("open", Token);
            File.SetUnixFileMode(open, UnixFileMode.UserRead | UnixFileMode.OtherRead);
            await RefusedAsync(_tls with { TokenFile = open }, "All users can read");
        }

        await using var first = await StartAsync(Address, _tls);
        await RefusedAsync(_tls, $"Cannot listen at {Address}");

        async Task RefusedAsync(ListenerSettings settings, string text) => Assert.That(
            (await Assert.ThrowsAsync<NodeException>(() => StartAsync(Address, settings)))!.Message,
            Does.Contain(text));
    }

    // Only parses: nothing listens at these addresses.
    [TestCase("[::1]:9117", "", "", "", false, true)]
    [TestCase("127.0.0.1", "", "", "", true, false)]
    [TestCase("localhost:9117", "", "", "", true, false)]
    [TestCase("0.0.0.0:9117", "", "", "", false, false)]
    [TestCase("[::]:9117", "certificate", "", "", false, false)]
    [TestCase("192.0.2.1:9117", "", "", "token", false, false)]
    [TestCase("192.0.2.1:9117", "certificate", "", "token", false, true)]
    [TestCase("192.0.2.1:9117", "certificate", "ca", "", false, true)]
    [TestCase("192.0.2.1:9117", "", "", "", true, true)]
    public void FindFault_Address_IsAllowedOnlyIfProtected(
        string text, string certificate, string clientCa, string token, bool allowsInsecure, bool isAllowed)
    {
        var settings = new ListenerSettings(certificate, "", clientCa, token, allowsInsecure);
        string? fault = settings.FindFault(text, out var address);
        Assert.That((fault is null, address is not null), Is.EqualTo((isAllowed, isAllowed)));
    }

    // Without a usage it is a CA.
    private static X509Certificate2 Create(X509Certificate2? issuer, string? usage, int validDays = 1)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={Guid.NewGuid()}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(usage is null, false, 0, true));
        if (usage is not null)
        {
            var names = new SubjectAlternativeNameBuilder();
            names.AddIpAddress(Address.Address);
            request.CertificateExtensions.Add(names.Build());
            request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(usage)], false));
        }

        var now = DateTimeOffset.UtcNow;
        if (issuer is null)
            return request.CreateSelfSigned(now.AddDays(-9), now.AddDays(9));
        using var signed = request.Create(
            issuer, issuer.NotBefore, now.AddDays(usage is null ? 5 : validDays), Guid.NewGuid().ToByteArray());
        using var joined = signed.CopyWithPrivateKey(key);

        // Schannel cannot use a key that exists only in memory.
        return X509CertificateLoader.LoadPkcs12(
            joined.Export(X509ContentType.Pkcs12), password: null, X509KeyStorageFlags.Exportable);
    }

    private string Save(string name, string text)
    {
        string path = Path.Combine(_directory.FullName, name);
        File.WriteAllText(path, text);
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        return path;
    }

    private Task<WebListener> StartAsync(IPEndPoint address, ListenerSettings settings, TimeProvider? time = null) =>
        MetricsListener.StartAsync(
            address,
            settings,
            new MetricsPages(_service.Node, _metrics),
            time ?? TimeProvider.System,
            NullLogger.Instance,
            CancellationToken.None);

    // Returns null if the connection fails.
    private async Task<HttpStatusCode?> GetAsync(IPEndPoint address, string? token, X509Certificate2? own = null)
    {
        var options = new SslClientAuthenticationOptions
        {
            CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                CustomTrustStore = { _ca },
                RevocationMode = X509RevocationMode.NoCheck,
            },
            LocalCertificateSelectionCallback = (_, _, _, _, _) => own!,
        };
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false, SslOptions = options });
        if (token is not null)
            client.DefaultRequestHeaders.Authorization = new("Bearer", token);
        try
        {
            using var response = await client.GetAsync(new Uri($"https://{address}/metrics"));
            return response.StatusCode;
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }
}

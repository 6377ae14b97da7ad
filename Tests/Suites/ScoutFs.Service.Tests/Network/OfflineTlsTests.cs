using System.Collections.Concurrent;
using System.IO;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Runtime.Security;
using ScoutFs.Hosting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests.Network;

/// <summary>TLS between nodes on a host without network access, and without a user profile.</summary>
[CancelAfter(120_000)]
internal sealed class OfflineTlsTests
{
    [Test]
    public async Task Handshake_CertificatesWithUrls_FetchesNone(CancellationToken cancellationToken)
    {
        using var web = new TcpListener(IPAddress.Loopback, 0);
        web.Start();
        using var authority = new TestAuthority(TestPeer.Fsid);
        using var slots = new LoopbackSlots(1);
        using var credentials = Issue(authority, slots.All[0].AddressText, $"http://{web.LocalEndpoint}/");
        await using var leader = await TestPeer.StartAsync(slots.All[0], credentials);
        leader.IsLeading = true;
        await using var node = await TestPeer.StartAsync(slot: null, credentials);
        var result = await node.Network.ConnectAsync(node.Mount, slots.All[0], cancellationToken);
        Assert.That(web.Pending(), Is.False, "A node connected to a URL of a certificate.");
        Assert.That(result, Is.EqualTo(FsError.None));
    }

    // A chain that ends in an unknown root is what makes Windows contact Windows Update.
    [Test]
    public async Task Handshake_OnBothEnds_MeetsNoUnknownRoot(CancellationToken cancellationToken)
    {
        using var authority = new TestAuthority(TestPeer.Fsid);
        var credentials = authority.Admit("node");
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var connection = new TcpClient(AddressFamily.InterNetwork);
        await connection.ConnectAsync((IPEndPoint)listener.LocalEndpoint, cancellationToken);
        using var accepted = await listener.AcceptTcpClientAsync(cancellationToken);
        await using var client = new SslStream(connection.GetStream());
        await using var server = new SslStream(accepted.GetStream());
        var chainErrors = new ConcurrentQueue<SslPolicyErrors>();
        var options = credentials.CreateClientOptions(Record);
        options.TargetHost = "node";
        await Task.WhenAll(
            client.AuthenticateAsClientAsync(options, cancellationToken),
            server.AuthenticateAsServerAsync(credentials.CreateServerOptions(Record), cancellationToken));
        Assert.That(chainErrors, Is.EqualTo(new[] { SslPolicyErrors.None, SslPolicyErrors.None }));

        bool Record(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
        {
            chainErrors.Enqueue(errors & SslPolicyErrors.RemoteCertificateChainErrors);
            return certificate is not null;
        }
    }

    [TestCase(true, true, ExpectedResult = X509KeyStorageFlags.MachineKeySet)]
    [TestCase(true, false, ExpectedResult = X509KeyStorageFlags.UserKeySet)]
    [TestCase(false, true, ExpectedResult = X509KeyStorageFlags.EphemeralKeySet)]
    [TestCase(false, false, ExpectedResult = X509KeyStorageFlags.EphemeralKeySet)]
    public X509KeyStorageFlags Key_OnWindows_IsStoredOnlyForSchannel(bool isTls, bool isPrivileged) =>
        CertificateReader.StorageFor(isTls ? KeyUse.Tls : KeyUse.Signing, isWindows: true, isPrivileged);

    // As a company's CA issues them: with URLs for the issuer, OCSP and the CRL.
    private static ClusterCredentials Issue(TestAuthority authority, string address, string url)
    {
        using var issuer = X509Certificate2.CreateFromPemFile(
            authority.Folder.AuthorityPath, authority.Folder.AuthorityKeyPath);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=node", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(VolumeName.Of(authority.Fsid));
        names.AddIpAddress(IPAddress.Parse(address));
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509AuthorityInformationAccessExtension([url + "ocsp"], [url + "ca"]));
        request.CertificateExtensions.Add(
            CertificateRevocationListBuilder.BuildCrlDistributionPointExtension([url + "crl"]));
        using var certificate = request.Create(issuer, issuer.NotBefore, issuer.NotAfter, [1]);
        string path = authority.PathOf("node.pem");
        File.WriteAllLines(path, [certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem()]);
        return ClusterCredentials.Load(authority.Fsid, authority.Folder.AuthorityPath, path);
    }
}

using System;
using System.IO;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using NUnit.Framework;
using ScoutFs.Cluster.Runtime.Security;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests.Network;

/// <summary>Files of certificates as people have them.</summary>
internal sealed class ClusterCredentialsTests
{
    private const ulong Fsid = TestPeer.Fsid;

    private TestAuthority _authority = null!;
    private string _certificate = "";
    private string _key = "";

    [OneTimeSetUp]
    public void Make()
    {
        _authority = new TestAuthority(Fsid);
        _certificate = _authority.MakeFiles("node");
        _key = _authority.Folder.KeyPathOf("node");
    }

    [OneTimeTearDown]
    public void Remove() => _authority.Dispose();

    [TestCase("utf-8", "\n")]
    [TestCase("utf-8", "\r\n")]
    [TestCase("utf-16", "\r\n")]
    [TestCase("utf-16BE", "\n")]
    public void Load_PemAsEditorsSaveIt_Works(string encoding, string lineEnd)
    {
        string Save(string path)
        {
            string copy = _authority.PathOf(Guid.NewGuid().ToString("N"));
            string text = "Certificate of a node" + lineEnd + File.ReadAllText(path).ReplaceLineEndings(lineEnd);
            File.WriteAllText(copy, text, Encoding.GetEncoding(encoding));
            return copy;
        }

        using var credentials = ClusterCredentials.Load(
            Fsid, Save(_authority.Folder.AuthorityPath), Save(_certificate), Save(_key));
        Assert.That(credentials.Fsid, Is.EqualTo(Fsid));
        Assert.That(credentials.Warning, Is.Empty);
    }

    [TestCase(null)]
    [TestCase("secret")]
    public void Load_Pfx_Works(string? password)
    {
        string pfx = _authority.PathOf(Guid.NewGuid().ToString("N"));
        using (var certificate = X509Certificate2.CreateFromPemFile(_certificate, _key))
            File.WriteAllBytes(pfx, certificate.Export(X509ContentType.Pkcs12, password));
        using var credentials = ClusterCredentials.Load(
            Fsid, _authority.Folder.AuthorityPath, pfx, keyPath: null, password);
        Assert.That(credentials.Fsid, Is.EqualTo(Fsid));
        if (password is not null)
        {
            Refuse("needs a password", pfx, null);
            Refuse("the password is wrong", pfx, null, "other");
        }
    }

    [Test]
    public void Load_DerAndOneFileForBoth_Work()
    {
        string der = _authority.PathOf("node.der");
        string keyDer = _authority.PathOf("node.key.der");
        string both = _authority.PathOf("both.pem");
        using (var certificate = X509Certificate2.CreateFromPemFile(_certificate, _key))
        using (var key = certificate.GetECDsaPrivateKey())
        {
            File.WriteAllBytes(der, certificate.RawData);
            File.WriteAllBytes(keyDer, key!.ExportPkcs8PrivateKey());
        }

        File.WriteAllText(both, File.ReadAllText(_key) + File.ReadAllText(_certificate));
        ClusterCredentials.Load(Fsid, _authority.Folder.AuthorityPath, der, keyDer).Dispose();
        ClusterCredentials.Load(Fsid, _authority.Folder.AuthorityPath, both).Dispose();
    }

    [Test]
    public void Load_UnusableCredentials_ReportsTheCause()
    {
        string encrypted = _authority.PathOf("encrypted.key");
        using (var key = ECDsa.Create())
        {
            key.ImportFromPem(File.ReadAllText(_key));
            var how = new PbeParameters(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 1000);
            File.WriteAllText(encrypted, key.ExportEncryptedPkcs8PrivateKeyPem("secret", how));
        }

        string empty = _authority.PathOf("empty");
        File.WriteAllText(empty, "");
        string noise = _authority.PathOf("noise");
        File.WriteAllText(noise, "This is no certificate.");
        ClusterCredentials.Load(
            Fsid, _authority.Folder.AuthorityPath, _certificate, encrypted, "secret").Dispose();
        Refuse("no password was given", _certificate, encrypted);
        Refuse("the password is wrong", _certificate, encrypted, "other");
        Refuse("does not belong to", _certificate, _authority.Folder.AuthorityKeyPath);
        Refuse("has no key; it contains: certificate", _certificate, _certificate);
        Refuse("has no certificate; it contains: private key", _key, _key);
        Refuse("has no key; it contains: certificate", _certificate, null);
        Refuse("there is no such file", _authority.PathOf("nothing"), _key);
        Refuse("is empty", empty, _key);
        Refuse("is not a readable certificate", noise, _key);
        Refuse("for volume 0123456789abcdef, not for 0000000000000007", _certificate, _key, fsid: 7);
    }

    [Test]
    public void Load_CertificateThatHasEnded_SaysWhen()
    {
        var start = new DateTimeOffset(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);
        var life = TimeSpan.FromDays(10);
        var folder = new CertificateFolder(_authority.PathOf("old"));
        folder.CreateAuthority(Fsid, start, life).Dispose();
        folder.CreateNode("node", [IPAddress.Loopback], start, life, replaces: false).Dispose();
        var refusal = Assert.Throws<VolumeException>(() => _ = ClusterCredentials.Load(
            Fsid, folder.AuthorityPath, folder.CertificatePathOf("node"), folder.KeyPathOf("node")));
        Assert.That(refusal!.Message, Does.Contain("expired on 2020-01-11"));
        refusal = Assert.Throws<VolumeException>(
            () => _ = folder.CreateNode("other", [], DateTimeOffset.UtcNow, life, replaces: false));
        Assert.That(refusal!.Message, Does.Contain("expired on 2020-01-11"));
    }

    private void Refuse(string expected, string path, string? keyPath, string? password = null, ulong fsid = Fsid)
    {
        var refusal = Assert.Throws<VolumeException>(() => _ = ClusterCredentials.Load(
            fsid, _authority.Folder.AuthorityPath, path, keyPath, password));
        Assert.That(refusal!.Message, Does.Contain(expected));
    }
}

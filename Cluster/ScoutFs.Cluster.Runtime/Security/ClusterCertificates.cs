using System;
using System.Collections.Generic;
using System.Linq;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Runtime.Security;

/// <summary>Creates a volume's certificate authority (CA) and the node certificates that it signs.</summary>
/// <remarks>Keys use the curve P-256. Each certificate includes its key; the caller disposes of it.</remarks>
public static class ClusterCertificates
{
    /// <summary>The usual validity of a node certificate, in days.</summary>
    public const int NodeDays = 10 * 365;

    private const string ServerPurpose = "1.3.6.1.5.5.7.3.1";
    private const string ClientPurpose = "1.3.6.1.5.5.7.3.2";
    private const int SerialBytes = 16;

    // Certificates are backdated by this much, so that they are valid immediately despite clock skew.
    private static readonly TimeSpan ClockDifference = TimeSpan.FromDays(1);

    /// <summary>Creates the CA of a volume.</summary>
    /// <param name="fsid">Volume.</param>
    /// <param name="now">Current time.</param>
    /// <param name="life">Validity period, which also limits the certificates that it signs.</param>
    public static X509Certificate2 CreateAuthority(ulong fsid, DateTimeOffset now, TimeSpan life)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = RequestFor($"authority of volume {fsid:x16}", key, fsid, addresses: []);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, true, 0, critical: true));
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        return request.CreateSelfSigned(now - ClockDifference, now + life);
    }

    /// <summary>Creates a node certificate.</summary>
    /// <param name="authority">From <see cref="CreateAuthority"/>, with its key.</param>
    /// <param name="name">Name of the node, for the certificate's subject.</param>
    /// <param name="addresses">Addresses at which other nodes reach it; none for a node without a quorum slot.</param>
    /// <param name="now">Current time.</param>
    /// <param name="life">Validity period, unless the CA expires earlier.</param>
    /// <exception cref="VolumeException">The CA has expired, has no key or is not a volume's CA.</exception>
    public static X509Certificate2 CreateNode(
        X509Certificate2 authority,
        string name,
        IReadOnlyCollection<IPAddress> addresses,
        DateTimeOffset now,
        TimeSpan life)
    {
        if (VolumeName.Find(authority) is not { } fsid || !authority.HasPrivateKey)
        {
            throw new VolumeException(
                FsError.Invalid, $"{authority.Subject} is not the certificate authority of a volume, or has no key.");
        }

        DateTimeOffset authorityEnd = authority.NotAfter;
        if (authorityEnd <= now)
        {
            throw new VolumeException(
                FsError.Invalid,
                $"The {authority.Subject[3..]} expired on {authorityEnd:yyyy-MM-dd}. Create a new one with \"scoutfs "
                + "cert authority\", then new certificates for all nodes.");
        }

        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = RequestFor(name, key, fsid, addresses);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, critical: true));
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(
            [new Oid(ServerPurpose), new Oid(ClientPurpose)], critical: false));
        request.CertificateExtensions.Add(
            X509AuthorityKeyIdentifierExtension.CreateFromCertificate(authority, true, false));
        var (start, end) = (now - ClockDifference, now + life);
        DateTimeOffset authorityStart = authority.NotBefore;
        using var certificate = request.Create(
            authority,
            start < authorityStart ? authorityStart : start,
            end > authorityEnd ? authorityEnd : end,
            CreateSerial());
        return certificate.CopyWithPrivateKey(key);
    }

    /// <summary>Signs the key, name and addresses of a node certificate again, also after it has expired.</summary>
    /// <returns>The new certificate, without a key.</returns>
    /// <exception cref="VolumeException">Another CA has signed it, or the CA expires no later.</exception>
    public static X509Certificate2 Renew(X509Certificate2 authority, X509Certificate2 old, DateTimeOffset now)
    {
        using var chain = new X509Chain { ChainPolicy = ClusterCredentials.CreateChainPolicy(authority) };
        chain.ChainPolicy.VerificationFlags = X509VerificationFlags.IgnoreNotTimeValid;
        if (!chain.Build(old) || chain.ChainElements.Count != 2)
            throw new VolumeException(FsError.Invalid, $"The CA of the join token has not signed {old.Subject}.");
        if (authority.NotAfter <= old.NotAfter)
        {
            throw new VolumeException(
                FsError.Invalid,
                $"The CA itself expires on {authority.NotAfter:yyyy-MM-dd}. See docs/how-to/set-up-tls.md.");
        }

        var request = new CertificateRequest(old.SubjectName, old.PublicKey, HashAlgorithmName.SHA256);
        foreach (var extension in old.Extensions)
            request.CertificateExtensions.Add(extension);
        DateTimeOffset[] ends = [now.AddDays(NodeDays), authority.NotAfter];
        return request.Create(authority, old.NotBefore, ends.Min(), CreateSerial());
    }

    /// <summary>The volume that a certificate is for; null: none.</summary>
    public static ulong? FindVolume(X509Certificate2 certificate) => VolumeName.Find(certificate);

    private static CertificateRequest RequestFor(
        string name, ECDsa key, ulong fsid, IReadOnlyCollection<IPAddress> addresses)
    {
        var subject = new X500DistinguishedNameBuilder();
        subject.AddCommonName(name);
        var request = new CertificateRequest(subject.Build(), key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(VolumeName.Of(fsid));
        foreach (var address in addresses)
            names.AddIpAddress(address);
        request.CertificateExtensions.Add(names.Build());
        return request;
    }

    private static byte[] CreateSerial()
    {
        byte[] serial = RandomNumberGenerator.GetBytes(SerialBytes);

        // A positive number whose first byte is not 0.
        serial[0] = (byte)((serial[0] & 0x7f) | 0x40);
        return serial;
    }
}

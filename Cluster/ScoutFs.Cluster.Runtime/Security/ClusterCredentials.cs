using System;
using System.Collections.Concurrent;
using System.Globalization;
using System.Linq;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ScoutFs.Hosting;
using ScoutFs.Platform.Permissions;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Runtime.Security;

/// <summary>A node's TLS credentials: its certificate and key, and the volume's CA certificate.</summary>
/// <remarks>A peer is accepted if the same CA signed its certificate for the same volume. Thread-safe.</remarks>
public sealed class ClusterCredentials : IDisposable
{
    private static readonly TimeSpan WarnBefore = TimeSpan.FromDays(30);

    // Handshakes may still use the replaced ones.
    private readonly ConcurrentQueue<Identity> _identities = [];
    private volatile Identity _identity;

    private ClusterCredentials(X509Certificate2 certificate, X509Certificate2 authority, ulong fsid)
    {
        Fsid = fsid;
        var context = SslStreamCertificateContext.Create(
            certificate,
            additionalCertificates: null,
            offline: true,
            SslCertificateTrust.CreateForX509Collection(new X509Certificate2Collection(authority)));
        _identities.Enqueue(_identity = new(certificate, authority, context));
    }

    /// <summary>The hosts whose certificates are refused.</summary>
    public RevokedHosts Revoked { get; set; } = new([]);

    /// <summary>The name in the node's certificate.</summary>
    public string Name => RevokedHosts.NameOf(Certificate);

    /// <summary>When the node's certificate or the CA expires.</summary>
    public DateTimeOffset ExpiresAt => new[] { Certificate.NotAfter, Authority.NotAfter }.Min();

    /// <summary>The volume they are for.</summary>
    public ulong Fsid { get; }

    /// <summary>A warning if the certificate expires soon; otherwise empty.</summary>
    public string Warning => ExpiresAt - DateTimeOffset.Now is var left && left < WarnBefore
        ? $"The certificate of this node, {Certificate.Subject}, {(left > TimeSpan.Zero ? "expires" : "expired")} on "
            + $"{DateOf(ExpiresAt.DateTime)}. A node without a valid one is fenced when it loses a connection. Run "
            + "\"scoutfs cluster renew\", or install a new one from \"scoutfs cert node\"."
        : "";

    /// <summary>The node's certificate with its key.</summary>
    public X509Certificate2 Certificate => _identity.Certificate;

    // For both ends of TLS connections; built without network lookups.
    private SslStreamCertificateContext Context => _identity.Context;

    private X509Certificate2 Authority => _identity.Authority;

    /// <summary>Reads a node's files and verifies that other nodes will accept them.</summary>
    /// <param name="fsid">Volume that they must be for.</param>
    /// <param name="authorityPath">The volume's CA certificate: PEM, DER or PFX.</param>
    /// <param name="certificatePath">Certificate of the node: PEM, DER, or PFX with its key.</param>
    /// <param name="keyPath">Key of the node: PEM or DER; null: it is in the certificate's file.</param>
    /// <param name="password">Password of the key or the PFX file; null: none.</param>
    /// <exception cref="VolumeException">They cannot be used; the message says which file, why and what to do.
    /// </exception>
    public static ClusterCredentials Load(
        ulong fsid, string authorityPath, string certificatePath, string? keyPath = null, string? password = null)
    {
        CertificateFiles.RequireTrusted(() =>
        {
            TrustedPaths.Require(authorityPath, "CA certificate");
            TrustedPaths.Require(certificatePath, "certificate");
            TrustedPaths.Require(keyPath ?? certificatePath, "key");
        });
        var authority = CertificateFiles.ReadCertificate(authorityPath);
        X509Certificate2? certificate = null;
        try
        {
            certificate = CertificateFiles.ReadWithKey(certificatePath, keyPath, password, KeyUse.Tls);
            var credentials = new ClusterCredentials(certificate, authority, fsid);
            if (credentials.FaultOf(certificate, address: null) is not { } fault)
                return credentials;
            throw new VolumeException(
                FsError.Invalid, $"{certificatePath} cannot be used with {authorityPath}. {fault}");
        }
        catch
        {
            certificate?.Dispose();
            authority.Dispose();
            throw;
        }
    }

    /// <summary>Takes over the certificates of other credentials for all new connections.</summary>
    /// <param name="next">The caller still disposes of them.</param>
    /// <param name="address">The address of this node's slot; null: none.</param>
    /// <exception cref="VolumeException">The running nodes would refuse them.</exception>
    public void Adopt(ClusterCredentials next, string? address)
    {
        if (FaultOf(next.Certificate, address) is { } fault)
            throw new VolumeException(FsError.Invalid, fault);
        _identities.Enqueue(_identity = next._identity);
        next._identities.Clear();
    }

    /// <summary>Validates the certificate that a peer presents.</summary>
    /// <param name="shown">The certificate; null if it presented none.</param>
    /// <param name="address">The address that this node connected to; null for an incoming connection.</param>
    /// <returns>Null if it is valid; otherwise an error message.</returns>
    public string? FaultOf(X509Certificate? shown, string? address)
    {
        if (shown is null)
            return "It presented no certificate; each node needs one from this volume's CA (\"scoutfs cert node\").";
        using var certificate = X509CertificateLoader.LoadCertificate(shown.GetRawCertData());
        string name = $"The certificate {certificate.Subject}";
        if (FaultOfChain(certificate) is { } fault)
            return $"{name} {fault}";
        if (Revoked.Contains(RevokedHosts.NameOf(certificate)))
            return $"{name} is revoked; \"scoutfs cluster revoke --undo\" admits it again.";
        if (VolumeName.Find(certificate) is not { } fsid)
            return $"{name} names no volume; it must have the DNS name {VolumeName.Of(Fsid)}.";
        if (fsid != Fsid)
            return $"{name} is for volume {fsid:x16}, not for {Fsid:x16}.";
        if (address is not null && !certificate.MatchesHostname(address, allowWildcards: false, allowCommonName: false))
            return $"{name} is not for address {address}; create one for that address with \"scoutfs cert node\".";
        return null;
    }

    /// <summary>Returns the TLS options for connecting to another node.</summary>
    internal SslClientAuthenticationOptions CreateClientOptions(RemoteCertificateValidationCallback validate) => new()
    {
        ClientCertificateContext = Context,
        CertificateChainPolicy = CreateChainPolicy(Authority),
        RemoteCertificateValidationCallback = validate,
    };

    /// <summary>Returns the TLS options for accepting another node.</summary>
    internal SslServerAuthenticationOptions CreateServerOptions(RemoteCertificateValidationCallback validate) => new()
    {
        ServerCertificateContext = Context,
        CertificateChainPolicy = CreateChainPolicy(Authority),
        ApplicationProtocols = [SslApplicationProtocol.Http2],
        ClientCertificateRequired = true,
        AllowTlsResume = false,
        RemoteCertificateValidationCallback = validate,
    };

    /// <inheritdoc/>
    public void Dispose()
    {
        while (_identities.TryDequeue(out var identity))
        {
            identity.Certificate.Dispose();
            identity.Authority.Dispose();
        }
    }

    // Without a policy, SslStream builds a chain against the system's roots before it calls the validation callback.
    // An unknown root then makes Windows download its list of trusted roots.
    internal static X509ChainPolicy CreateChainPolicy(X509Certificate2 authority) => new()
    {
        TrustMode = X509ChainTrustMode.CustomRootTrust,
        CustomTrustStore = { authority },
        RevocationMode = X509RevocationMode.NoCheck,
        DisableCertificateDownloads = true,
    };

    private string? FaultOfChain(X509Certificate2 certificate)
    {
        using var chain = new X509Chain { ChainPolicy = CreateChainPolicy(Authority) };
        try
        {
            if (chain.Build(certificate))
                return null;
        }
        catch (CryptographicException exception)
        {
            return $"cannot be checked: {exception.Message}";
        }

        var faults = chain.ChainStatus.Aggregate(
            X509ChainStatusFlags.NoError, (flags, status) => flags | status.Status);
        if (faults != X509ChainStatusFlags.NotTimeValid)
            return "was not signed by this volume's CA; all nodes need certificates from the same CA.";
        var ended = certificate.NotAfter < Authority.NotAfter ? certificate : Authority;
        return DateTime.Now < certificate.NotBefore
            ? $"is not valid before {DateOf(certificate.NotBefore)}; check the clock of this host."
            : $"expired on {DateOf(ended.NotAfter)}; create a new one with \"scoutfs cert\".";
    }

    private static string DateOf(DateTime time) => time.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);

    private sealed record Identity(
        X509Certificate2 Certificate, X509Certificate2 Authority, SslStreamCertificateContext Context);
}

using System;
using System.Globalization;
using System.Linq;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ScoutFs.Hosting;
using ScoutFs.Platform.Permissions;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Grpc.Security;

/// <summary>A node's TLS credentials: its certificate and key, and the volume's CA certificate.</summary>
/// <remarks>A peer is accepted if the same CA signed its certificate for the same volume. Thread-safe.</remarks>
public sealed class ClusterCredentials : IDisposable
{
    private static readonly TimeSpan WarnBefore = TimeSpan.FromDays(30);

    private readonly X509Certificate2 _authority;

    private ClusterCredentials(X509Certificate2 certificate, X509Certificate2 authority, ulong fsid)
    {
        Certificate = certificate;
        _authority = authority;
        Fsid = fsid;
        Context = SslStreamCertificateContext.Create(
            certificate,
            additionalCertificates: null,
            offline: true,
            SslCertificateTrust.CreateForX509Collection(new X509Certificate2Collection(authority)));
    }

    /// <summary>The volume they are for.</summary>
    public ulong Fsid { get; }

    /// <summary>A warning if the certificate expires soon; otherwise empty.</summary>
    public string Warning => Certificate.NotAfter - DateTime.Now < WarnBefore
        ? $"The certificate of this node, {Certificate.Subject}, expires on {DateOf(Certificate.NotAfter)}: create a "
            + "new one with \"scoutfs cert node\", and mount again."
        : "";

    /// <summary>The node's certificate with its key.</summary>
    internal X509Certificate2 Certificate { get; }

    /// <summary>The certificate context for both ends of TLS connections; built without network lookups.</summary>
    internal SslStreamCertificateContext Context { get; }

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

    /// <summary>Validates the certificate that a peer presents.</summary>
    /// <param name="shown">The certificate; null if it presented none.</param>
    /// <param name="address">The address that this node connected to; null for an incoming connection.</param>
    /// <returns>Null if it is valid; otherwise an error message.</returns>
    internal string? FaultOf(X509Certificate? shown, string? address)
    {
        if (shown is null)
            return "It presented no certificate; each node needs one from this volume's CA (\"scoutfs cert node\").";
        using var certificate = X509CertificateLoader.LoadCertificate(shown.GetRawCertData());
        string name = $"The certificate {certificate.Subject}";
        if (FaultOfChain(certificate) is { } fault)
            return $"{name} {fault}";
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
        CertificateChainPolicy = CreateChainPolicy(),
        RemoteCertificateValidationCallback = validate,
    };

    /// <summary>Returns the TLS options for accepting another node.</summary>
    internal SslServerAuthenticationOptions CreateServerOptions(RemoteCertificateValidationCallback validate) => new()
    {
        ServerCertificateContext = Context,
        CertificateChainPolicy = CreateChainPolicy(),
        ApplicationProtocols = [SslApplicationProtocol.Http2],
        ClientCertificateRequired = true,
        AllowTlsResume = false,
        RemoteCertificateValidationCallback = validate,
    };

    /// <inheritdoc/>
    public void Dispose()
    {
        Certificate.Dispose();
        _authority.Dispose();
    }

    // Without a policy, SslStream builds a chain against the system's roots before it calls the validation callback.
    // An unknown root then makes Windows download its list of trusted roots.
    private X509ChainPolicy CreateChainPolicy() => new()
    {
        TrustMode = X509ChainTrustMode.CustomRootTrust,
        CustomTrustStore = { _authority },
        RevocationMode = X509RevocationMode.NoCheck,
        DisableCertificateDownloads = true,
    };

    private string? FaultOfChain(X509Certificate2 certificate)
    {
        using var chain = new X509Chain { ChainPolicy = CreateChainPolicy() };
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
        var ended = certificate.NotAfter < _authority.NotAfter ? certificate : _authority;
        return DateTime.Now < certificate.NotBefore
            ? $"is not valid before {DateOf(certificate.NotBefore)}; check the clock of this host."
            : $"expired on {DateOf(ended.NotAfter)}; create a new one with \"scoutfs cert\".";
    }

    private static string DateOf(DateTime time) => time.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
}

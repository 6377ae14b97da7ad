using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using ScoutFs.Hosting;
using ScoutFs.Platform.Permissions;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Runtime.Security;

/// <summary>A folder with the certificates of one volume, as created by <c>scoutfs cert</c>.</summary>
/// <remarks>
/// Every node needs <c>authority.crt</c>, the certificate of the certificate authority (CA). No node needs
/// <c>authority.key</c>, whose holder can admit any host. Each node has <c>NAME.crt</c> and <c>NAME.key</c>. All files
/// are PEM and readable only by their owner.
/// </remarks>
public sealed class CertificateFolder
{
    private const string AuthorityName = "authority";
    private const string HostName = "node";

    private readonly string _path;

    /// <summary>Refers to a folder, which is created with its first file.</summary>
    public CertificateFolder(string path) => _path = path;

    /// <summary>Path of the CA certificate.</summary>
    public string AuthorityPath => CertificatePathOf(AuthorityName);

    /// <summary>Path of the CA key.</summary>
    public string AuthorityKeyPath => KeyPathOf(AuthorityName);

    /// <summary>The files of this host's node, in a folder from <see cref="OfVolume"/>.</summary>
    public NodeCertificateFiles HostFiles => new(AuthorityPath, CertificatePathOf(HostName), KeyPathOf(HostName));

    private string TokenPath => Path.Combine(_path, "join-token");

    /// <summary>The default folder of a volume, beside the host's configuration file.</summary>
    public static CertificateFolder OfVolume(string configurationFile, ulong fsid) =>
        new(Path.Combine(Path.GetDirectoryName(configurationFile)!, "certs", $"{fsid:x16}"));

    /// <summary>Certificate of a node.</summary>
    public string CertificatePathOf(string name) => Path.Combine(_path, name + ".crt");

    /// <summary>Key of a node.</summary>
    public string KeyPathOf(string name) => Path.Combine(_path, name + ".key");

    /// <summary>Creates the CA of a volume.</summary>
    /// <returns>Its certificate, without the key; the caller disposes of it.</returns>
    /// <exception cref="VolumeException">A CA already exists, or the files cannot be written.</exception>
    public X509Certificate2 CreateAuthority(ulong fsid, DateTimeOffset now, TimeSpan life)
    {
        if (File.Exists(AuthorityPath) || File.Exists(AuthorityKeyPath))
        {
            throw new VolumeException(
                FsError.Exists,
                $"{_path} already has a certificate authority. It is not replaced, because nodes trust it. Specify "
                + "another folder for a new one.");
        }

        using var authority = ClusterCertificates.CreateAuthority(fsid, now, life);
        Write(AuthorityName, authority, replaces: false);
        return X509CertificateLoader.LoadCertificate(authority.RawData);
    }

    /// <summary>Creates a node certificate; the CA must be in this folder.</summary>
    /// <param name="name">Name of the node and of its files.</param>
    /// <param name="addresses">Addresses at which other nodes reach it.</param>
    /// <param name="now">Current time.</param>
    /// <param name="life">Validity period.</param>
    /// <param name="replaces">Replaces files of that name.</param>
    /// <returns>The certificate, without the key; the caller disposes of it.</returns>
    /// <exception cref="VolumeException">There is no CA, or the files exist or cannot be written.</exception>
    public X509Certificate2 CreateNode(
        string name, IReadOnlyCollection<IPAddress> addresses, DateTimeOffset now, TimeSpan life, bool replaces)
    {
        if (FaultOfName(name) is { } fault)
            throw new VolumeException(FsError.Invalid, fault);
        if (!File.Exists(AuthorityPath))
        {
            throw new VolumeException(
                FsError.NotFound,
                $"{_path} has no certificate authority. Create one first, once per volume: "
                + $"scoutfs cert authority {_path} META");
        }

        if (!replaces && (File.Exists(CertificatePathOf(name)) || File.Exists(KeyPathOf(name))))
        {
            throw new VolumeException(
                FsError.Exists, $"{_path} already has a certificate for {name}. Use --force to replace it.");
        }

        CertificateFiles.RequireTrusted(() =>
        {
            TrustedPaths.RequireForCaller(AuthorityPath, "CA certificate");
            TrustedPaths.RequireForCaller(AuthorityKeyPath, "CA key");
        });
        using var authority = CertificateFiles.ReadWithKey(
            AuthorityPath, AuthorityKeyPath, password: null, KeyUse.Signing);
        using var certificate = ClusterCertificates.CreateNode(authority, name, addresses, now, life);
        Write(name, certificate, replaces);
        return X509CertificateLoader.LoadCertificate(certificate.RawData);
    }

    /// <summary>Whether <see cref="HostFiles"/> are valid for a volume and for the addresses of the host's slots.
    /// </summary>
    /// <param name="fsid">The volume.</param>
    /// <param name="addresses">The addresses.</param>
    /// <param name="authority">If given, they must also be from this CA and not expire soon.</param>
    public bool HasHostFiles(ulong fsid, IEnumerable<IPAddress> addresses, X509Certificate2? authority)
    {
        try
        {
            using var credentials = HostFiles.Load(fsid)!;
            using var installed = CertificateFiles.ReadCertificate(AuthorityPath);
            return addresses.All(address => credentials.FaultOf(credentials.Certificate, address.ToString()) is null)
                && (authority is null
                    || (credentials.Warning.Length == 0 && installed.RawData.SequenceEqual(authority.RawData)));
        }
        catch (VolumeException)
        {
            return false;
        }
    }

    /// <summary>Creates or replaces <see cref="HostFiles"/>. The CA's key is not written.</summary>
    /// <param name="authority">The CA, with its key.</param>
    /// <param name="name">The host's name, for the certificate's subject.</param>
    /// <param name="addresses">The addresses of its slots.</param>
    /// <param name="now">Current time.</param>
    /// <param name="life">How long the certificate is valid.</param>
    /// <exception cref="VolumeException">The CA has expired, or the files cannot be written.</exception>
    public void InstallHostFiles(
        X509Certificate2 authority,
        string name,
        IReadOnlyCollection<IPAddress> addresses,
        DateTimeOffset now,
        TimeSpan life)
    {
        using var certificate = ClusterCertificates.CreateNode(authority, name, addresses, now, life);
        Write(HostName, certificate, replaces: true);
        WriteFile(AuthorityPath, authority.ExportCertificatePem(), replaces: true);
    }

    /// <summary>The join token, which only the host that created the cluster keeps; otherwise null.</summary>
    public string? FindToken() => File.Exists(TokenPath) ? File.ReadAllText(TokenPath).Trim() : null;

    /// <summary>Stores the join token.</summary>
    public void SaveToken(string token)
    {
        CreateFolder();
        WriteFile(TokenPath, token, replaces: true);
    }

    private static string? FaultOfName(string name)
    {
        if (name.Equals(AuthorityName, StringComparison.OrdinalIgnoreCase))
            return $"\"{name}\" is not a valid node name: the certificate authority's files have that name.";
        foreach (char letter in name)
        {
            if (!char.IsAsciiLetterOrDigit(letter) && letter is not ('-' or '_' or '.'))
                return $"\"{name}\" is not a valid node name: use only letters, digits, '-', '_' and '.'.";
        }

        return name.Length is > 0 and <= 64 && name[0] is not ('.' or '-')
            ? null
            : $"\"{name}\" is not a valid node name: it must have 1 to 64 characters and not start with '.' or '-'.";
    }

    private void CreateFolder() =>
        CertificateFiles.RequireTrusted(() => TrustedPaths.CreateDirectoryForCaller(_path, "certificate folder"));

    private void Write(string name, X509Certificate2 certificate, bool replaces)
    {
        using var key = certificate.GetECDsaPrivateKey()!;
        try
        {
            CreateFolder();

            // Write the key first, so that a certificate never exists without it.
            WriteFile(KeyPathOf(name), key.ExportPkcs8PrivateKeyPem(), replaces);
            WriteFile(CertificatePathOf(name), certificate.ExportCertificatePem(), replaces);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new VolumeException(
                FsError.Io, $"The files of {name} cannot be written to {_path}: {exception.Message}");
        }
    }

    private static void WriteFile(string path, string pem, bool replaces)
    {
        // Overwriting would keep the old file's permissions, which may let other users read it.
        if (replaces)
            File.Delete(path);
        PrivateFile.Create(path, Encoding.ASCII.GetBytes(pem + "\n"));
    }
}

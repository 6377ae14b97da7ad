using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using ScoutFs.Platform.Permissions;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Grpc.Security;

/// <summary>A folder with the certificates of one volume, as <c>scoutfs cert</c> makes them.</summary>
/// <remarks>
/// <c>authority.crt</c> is for all nodes, <c>authority.key</c> for none: whoever has it can let anybody in. Each node
/// has <c>NAME.crt</c> and <c>NAME.key</c>. Only their owner may read the files; all are PEM.
/// </remarks>
public sealed class CertificateFolder
{
    private const string AuthorityName = "authority";
    private const string HostName = "node";
    private const UnixFileMode PrivateFile = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly string _path;

    /// <summary>Names a folder, which is made with its first file.</summary>
    public CertificateFolder(string path) => _path = path;

    /// <summary>Certificate of the authority.</summary>
    public string AuthorityPath => CertificatePathOf(AuthorityName);

    /// <summary>Key of the authority.</summary>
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

    /// <summary>Makes the authority of a volume.</summary>
    /// <returns>Its certificate, without the key; the caller's to dispose.</returns>
    /// <exception cref="VolumeException">There is one already, or the files cannot be written.</exception>
    public X509Certificate2 CreateAuthority(ulong fsid, DateTimeOffset now, TimeSpan life)
    {
        if (File.Exists(AuthorityPath) || File.Exists(AuthorityKeyPath))
        {
            throw new VolumeException(
                FsError.Exists,
                $"{_path} has an authority already. Nodes trust that one, so it is not replaced; name another folder "
                + "for a new one.");
        }

        using var authority = ClusterCertificates.CreateAuthority(fsid, now, life);
        Write(AuthorityName, authority, replaces: false);
        return X509CertificateLoader.LoadCertificate(authority.RawData);
    }

    /// <summary>Makes the certificate of a node; its authority must be in this folder.</summary>
    /// <param name="name">Name of the node and of its files.</param>
    /// <param name="addresses">Addresses that others reach it at.</param>
    /// <param name="now">The time.</param>
    /// <param name="life">How long it is valid.</param>
    /// <param name="replaces">Replaces files of that name.</param>
    /// <returns>The certificate, without the key; the caller's to dispose.</returns>
    /// <exception cref="VolumeException">There is no authority, or the files exist or cannot be written.</exception>
    public X509Certificate2 CreateNode(
        string name, IReadOnlyCollection<IPAddress> addresses, DateTimeOffset now, TimeSpan life, bool replaces)
    {
        if (FaultOfName(name) is { } fault)
            throw new VolumeException(FsError.Invalid, fault);
        if (!File.Exists(AuthorityPath))
        {
            throw new VolumeException(
                FsError.NotFound,
                $"{_path} has no authority. Make it first, once for the volume: scoutfs cert authority {_path} META");
        }

        if (!replaces && (File.Exists(CertificatePathOf(name)) || File.Exists(KeyPathOf(name))))
        {
            throw new VolumeException(
                FsError.Exists, $"{_path} has a certificate for {name} already; --force replaces it.");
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
    /// <param name="name">The host's name, for people.</param>
    /// <param name="addresses">The addresses of its slots.</param>
    /// <param name="now">The time.</param>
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
            return "A node cannot be called \"authority\": those files are the authority's.";
        foreach (char letter in name)
        {
            if (!char.IsAsciiLetterOrDigit(letter) && letter is not ('-' or '_' or '.'))
                return $"\"{name}\" cannot be the name of a node: letters, digits, '-', '_' and '.' can be used.";
        }

        return name.Length is > 0 and <= 64 && name[0] is not ('.' or '-')
            ? null
            : $"\"{name}\" cannot be the name of a node: it needs 1 to 64 letters and begins with none of '.' and '-'.";
    }

    private void CreateFolder() =>
        CertificateFiles.RequireTrusted(() => TrustedPaths.CreateDirectoryForCaller(_path, "certificate folder"));

    private void Write(string name, X509Certificate2 certificate, bool replaces)
    {
        using var key = certificate.GetECDsaPrivateKey()!;
        try
        {
            CreateFolder();

            // The key first: a certificate is never there without it.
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
        // What was readable for others stays so when it is overwritten.
        if (replaces)
            File.Delete(path);
        using var file = OperatingSystem.IsWindows()
            ? PrivateAcl.CreateFile(path)
            : new FileStream(path, new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.Write,
                UnixCreateMode = PrivateFile,
            });
        file.Write(Encoding.ASCII.GetBytes(pem + "\n"));
        file.Flush(flushToDisk: true);
    }
}

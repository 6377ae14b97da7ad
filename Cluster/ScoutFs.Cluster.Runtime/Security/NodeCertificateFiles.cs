using System;
using System.IO;
using System.Security.Cryptography;
using ScoutFs.Platform.Files;
using ScoutFs.Platform.Permissions;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Runtime.Security;

/// <summary>The certificate files of a node, as the mount options name them; null: not given.</summary>
/// <param name="Authority">The CA certificate.</param>
/// <param name="Certificate">The node's certificate.</param>
/// <param name="Key">The node's key.</param>
public sealed record NodeCertificateFiles(string? Authority, string? Certificate, string? Key)
{
    /// <summary>Fills in what was not given: the files that joining the cluster installed, or the key beside the
    /// certificate.</summary>
    /// <param name="installed">The volume's default folder.</param>
    public NodeCertificateFiles WithDefaults(CertificateFolder installed)
    {
        if (this is { Authority: null, Certificate: null, Key: null })
            return File.Exists(installed.HostFiles.Certificate) ? installed.HostFiles : this;
        if (Key is not null || Certificate is null)
            return this;
        string beside = Path.ChangeExtension(Certificate, ".key");
        return File.Exists(beside) && CertificateFiles.LacksKey(Certificate) ? this with { Key = beside } : this;
    }

    /// <summary>Reads and verifies the files.</summary>
    /// <returns>Null if none is named.</returns>
    /// <exception cref="VolumeException">Some are missing or cannot be used.</exception>
    public ClusterCredentials? Load(ulong fsid)
    {
        if (Authority is not null && Certificate is not null)
            return ClusterCredentials.Load(fsid, Authority, Certificate, Key);
        return (Authority ?? Certificate ?? Key) is null
            ? null
            : throw new VolumeException(
                FsError.Invalid,
                "TLS needs both -o cluster_ca=FILE and -o cluster_certificate=FILE.");
    }

    /// <summary>Atomically replaces the node's certificate with one for the same key.</summary>
    /// <exception cref="VolumeException">The file also has the key.</exception>
    /// <exception cref="IOException">It cannot be written.</exception>
    public void Replace(ReadOnlySpan<byte> certificate, bool isDry)
    {
        if (Key is null || !CertificateFiles.LacksKey(Certificate!))
            throw new VolumeException(FsError.Invalid, $"{Certificate} has no separate key file; replace it by hand.");
        string temporary = $"{Certificate}.{Environment.ProcessId}.new";
        File.Delete(temporary);
        PrivateFile.Create(temporary, [.. PemEncoding.WriteUtf8("CERTIFICATE"u8, certificate), (byte)'\n']);
        if (isDry)
            File.Delete(temporary);
        else
            DurableFiles.Rename(temporary, Certificate!);
    }
}

using System.IO;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Grpc.Security;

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
        return File.Exists(beside) && CertificateFiles.IsPemWithoutKey(Certificate) ? this with { Key = beside } : this;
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
}

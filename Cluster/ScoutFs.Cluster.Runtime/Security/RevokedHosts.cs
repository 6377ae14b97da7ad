using System;
using System.Collections.Generic;
using System.Linq;
using System.Security.Cryptography.X509Certificates;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Runtime.Security;

/// <summary>The names whose certificates the nodes of a volume refuse.</summary>
/// <param name="Names">Host names, with or without a domain.</param>
public sealed record RevokedHosts(IReadOnlyList<string> Names)
{
    /// <summary>Reads them as last committed, without a lock.</summary>
    /// <exception cref="VolumeException">The volume cannot be read.</exception>
    public static async Task<RevokedHosts> ReadAsync(IBlockDevice meta, CancellationToken cancellationToken) =>
        new((await SecuritySettings.ReadAsync(meta, cancellationToken)).Revoked);

    /// <summary>The common name of a certificate's subject.</summary>
    public static string NameOf(X509Certificate2 certificate) =>
        certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false);

    /// <summary>Whether the name in a certificate is revoked.</summary>
    public bool Contains(string name)
    {
        // Windows hosts of earlier releases have joined with their NetBIOS names, which are truncated.
        const int NetBiosLength = 15;
        string start = name.Length == NetBiosLength && !name.Any(char.IsLower) ? name : $"{name}.";
        return Names.Any(revoked => $"{revoked}.".StartsWith(start, StringComparison.OrdinalIgnoreCase));
    }
}

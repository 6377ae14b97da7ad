using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net;
using ScoutFs.Cluster.Runtime.Security;
using ScoutFs.Volume.Format;

namespace ScoutFs.Service.Tests.Network;

/// <summary>A folder of certificates that goes with the test.</summary>
internal sealed class TestAuthority : IDisposable
{
    private static readonly TimeSpan Life = TimeSpan.FromDays(100);

    private readonly string _path = Directory.CreateTempSubdirectory("scoutfs-cert-").FullName;
    private readonly List<ClusterCredentials> _credentials = [];

    public TestAuthority(ulong fsid)
    {
        Fsid = fsid;
        Folder = new CertificateFolder(Path.Combine(_path, "certs"));
        Folder.CreateAuthority(fsid, DateTimeOffset.UtcNow, Life).Dispose();
    }

    public ulong Fsid { get; }

    public CertificateFolder Folder { get; }

    /// <summary>A place for files that a test changes.</summary>
    public string PathOf(string name) => Path.Combine(_path, name);

    /// <summary>Certificate and key of a node that runs a slot, or none.</summary>
    public ClusterCredentials Admit(string name, params QuorumSlot[] slots) => Keep(MakeFiles(name, slots));

    /// <summary>Makes a node's files.</summary>
    /// <returns>Path of the certificate.</returns>
    public string MakeFiles(string name, params QuorumSlot[] slots)
    {
        IPAddress[] addresses = [.. slots.Select(slot => IPAddress.Parse(slot.AddressText))];
        Folder.CreateNode(name, addresses, DateTimeOffset.UtcNow, Life, replaces: true).Dispose();
        return Folder.CertificatePathOf(name);
    }

    public void Dispose()
    {
        foreach (var credentials in _credentials)
            credentials.Dispose();
        Directory.Delete(_path, recursive: true);
    }

    private ClusterCredentials Keep(string certificatePath)
    {
        var credentials = ClusterCredentials.Load(
            Fsid, Folder.AuthorityPath, certificatePath, Path.ChangeExtension(certificatePath, ".key"));
        _credentials.Add(credentials);
        return credentials;
    }
}

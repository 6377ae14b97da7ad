using System;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Security.Cryptography.X509Certificates;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Network;
using ScoutFs.Cluster.Runtime.Security;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Hosting;
using ScoutFs.Service.Clusters;
using ScoutFs.Service.Configuration;
using ScoutFs.Volume.Blocks;

namespace ScoutFs.Service.Changes;

/// <summary>Reloads a node's certificate when its files change, and renews it before it expires. Thread-safe.</summary>
/// <remarks>A renewal keeps the key, so no secret travels. Any mounted node whose host has the join token signs it.
/// </remarks>
internal sealed class CertificateUpkeep(
    MountConfiguration plan, ClusterNode node, GrpcNodeNetwork network, IBlockDevice meta, TimeProvider time)
{
    // Twice the time at which the warnings begin.
    private static readonly TimeSpan RenewBefore = TimeSpan.FromDays(60);

    private readonly ClusterCredentials _credentials = network.Credentials!;
    private readonly Lock _mutex = new();
    private byte[] _loaded = [];

    /// <summary>Receives a message about each new certificate.</summary>
    public required Action<string> Changed { get; init; }

    /// <summary>Whether this host has the join token.</summary>
    public bool HasToken => Token is not null;

    private string? Token => CertificateFolder.OfVolume(plan.ConfigurationFile, _credentials.Fsid).FindToken();

    private NodeCertificateFiles Files => FilesOf(plan, _credentials.Fsid);

    private bool IsDue => _credentials.ExpiresAt - time.GetUtcNow() < RenewBefore;

    private string Validity => $"The certificate of {_credentials.Name} is valid until "
        + _credentials.ExpiresAt.ToString("yyyy-MM-dd.", CultureInfo.InvariantCulture);

    /// <summary>The certificate files of a mount.</summary>
    public static NodeCertificateFiles FilesOf(MountConfiguration plan, ulong fsid) =>
        new NodeCertificateFiles(plan.Options.AuthorityPath, plan.Options.CertificatePath, plan.Options.KeyPath)
            .WithDefaults(CertificateFolder.OfVolume(plan.ConfigurationFile, fsid));

    /// <summary>Uses the files if their certificates have changed. After an exception, the old ones stay in use.
    /// </summary>
    public void Reload()
    {
        lock (_mutex)
        {
            if (Files is not { Authority: { } authority, Certificate: { } certificate } files)
                throw new NodeException("They are gone. Repeat \"scoutfs cluster join\" with the token.");
            byte[] contents = [.. File.ReadAllBytes(authority), .. File.ReadAllBytes(certificate)];
            if (contents.SequenceEqual(_loaded))
                return;
            using var next = files.Load(_credentials.Fsid)!;
            bool isNew = !next.Certificate.Equals(_credentials.Certificate);
            _credentials.Adopt(next, network.OwnSlot?.AddressText);
            _loaded = contents;
            if (isNew)
                Changed(Validity);
        }
    }

    /// <summary>Renews the certificate if it expires soon.</summary>
    public Task RenewIfDueAsync(CancellationToken cancellationToken) =>
        IsDue ? RenewAsync(isDry: false, cancellationToken) : Task.CompletedTask;

    /// <summary>Has the certificate signed again, and installs it.</summary>
    public async Task<string> RenewAsync(bool isDry, CancellationToken cancellationToken)
    {
        Reload();
        string old = Convert.ToBase64String(_credentials.Certificate.RawData);
        string fault = "No mounted host has the join token. Repeat \"scoutfs cluster join\" with it on this host, or "
            + "install a certificate from \"scoutfs cert node\".";
        foreach (var session in (await ClusterView.ListSessionsAsync(node, cancellationToken)).Sessions)
        {
            var signed = await node.Changes.RequestAsync(
                new(AdminKind.SignCertificate, session.Rid, Text: old), cancellationToken);
            fault = signed.IsDone ? fault : signed.Text;
            if (signed is { IsDone: true, Text.Length: > 0 })
                return Install(Convert.FromBase64String(signed.Text), isDry);
        }

        throw new NodeException(fault);
    }

    /// <summary>Renews a certificate, in Base64; empty if this host does not have the join token.</summary>
    public async Task<string> SignAsync(string certificate, CancellationToken cancellationToken)
    {
        if (Token is not { } token)
            return "";
        byte[]? secret = (await SecuritySettings.ReadAsync(meta, cancellationToken)).ValueOf(JoinSecret.XattrName);
        using var authority = JoinSecret.Decrypt(secret, _credentials.Fsid, token).LoadAuthority();
        using var old = X509CertificateLoader.LoadCertificate(Convert.FromBase64String(certificate));
        using var renewed = ClusterCertificates.Renew(authority, old, time.GetUtcNow());
        return Convert.ToBase64String(renewed.RawData);
    }

    private string Install(byte[] certificate, bool isDry)
    {
        using var renewed = X509CertificateLoader.LoadCertificate(certificate);
        lock (_mutex)
        {
            Reload();
            if (!renewed.GetPublicKey().SequenceEqual(_credentials.Certificate.GetPublicKey()))
                throw new NodeException("Its key was replaced during the renewal. Try again.");
            if (renewed.NotAfter <= _credentials.Certificate.NotAfter)
            {
                string kept = $"{Validity} It is kept, because a new one would not last longer.";
                return IsDue ? throw new NodeException($"{kept} Check the clocks of the hosts.") : kept;
            }

            Files.Replace(certificate, isDry);
            Reload();
            return isDry ? $"{Validity} It can be renewed." : Validity;
        }
    }
}

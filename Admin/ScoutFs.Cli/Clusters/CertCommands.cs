using System;
using System.CommandLine;
using System.Globalization;
using System.Linq;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Runtime.Security;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline;

namespace ScoutFs.Cli.Clusters;

/// <summary><c>cert</c>: creates the TLS certificates that authenticate the nodes of a volume.</summary>
internal static class CertCommands
{
    // The CA is long-lived because replacing it means replacing every certificate in the cluster.
    private const ulong AuthorityDays = 30 * 365;
    private const ulong NodeDays = ClusterCertificates.NodeDays;
    private const ulong MaxDays = 100 * 365;

    /// <summary>How long a CA is valid by default.</summary>
    public static TimeSpan CaValidity => LifeOf(AuthorityDays);

    /// <summary>How long a node's certificate is valid by default.</summary>
    public static TimeSpan NodeValidity => LifeOf(NodeDays);

    /// <summary>Creates the group.</summary>
    public static Command Create()
    {
        var group = new CliCommand(
            "cert",
            "Creates the TLS certificates that authenticate the nodes of a volume. A cluster that spans hosts "
            + "requires them.")
        {
            Examples =
            {
                new("cert authority ./certs /dev/sdb", "Create the certificate authority (CA), once per volume"),
                new("cert node ./certs node1 10.0.0.1", "For each node, with the address of its quorum slot"),
            },
            Notes =
            {
                "\"cluster init\" and \"cluster join\" create and install certificates without these commands.",
                "Copy authority.crt and the node's own two files to each node. Do not copy authority.key: anyone who "
                + "has it can admit hosts to the cluster. Store it like a password.",
            },
        };
        group.Add(CreateAuthority());
        group.Add(CreateNode());
        return group;
    }

    private static CliCommand CreateAuthority()
    {
        var folder = Folder();
        var meta = CliArguments.Meta();
        var days = Days(AuthorityDays);
        var json = CliJson.Option("Print the result as a JSON object.");
        var command = new CliCommand(
            "authority", "Creates the certificate authority (CA) of a volume, which signs its node certificates.")
        {
            IsTextOnly = true,
            Examples = { new("cert authority ./certs /dev/sdb", "authority.crt and authority.key in ./certs") },
            Notes =
            {
                "The volume is only read. It may be mounted, except from image files by a standalone Windows node. An "
                + "existing CA is never replaced.",
            },
        };
        command.Add(days);
        command.Add(json);
        command.Add(folder);
        command.Add(meta);
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            ulong fsid = await ReadFsidAsync(parse.GetRequiredValue(meta), cancellationToken);
            var certificates = new CertificateFolder(parse.GetRequiredValue(folder));
            using var authority = certificates.CreateAuthority(
                fsid, console.Time.GetUtcNow(), LifeOf(parse.GetValue(days) ?? AuthorityDays));
            var made = new IssuedCertificate(authority, certificates.AuthorityPath, certificates.AuthorityKeyPath);
            Print(console, parse.GetValue(json), "Created the certificate authority (CA):", made);
            if (!parse.GetValue(json))
            {
                console.Print(
                    $"Next, for each node: scoutfs cert node {CliQuoting.Quote(parse.GetRequiredValue(folder))} NAME "
                    + "ADDRESS");
            }

            return 0;
        });
        return command;
    }

    private static CliCommand CreateNode()
    {
        var folder = Folder();
        var name = new Argument<string>("NAME") { Description = "Name of the node, used for its file names." };
        var addresses = CliArguments.Addresses(
            "IP addresses of the node, including that of its quorum slot. A node without a slot needs none.");
        var days = Days(NodeDays);
        var force = new Option<bool>("--force", "-f") { Description = "Overwrite the node's existing files." };
        var json = CliJson.Option("Print the result as a JSON object.");
        var command = new CliCommand("node", "Creates a node certificate, signed by the CA in DIR.")
        {
            IsTextOnly = true,
            Examples =
            {
                new("cert node ./certs node1 10.0.0.1", "node1.crt and node1.key in ./certs"),
                new("cert node ./certs reader", "A node without a quorum slot"),
            },
        };
        command.Add(days);
        command.Add(force);
        command.Add(json);
        command.Add(folder);
        command.Add(name);
        command.Add(addresses);
        command.OnRun((parse, console, _) =>
        {
            string node = parse.GetRequiredValue(name);
            var certificates = new CertificateFolder(parse.GetRequiredValue(folder));
            using var certificate = certificates.CreateNode(
                node,
                [.. (parse.GetValue(addresses) ?? []).Select(IPAddress.Parse)],
                console.Time.GetUtcNow(),
                LifeOf(parse.GetValue(days) ?? NodeDays),
                parse.GetValue(force));
            var made = new IssuedCertificate(
                certificate, certificates.CertificatePathOf(node), certificates.KeyPathOf(node));
            Print(console, parse.GetValue(json), $"Created the certificate of {node}:", made);
            if (!parse.GetValue(json))
            {
                console.Print("Next, copy both files and authority.crt into one folder DIR on that node, and mount:");
                console.Print($"  -o cluster,cluster_ca=DIR/authority.crt,cluster_certificate=DIR/{node}.crt");
            }

            return Task.FromResult(0);
        });
        return command;
    }

    private static Argument<string> Folder() =>
        new("DIR") { Description = "Directory for the certificates of one volume; created if necessary." };

    private static Option<ulong?> Days(ulong usual)
    {
        var days = CliNumbers.NumberOption("N", "--days");
        days.Description = $"Validity period in days. [default: {usual}]";
        days.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<ulong?>() is 0 or > MaxDays)
                result.AddError($"--days must be 1 to {MaxDays}");
        });
        return days;
    }

    private static TimeSpan LifeOf(ulong days) => TimeSpan.FromDays((int)days);

    private static async Task<ulong> ReadFsidAsync(string metaPath, CancellationToken cancellationToken)
    {
        await using var meta = await CliDevices.OpenForReadingAsync(metaPath, cancellationToken);
        var super = await OfflineVolume.ReadSuperAsync(
            meta, isMeta: true, AlignedBuffer.Create(FormatConstants.SmallBlockBytes), cancellationToken);
        return super.Header.Fsid;
    }

    private static void Print(CliConsole console, bool isJson, string heading, IssuedCertificate made)
    {
        string end = made.Certificate.NotAfter.ToUniversalTime().ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
        if (isJson)
        {
            CliJson.WriteDocument(console, writer =>
            {
                writer.WriteStartObject();
                writer.WriteString("certificate", made.Path);
                writer.WriteString("key", made.KeyPath);
                writer.WriteString("fsid", made.Fsid);
                writer.WriteString("valid_until", end);
                writer.WriteEndObject();
            });
            return;
        }

        console.Print(heading);
        CliQuorum.PrintField(console, "certificate:", made.Path);
        CliQuorum.PrintField(console, "key:", made.KeyPath);
        CliQuorum.PrintField(console, "fsid:", made.Fsid);
        CliQuorum.PrintField(console, "valid until:", end);
    }

    private sealed record IssuedCertificate(X509Certificate2 Certificate, string Path, string KeyPath)
    {
        public string Fsid =>
            ClusterCertificates.FindVolume(Certificate)!.Value.ToString("x16", CultureInfo.InvariantCulture);
    }
}

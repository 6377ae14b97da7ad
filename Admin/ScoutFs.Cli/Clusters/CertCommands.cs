using System;
using System.CommandLine;
using System.Globalization;
using System.Linq;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Grpc.Security;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline;

namespace ScoutFs.Cli.Clusters;

/// <summary><c>cert</c>: certificates, by which the nodes of a volume know each other.</summary>
internal static class CertCommands
{
    // An authority is as hard to replace as all certificates of a cluster together.
    private const ulong AuthorityDays = 30 * 365;
    private const ulong NodeDays = 10 * 365;
    private const ulong MaxDays = 100 * 365;

    /// <summary>How long a CA is valid by default.</summary>
    public static TimeSpan AuthorityLife => LifeOf(AuthorityDays);

    /// <summary>How long a node's certificate is valid by default.</summary>
    public static TimeSpan NodeLife => LifeOf(NodeDays);

    /// <summary>Creates the group.</summary>
    public static Command Create()
    {
        var group = new CliCommand(
            "cert",
            "Makes the certificates by which the nodes of a volume know each other. Nodes on several machines need "
            + "them.")
        {
            Examples =
            {
                new("cert authority ./certs /dev/sdb", "Once for the volume"),
                new("cert node ./certs node1 10.0.0.1", "For each node, with the address of its quorum slot"),
            },
            Notes =
            {
                "\"cluster init\" and \"cluster join\" create and install certificates without these commands.",
                "Each node gets authority.crt and its own two files. authority.key goes to none: whoever has it can "
                + "let machines in. Keep it where you keep passwords.",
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
        var json = CliJson.Option("Print what was made as a JSON object.");
        var command = new CliCommand(
            "authority", "Makes the authority of a volume, which signs the certificates of its nodes.")
        {
            IsTextOnly = true,
            Examples = { new("cert authority ./certs /dev/sdb", "authority.crt and authority.key in ./certs") },
            Notes = { "Only reads the volume, which may be mounted. An authority that is there is never replaced." },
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
            var made = new MadeCertificate(authority, certificates.AuthorityPath, certificates.AuthorityKeyPath);
            Print(console, parse.GetValue(json), "Made the authority of a volume:", made);
            if (!parse.GetValue(json))
            {
                console.Print(
                    $"Next, for each node: scoutfs cert node {CliTyping.Quote(parse.GetRequiredValue(folder))} NAME "
                    + "ADDRESS");
            }

            return 0;
        });
        return command;
    }

    private static CliCommand CreateNode()
    {
        var folder = Folder();
        var name = new Argument<string>("NAME") { Description = "Name of the node, which its files get." };
        var addresses = CliArguments.Addresses(
            "Addresses that other nodes reach it at: that of its quorum slot. A node without a slot needs none.");
        var days = Days(NodeDays);
        var force = new Option<bool>("--force", "-f") { Description = "Replace the node's files if they are there." };
        var json = CliJson.Option("Print what was made as a JSON object.");
        var command = new CliCommand("node", "Makes the certificate of one node, signed by the authority in a folder.")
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
            var made = new MadeCertificate(
                certificate, certificates.CertificatePathOf(node), certificates.KeyPathOf(node));
            Print(console, parse.GetValue(json), $"Made the certificate of {node}:", made);
            if (!parse.GetValue(json))
            {
                console.Print("Next, copy both files and authority.crt into one folder DIR on that node, and mount:");
                console.Print($"  -o cluster,cluster_authority=DIR/authority.crt,cluster_certificate=DIR/{node}.crt");
            }

            return Task.FromResult(0);
        });
        return command;
    }

    private static Argument<string> Folder() =>
        new("DIR") { Description = "Folder with the certificates of one volume; made if it is not there." };

    private static Option<ulong?> Days(ulong usual)
    {
        var days = CliNumbers.NumberOption("N", "--days");
        days.Description = $"How long it is valid. [default: {usual}]";
        days.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<ulong?>() is 0 or > MaxDays)
                result.AddError($"--days is 1 to {MaxDays}");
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

    private static void Print(CliConsole console, bool isJson, string heading, MadeCertificate made)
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

    private sealed record MadeCertificate(X509Certificate2 Certificate, string Path, string KeyPath)
    {
        public string Fsid =>
            ClusterCertificates.FindVolume(Certificate)!.Value.ToString("x16", CultureInfo.InvariantCulture);
    }
}

using System.CommandLine;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Mounts;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Security;

namespace ScoutFs.Cli.Clusters;

/// <summary><c>cluster test</c>: reports what prevents this host from joining a volume's cluster.</summary>
internal static class ClusterTestCommand
{
    /// <summary>The command.</summary>
    public static CliCommand Create()
    {
        var authority = FileOption("--authority", "Certificate of the volume's certificate authority (CA).");
        var certificate = FileOption("--certificate", "Certificate of this host's node.");
        var key = FileOption("--key", "Private key of that certificate, if it is in a separate file.");
        var options = MountCommand.OptionsOption();
        options.Description = "Mount options, as for \"mount\". The test uses cluster_ca, cluster_certificate, "
            + "cluster_key, fence, fence_program, fence_redfish, fence_timeout_s, quorum_slot_nr and "
            + "storage_timeout_ms.";
        var json = CliJson.Option("Print a JSON array.");
        var meta = CliArguments.Meta();
        var data = CliArguments.Data();
        var command = new CliCommand(
            "test", "Checks whether this host can join the cluster of a volume. It changes nothing.")
        {
            IsTextOnly = true,
            Examples =
            {
                new("cluster test /dev/sdb /dev/sdc", "Check disks, ports, peers and mount prerequisites"),
                new("cluster test -o cluster_ca=authority.crt,cluster_certificate=node1.crt /dev/sdb /dev/sdc",
                    "Use other certificates than those that \"cluster join\" installed"),
            },
            Notes =
            {
                "Exit code 0: the host can join; 1: a check failed, and its line says what to do.",
                "It connects to a quorum slot only if the volume records a mounted user-mode node there.",
                "It checks that this host could fence the others, without fencing any. While the volume is mounted "
                + "here, it asks the running user-mode voters to make that check instead, unless -o gives other fence "
                + "options. A fence program is run only if it has a check mode.",
            },
        };
        foreach (var option in new Option[] { authority, certificate, key, options, json })
            command.Add(option);
        command.Add(meta);
        command.Add(data);
        command.OnRun((parse, console, cancellationToken) =>
        {
            string[] given = ClusterSettings.Split(parse.GetValue(options) ?? []);
            var files = new NodeCertificateFiles(
                parse.GetValue(authority) ?? ClusterSettings.ValueOf(given, "cluster_authority"),
                parse.GetValue(certificate) ?? ClusterSettings.ValueOf(given, "cluster_certificate"),
                parse.GetValue(key) ?? ClusterSettings.ValueOf(given, "cluster_key"));
            var test = new ClusterTest(parse.GetRequiredValue(meta), parse.GetRequiredValue(data), files)
            {
                Options = given,
            };
            return RunAsync(console, test, parse.GetValue(json), cancellationToken);
        });
        return command;
    }

    private static Option<string?> FileOption(string name, string description) =>
        new(name) { HelpName = "FILE", Description = description };

    private static async Task<int> RunAsync(
        CliConsole console, ClusterTest test, bool isJson, CancellationToken cancellationToken)
    {
        var findings = await test.RunAsync(cancellationToken);
        if (isJson)
        {
            CliJson.WriteDocument(console, writer =>
            {
                writer.WriteStartArray();
                foreach (var finding in findings)
                {
                    writer.WriteStartObject();
                    writer.WriteString("check", finding.Check);
                    writer.WriteString("target", finding.Target);
                    writer.WriteString("verdict", finding.Verdict.ToString().ToLowerInvariant());
                    writer.WriteString("text", finding.Text);
                    writer.WriteEndObject();
                }

                writer.WriteEndArray();
            });
        }

        foreach (var finding in isJson ? [] : findings)
        {
            string verdict = finding.Verdict.ToString().ToLowerInvariant();
            console.Print($"{verdict,-8} {finding.Check,-12} {finding.Target}: {finding.Text}");
        }

        return findings.Any(static finding => finding.Verdict == ClusterVerdict.Fault) ? 1 : 0;
    }
}

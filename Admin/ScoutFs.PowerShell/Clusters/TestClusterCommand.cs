using System.Collections;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using System.Net;
using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Clusters;

/// <summary>Test-ScoutFsCluster.</summary>
[Cmdlet(VerbsDiagnostic.Test, "ScoutFsCluster")]
[OutputType(typeof(ClusterFinding))]
[SameAs("cluster test")]
[Example("Test-ScoutFsCluster $meta $data | Where-Object Verdict -ne Good", "Find problems before the first mount")]
public sealed class TestClusterCommand : ScoutFsCmdlet
{
    /// <summary>Metadata device.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true)]
    [SameAs("cluster test META")]
    public string MetaDevice { get; set; } = "";

    /// <summary>Data device.</summary>
    [Parameter(Mandatory = true, Position = 1, ValueFromPipelineByPropertyName = true)]
    [SameAs("cluster test DATA")]
    public string DataDevice { get; set; } = "";

    /// <summary>Certificate of the CA.</summary>
    [Parameter]
    [SameAs("cluster test --authority")]
    public string? Authority { get; set; }

    /// <summary>Certificate of the node.</summary>
    [Parameter]
    [SameAs("cluster test --certificate")]
    public string? Certificate { get; set; }

    /// <summary>Its key.</summary>
    [Parameter]
    [SameAs("cluster test --key")]
    public string? Key { get; set; }

    /// <summary>Mount options.</summary>
    [Parameter(HelpMessage = "Mount options by name, such as fence, to test in place of the current ones.")]
    public IDictionary? Option { get; set; }

    /// <summary>A report.</summary>
    [Parameter(HelpMessage = "Also write the findings to this file, as an HTML report.")]
    public string? ReportPath { get; set; }

    /// <inheritdoc/>
    protected override void Run()
    {
        var answer = RunCommand(
            "cluster",
            "test",
            "--json",
            FileOption("--authority", Authority),
            FileOption("--certificate", Certificate),
            FileOption("--key", Key),
            MountVolumeCommand.OptionsWord(Option),
            "--",
            ResolveDevice(MetaDevice),
            ResolveDevice(DataDevice));
        var findings = answer.Items.Select(static finding => new ClusterFinding(finding)).ToList();
        if (ReportPath is not null)
            LocalFiles.Write(Resolve(ReportPath), PageOf(findings));
        WriteObject(findings, enumerateCollection: true);
    }

    private string? FileOption(string name, string? path) =>
        path is null ? null : $"{name}={Resolve(path)}";

    private string PageOf(IEnumerable<ClusterFinding> findings)
    {
        string title = WebUtility.HtmlEncode($"Cluster test of {MetaDevice} on {System.Environment.MachineName}");
        var rows = findings.Select(static finding => string.Concat(
            new[] { finding.Verdict, finding.Check, finding.Target, finding.Text }
                .Select(static cell => $"<td>{WebUtility.HtmlEncode(cell)}</td>")));
        return $"<!DOCTYPE html>\n<meta charset=\"utf-8\">\n<title>{title}</title>\n<h1>{title}</h1>\n<table>\n"
            + string.Concat(rows.Select(static row => $"<tr>{row}</tr>\n")) + "</table>\n";
    }
}

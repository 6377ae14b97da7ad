using System.IO;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Volumes;

/// <summary>Export-ScoutFsSupportBundle.</summary>
[Cmdlet(VerbsData.Export, "ScoutFsSupportBundle", SupportsShouldProcess = true)]
[OutputType(typeof(FileInfo))]
[SameAs("support-bundle")]
[Example("Export-ScoutFsSupportBundle node1.zip", "In an elevated session, on each host")]
public sealed class ExportSupportBundleCommand : ScoutFsCmdlet
{
    /// <summary>The file.</summary>
    [Parameter(Mandatory = true, Position = 0, HelpMessage = "ZIP file to create; it must not exist.")]
    public string Path { get; set; } = "";

    /// <inheritdoc/>
    protected override void Run()
    {
        string path = Resolve(Path);
        if (!ShouldProcess(path, "Write the state of this host"))
            return;
        foreach (var error in RunCommand("support-bundle", "--json", "--", path)["errors"].Items)
            WriteVerbose(error.Text);
        WriteObject(new FileInfo(path));
    }
}

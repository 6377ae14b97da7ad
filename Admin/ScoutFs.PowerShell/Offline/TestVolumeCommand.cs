using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Offline;

/// <summary>Test-ScoutFsVolume.</summary>
[Cmdlet(VerbsDiagnostic.Test, "ScoutFsVolume")]
[OutputType(typeof(VolumeReport), typeof(bool))]
[SameAs("check")]
[Example("Test-ScoutFsVolume $meta $data", "Check an unmounted volume")]
[Example("(Get-ScoutFsVolume S: | Test-ScoutFsVolume).Findings", "List the findings for a mounted volume")]
public sealed class TestVolumeCommand : ScoutFsCmdlet
{
    /// <summary>Metadata device.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true)]
    [SameAs("check META")]
    public string MetaDevice { get; set; } = "";

    /// <summary>Data device.</summary>
    [Parameter(Mandatory = true, Position = 1, ValueFromPipelineByPropertyName = true)]
    [SameAs("check DATA")]
    public string DataDevice { get; set; } = "";

    /// <summary>Returns only whether the volume is consistent.</summary>
    [Parameter(HelpMessage = "Return $true or $false instead of a report.")]
    public SwitchParameter Quiet { get; set; }

    /// <inheritdoc/>
    protected override void Run()
    {
        var answer = RunCommand("check", "--json", "--", ResolveDevice(MetaDevice), ResolveDevice(DataDevice));
        var report = new VolumeReport(MetaDevice, DataDevice, answer);
        WriteObject(Quiet ? report.IsSound : report);
    }
}

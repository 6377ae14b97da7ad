using System.Globalization;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Offline;

/// <summary>Update-ScoutFsVolumeFormat.</summary>
[Cmdlet(VerbsData.Update, "ScoutFsVolumeFormat", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[SameAs("change-format-version")]
[Example("Update-ScoutFsVolumeFormat $meta $data -WhatIf", "Preview the operation")]
public sealed class UpdateVolumeFormatCommand : ScoutFsCmdlet
{
    /// <summary>Metadata device.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true)]
    [SameAs("change-format-version META")]
    public string MetaDevice { get; set; } = "";

    /// <summary>Data device.</summary>
    [Parameter(Mandatory = true, Position = 1, ValueFromPipelineByPropertyName = true)]
    [SameAs("change-format-version DATA")]
    public string DataDevice { get; set; } = "";

    /// <summary>The new version.</summary>
    [Parameter(HelpMessage = "The new version. Default: the latest.")]
    public int? Version { get; set; }

    /// <inheritdoc/>
    protected override void Run()
    {
        string version = Version?.ToString(CultureInfo.InvariantCulture) ?? "";
        string action = $"Raise the format to {(version.Length > 0 ? "version " + version : "the latest version")}";
        if (!ShouldProcess($"the volume on {MetaDevice} and {DataDevice}", action))
            return;
        _ = RunCommand(
            "change-format-version",
            "-F",
            version.Length > 0 ? $"--format-version={version}" : null,
            "--",
            ResolveDevice(MetaDevice),
            ResolveDevice(DataDevice));
    }
}

using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archive;

/// <summary>Clear-ScoutFsOfflineRange.</summary>
[Cmdlet(VerbsCommon.Clear, "ScoutFsOfflineRange",
    SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High, DefaultParameterSetName = ByLiteralPath)]
[SameAs("punch-offline")]
[Example(@"Get-ScoutFsFile S:\film.mov | Clear-ScoutFsOfflineRange -Offset 4096 -Length 8192 -WhatIf",
    "What would read as zeros")]
public sealed class ClearOfflineRangeCommand : FileVersionCmdlet
{
    /// <summary>Version.</summary>
    [Parameter(Mandatory = true, ValueFromPipelineByPropertyName = true, HelpMessage =
        "Version that the file must have.")]
    public ulong DataVersion { get; set; }

    /// <summary>First byte.</summary>
    [Parameter(Mandatory = true, HelpMessage = "Where the hole begins, in bytes; the start of a block of 4096.")]
    public ulong Offset { get; set; }

    /// <summary>Bytes.</summary>
    [Parameter(Mandatory = true, HelpMessage = "Its length in bytes, of whole blocks.")]
    public ulong Length { get; set; }

    /// <inheritdoc/>
    protected override void Run(FileTarget file)
    {
        if (!ShouldProcess(file.ToString(), $"Make {Length} archived bytes from {Offset} on a hole"))
            return;
        _ = CallFor(
            "PunchOffline", file, ("dataVersion", DataVersion), ("offset", Offset), ("length", Length)).ToList();
    }
}

using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archive;

/// <summary>Clear-ScoutFsOfflineRange.</summary>
[Cmdlet(VerbsCommon.Clear, "ScoutFsOfflineRange",
    SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High, DefaultParameterSetName = ByLiteralPath)]
[SameAs("punch-offline")]
[Example(@"Get-ScoutFsFile S:\film.mov | Clear-ScoutFsOfflineRange -Offset 4096 -Length 8192 -WhatIf",
    "Preview turning an offline range into a hole")]
public sealed class ClearOfflineRangeCommand : FileVersionCmdlet
{
    /// <summary>Version.</summary>
    [Parameter(Mandatory = true, ValueFromPipelineByPropertyName = true, HelpMessage =
        "Expected data version of the file.")]
    public ulong DataVersion { get; set; }

    /// <summary>First byte.</summary>
    [Parameter(Mandatory = true, HelpMessage = "Byte offset of the hole, a multiple of 4096.")]
    public ulong Offset { get; set; }

    /// <summary>Bytes.</summary>
    [Parameter(Mandatory = true, HelpMessage = "Length of the hole in bytes, a multiple of 4096.")]
    public ulong Length { get; set; }

    /// <inheritdoc/>
    protected override void Run(FileTarget file)
    {
        if (!ShouldProcess(file.ToString(), $"Punch a hole in {Length} offline bytes at offset {Offset}"))
            return;
        _ = CallFor(
            "PunchOffline", file, ("dataVersion", DataVersion), ("offset", Offset), ("length", Length)).ToList();
    }
}

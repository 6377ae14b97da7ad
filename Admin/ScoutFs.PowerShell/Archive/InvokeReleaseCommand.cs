using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archive;

/// <summary>Invoke-ScoutFsRelease.</summary>
[Cmdlet(VerbsLifecycle.Invoke, "ScoutFsRelease",
    SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High, DefaultParameterSetName = ByLiteralPath)]
[SameAs("release")]
[System.ComponentModel.Description(
    "Whoever reads them from now on waits for the archive. It must have exactly the version that is named: "
    + "without it the contents are lost.")]
[Example(
    @"$file = Get-ScoutFsFile S:\film.mov; Copy-Item S:\film.mov T:\film.copy -ErrorAction Stop; "
    + "$file | Invoke-ScoutFsRelease",
    "Note the version before copying: if the file changes meanwhile, it is another one, and nothing is freed")]
public sealed class InvokeReleaseCommand : FileVersionCmdlet
{
    private const int BlockBytes = 4096;

    /// <summary>Version.</summary>
    [Parameter(Mandatory = true, ValueFromPipelineByPropertyName = true, HelpMessage =
        "Version of the contents that the archive has.")]
    public ulong DataVersion { get; set; }

    /// <summary>First byte.</summary>
    [Parameter(HelpMessage = "Where what is freed begins, in bytes; the start of a block of 4096.")]
    public ulong Offset { get; set; }

    /// <summary>Bytes.</summary>
    [Parameter(HelpMessage = "How many bytes, whole blocks of 4096. Without: up to the end of the file.")]
    public ulong? Length { get; set; }

    /// <inheritdoc/>
    protected override void Run(FileTarget file)
    {
        string action = $"Free its contents, of which the archive has version {DataVersion}";
        if (!ShouldProcess(file.ToString(), action))
            return;
        _ = CallFor(
            "Release",
            file,
            ("dataVersion", DataVersion),
            ("offset", Offset),
            ("length", Length ?? RestOf(file))).ToList();
    }

    private ulong RestOf(FileTarget file)
    {
        ulong size = CallFor("GetFile", file).Single()["answer"]["size"].Number;
        ulong end = (size + BlockBytes - 1) / BlockBytes * BlockBytes;
        return end > Offset ? end - Offset : 0;
    }
}

using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archive;

/// <summary>Invoke-ScoutFsRelease.</summary>
[Cmdlet(VerbsLifecycle.Invoke, "ScoutFsRelease",
    SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High, DefaultParameterSetName = ByLiteralPath)]
[SameAs("release")]
[System.ComponentModel.Description(
    "Reads then block until the data is recalled. The archive must hold exactly the given version; otherwise "
    + "the data is lost.")]
[Example(
    @"$file = Get-ScoutFsFile S:\film.mov; Copy-Item S:\film.mov T:\film.copy -ErrorAction Stop; "
    + @"$now = Get-ScoutFsFile S:\film.mov; "
    + "if ($now.Ino -ne $file.Ino -or $now.LastChangeTime -ne $file.LastChangeTime) "
    + "{ throw 'The file was changed or renamed during the copy. Copy it again.' }; "
    + @"try { $copy = [IO.File]::OpenWrite(""T:\film.copy""); $copy.Flush($true); $file | Invoke-ScoutFsRelease } "
    + "finally { $copy.Dispose() }",
    "Release only if the file was neither changed nor renamed during the copy, and the copy is durable")]
public sealed class InvokeReleaseCommand : FileVersionCmdlet
{
    private const int BlockBytes = 4096;

    /// <summary>Version.</summary>
    [Parameter(Mandatory = true, ValueFromPipelineByPropertyName = true, HelpMessage =
        "Data version of the archived copy.")]
    public ulong DataVersion { get; set; }

    /// <summary>First byte.</summary>
    [Parameter(HelpMessage = "Byte offset of the range to release, a multiple of 4096. Default: 0.")]
    public ulong Offset { get; set; }

    /// <summary>Bytes.</summary>
    [Parameter(HelpMessage = "Length in bytes, a multiple of 4096. Default: to the end of the file.")]
    public ulong? Length { get; set; }

    /// <inheritdoc/>
    protected override void Run(FileTarget file)
    {
        string action = $"Release archived data version {DataVersion}";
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

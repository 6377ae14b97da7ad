using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archive;

/// <summary>Move-ScoutFsBlock.</summary>
[Cmdlet(VerbsCommon.Move, "ScoutFsBlock",
    SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High, DefaultParameterSetName = ByLiteralPath)]
[SameAs("move-blocks")]
[Example(@"Move-ScoutFsBlock S:\film.mov -Destination S:\new.mov -DestinationOffset 1GB -Length 1GB -WhatIf",
    "Preview assembling a file from parts")]
public sealed class MoveBlockCommand : FileCmdlet
{
    /// <summary>The destination file.</summary>
    [Parameter(Mandatory = true, HelpMessage = "File on the same volume. The range must be a hole or past its end.")]
    public string Destination { get; set; } = "";

    /// <summary>Bytes.</summary>
    [Parameter(Mandatory = true, HelpMessage = "Length in bytes: a multiple of 4096, or up to the end of the source.")]
    public ulong Length { get; set; }

    /// <summary>First byte.</summary>
    [Parameter(HelpMessage = "Byte offset in the source, a multiple of 4096. Default: 0.")]
    public ulong Offset { get; set; }

    /// <summary>First byte in the destination.</summary>
    [Parameter(HelpMessage = "Byte offset in the destination, a multiple of 4096. Default: 0.")]
    public ulong DestinationOffset { get; set; }

    /// <inheritdoc/>
    protected override void Run(FileTarget file)
    {
        string path = Resolve(Destination);
        if (!ShouldProcess(file.ToString(), $"Move {Length} bytes at offset {Offset} to {path}"))
            return;
        ulong from = CallFor("GetFile", file).Single()["answer"]["ino"].Number;
        var target = CallFor("GetFile", new FileTarget(path, null, 0)).Single();
        _ = Call(
            "MoveBlocks",
            target["mountPoint"].Text,
            ("fromIno", from),
            ("fromOffset", Offset),
            ("length", Length),
            ("toIno", target["answer"]["ino"].Number),
            ("toOffset", DestinationOffset)).ToList();
    }
}

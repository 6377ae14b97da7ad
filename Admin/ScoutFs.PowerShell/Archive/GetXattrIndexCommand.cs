using System.Management.Automation;
using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Archive;

/// <summary>Get-ScoutFsXattrIndex.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsXattrIndex")]
[OutputType(typeof(IndexedInode))]
[SameAs("read-xattr-index")]
[Example("Get-ScoutFsXattrIndex 3 | Get-ScoutFsFile", "Get the files that are indexed under major key 3")]
public sealed class GetXattrIndexCommand : VolumeCmdlet
{
    private const int MaxMajor = 255;

    /// <summary>The major key.</summary>
    [Parameter(Position = 0, HelpMessage = "The major key, 0 to 255. Default: all.")]
    [ValidateRange(0, MaxMajor)]
    public int? Major { get; set; }

    /// <summary>The lowest minor key.</summary>
    [Parameter(HelpMessage = "The lowest minor key, with -Major. Default: 0.")]
    public ulong From { get; set; }

    /// <summary>The highest minor key.</summary>
    [Parameter(HelpMessage = "The highest minor key, with -Major. Default: no limit.")]
    public ulong To { get; set; } = ulong.MaxValue;

    /// <inheritdoc/>
    protected override void Run()
    {
        var pieces = Call(
            "ListXattrIndex",
            Volume,
            ("first", Json.Object("first", ("major", Major ?? 0), ("minor", From), ("ino", 0))),
            ("last", Json.Object("last", ("major", Major ?? MaxMajor), ("minor", To), ("ino", ulong.MaxValue))));
        foreach (var piece in pieces)
        {
            foreach (var place in piece["answer"]["places"].Items)
                WriteObject(new IndexedInode(piece["mountPoint"].Text, place));
        }
    }
}

using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Archive;

/// <summary>Get-ScoutFsAllocatedInode.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsAllocatedInode")]
[OutputType(typeof(FoundInode))]
[SameAs("get-allocated-inos")]
[Example("Get-ScoutFsAllocatedInode 1 | Get-ScoutFsFile", "The first files of a volume")]
public sealed class GetAllocatedInodeCommand : VolumeCmdlet
{
    /// <summary>The first inode number.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true, HelpMessage =
        "The first inode number to check.")]
    public ulong Ino { get; set; }

    /// <inheritdoc/>
    protected override void Run()
    {
        var reply = Call("ListInodes", Volume, ("firstIno", Ino)).Single();
        foreach (var ino in reply["answer"]["inos"].Items)
            WriteObject(new FoundInode(reply["mountPoint"].Text, ino.Number));
    }
}

using System;
using System.Management.Automation;
using System.Text;
using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Archive;

/// <summary>Find-ScoutFsXattr.</summary>
[Cmdlet(VerbsCommon.Find, "ScoutFsXattr")]
[OutputType(typeof(FoundInode))]
[SameAs("search-xattrs")]
[System.ComponentModel.Description("The results may include files that no longer have the attribute.")]
[Example("Find-ScoutFsXattr scoutfs.srch.shelf17 | Get-ScoutFsFile", "Get the files that have this attribute")]
public sealed class FindXattrCommand : VolumeCmdlet
{
    /// <summary>The name.</summary>
    [Parameter(Mandatory = true, Position = 0, HelpMessage = "The whole name of the attribute: scoutfs.srch.NAME.")]
    public string Name { get; set; } = "";

    /// <inheritdoc/>
    protected override void Run()
    {
        string name = Convert.ToBase64String(Encoding.UTF8.GetBytes(Name));
        foreach (var piece in Call("SearchXattrs", Volume, ("name", name)))
        {
            foreach (var ino in piece["answer"]["inos"].Items)
                WriteObject(new FoundInode(piece["mountPoint"].Text, ino.Number));
        }
    }
}

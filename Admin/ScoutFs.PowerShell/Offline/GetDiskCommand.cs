using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Offline;

/// <summary>Get-ScoutFsDisk.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsDisk")]
[OutputType(typeof(MachineDisk))]
[SameAs("disks")]
[Example("Get-ScoutFsDisk | Format-List Id, IsUsable, Fault", "Show why a disk is unusable and how to fix it")]
public sealed class GetDiskCommand : ScoutFsCmdlet
{
    /// <summary>The disk.</summary>
    [Parameter(Position = 0)]
    [SameAs("disks DISK")]
    public string? Disk { get; set; }

    /// <inheritdoc/>
    protected override void Run()
    {
        var disks = Disk is null
            ? RunCommand("disks", "--json")
            : RunCommand("disks", "--json", "--", ResolveDevice(Disk));
        foreach (var disk in disks.Items)
            WriteObject(new MachineDisk(disk));
    }
}

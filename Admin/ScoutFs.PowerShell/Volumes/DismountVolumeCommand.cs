using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Volumes;

/// <summary>Dismount-ScoutFsVolume.</summary>
[Cmdlet(VerbsData.Dismount, "ScoutFsVolume", SupportsShouldProcess = true)]
[SameAs("umount")]
[Example("Dismount-ScoutFsVolume S:", "Dismount a drive; if it is in use, the error lists the processes")]
[Example("Get-ScoutFsVolume | Dismount-ScoutFsVolume", "Dismount all volumes on this host")]
public sealed class DismountVolumeCommand : ScoutFsCmdlet
{
    /// <summary>The mount points.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true)]
    [SameAs("umount DIR")]
    [Alias("MountPoint")]
    [ArgumentCompleter(typeof(MountPointCompleter))]
    public string[] Volume { get; set; } = [];

    /// <summary>Dismounts even if the volume is in use.</summary>
    [Parameter]
    [SameAs("umount --force")]
    public SwitchParameter Force { get; set; }

    /// <inheritdoc/>
    protected override void Run()
    {
        foreach (string volume in Volume)
            Try(volume, () => Dismount(ResolveMountPoint(volume)));
    }

    private void Dismount(string mountPoint)
    {
        const string Danger = "Applications that use the volume will get errors and lose unwritten data.";
        if (Force ? Dares(mountPoint, "Dismount forcibly", Danger) : ShouldProcess(mountPoint, "Dismount"))
            _ = RunCommand("umount", Force ? "--force" : null, "--", mountPoint);
    }
}

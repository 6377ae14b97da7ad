using System.Management.Automation;
using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Clusters;

/// <summary>Get-ScoutFsFileLock.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsFileLock")]
[OutputType(typeof(FileLock))]
[System.ComponentModel.Description(
    "Lists the flock, POSIX and OFD locks that applications on this host hold or wait for on a Linux cluster mount, "
    + "waiting ones first. Windows, and Linux in standalone mode, keep their locks in the kernel, so the list is empty "
    + "there.")]
[Example(
    "Get-ScoutFsFileLock -Volume S: | Where-Object WaitsFor",
    "List the processes that wait for a lock, and the mounts that block them")]
public sealed class GetFileLockCommand : VolumeCmdlet
{
    private const int MaxCount = 10_000;

    /// <inheritdoc/>
    protected override void Run()
    {
        foreach (var piece in Call("GetStatus", Volume, ("maxFileLocks", MaxCount)))
        {
            var cluster = piece["answer"]["cluster"];
            foreach (var state in cluster["fileLocks"].Items)
                WriteObject(new FileLock(piece["mountPoint"].Text, state));
            if (cluster["fileLocksHeld"].Number + cluster["fileLockWaits"].Number > MaxCount)
                WriteWarning("The mount has more than 10000 file locks. The others are not listed.");
        }
    }
}

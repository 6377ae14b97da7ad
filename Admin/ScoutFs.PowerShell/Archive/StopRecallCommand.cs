using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archive;

/// <summary>Stop-ScoutFsRecall.</summary>
[Cmdlet(VerbsLifecycle.Stop, "ScoutFsRecall", SupportsShouldProcess = true, DefaultParameterSetName = ByLiteralPath)]
[OutputType(typeof(int))]
[SameAs("data-wait-err")]
[System.ComponentModel.Description("It returns the number of operations that it failed.")]
[Example("Get-ScoutFsDataWaiter | Stop-ScoutFsRecall", "Fail all blocked operations")]
public sealed class StopRecallCommand : FileCmdlet
{
    private const int IoError = 5;

    /// <summary>The errno.</summary>
    [Parameter(HelpMessage = "The Linux errno that the operations fail with. Default: 5 (EIO).")]
    [ValidateRange(1, 4095)]
    public int ErrorNumber { get; set; } = IoError;

    /// <inheritdoc/>
    protected override void Run(FileTarget file)
    {
        if (!ShouldProcess(file.ToString(), "Fail the operations that are waiting for its data"))
            return;
        var reply = CallFor("FailWaiting", file, ("length", ulong.MaxValue), ("errno", ErrorNumber)).Single();
        WriteObject((int)reply["answer"]["count"].Number);
    }
}

using System.Management.Automation;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>A cmdlet for cartridges whose job a running archiver finishes by itself.</summary>
public abstract class LongJobCmdlet : CartridgeCmdlet
{
    /// <summary>Does not wait for the job.</summary>
    [Parameter(HelpMessage = "Returns when the running archiver has begun the job. See Get-ScoutFsTapeJob.")]
    public SwitchParameter Detach { get; set; }

    /// <summary>Runs the job.</summary>
    internal void RunJob(string command, string[] barcodes) =>
        RunForResults(command, [.. Flag("--detach", Detach), "--", .. barcodes]);
}

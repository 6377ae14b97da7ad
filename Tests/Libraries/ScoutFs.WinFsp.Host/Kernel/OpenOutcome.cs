namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>What became of a name that was opened.</summary>
public enum OpenOutcome
{
    Superseded,
    Opened,
    Created,
    Overwritten,
}

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>What to do with a name that exists, and with one that does not.</summary>
public enum Disposition
{
    Supersede,
    Open,
    Create,
    OpenIf,
    Overwrite,
    OverwriteIf,
}

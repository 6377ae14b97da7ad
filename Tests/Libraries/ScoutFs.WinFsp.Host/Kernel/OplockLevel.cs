namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>What the holder of an oplock may cache.</summary>
public enum OplockLevel
{
    None,

    /// <summary>Reads. A break needs no acknowledgement.</summary>
    Level2,

    /// <summary>Reads, writes and the handle. A break waits for an acknowledgement or the close.</summary>
    Batch,
}

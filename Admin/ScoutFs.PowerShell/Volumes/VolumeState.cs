namespace ScoutFs.PowerShell.Volumes;

/// <summary>The state of a mount.</summary>
public enum VolumeState
{
    /// <summary>A state that this version of the module does not know.</summary>
    Unknown,

    /// <summary>Opening devices, recovering, mounting.</summary>
    Starting,

    /// <summary>It can be used.</summary>
    Mounted,

    /// <summary>Self-fenced from its devices: every call fails, and the last commit remains intact.</summary>
    Isolated,

    /// <summary>Committing and unmounting.</summary>
    Stopping,
}

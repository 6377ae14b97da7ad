namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>Where one handle stands in its directory.</summary>
internal sealed class DirectoryScan
{
    /// <summary>Set by the first call; null is everything.</summary>
    public string? Pattern { get; set; }

    /// <summary>True once a call has set the pattern.</summary>
    public bool HasBegun { get; set; }

    /// <summary>The last entry that was looked at; null at the start.</summary>
    public string? Marker { get; set; }

    /// <summary>True once an entry was given: what follows ends in NO_MORE_FILES.</summary>
    public bool HasFound { get; set; }

    public void Restart()
    {
        Marker = null;
        HasFound = false;
    }
}

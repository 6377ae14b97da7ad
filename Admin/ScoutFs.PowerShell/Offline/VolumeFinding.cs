using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Offline;

/// <summary>One finding of a consistency check.</summary>
public sealed class VolumeFinding
{
    /// <summary>Reads a finding.</summary>
    internal VolumeFinding(Json finding)
    {
        Severity = finding["severity"].Text == "error" ? "Error" : "Warning";
        Invariant = finding["invariant"].Text;
        Structure = finding["structure"].Text;
        Place = finding["where"].Text;
        Description = finding["what"].Text;
        Meaning = finding["meaning"].Text;
    }

    /// <summary>Error or Warning.</summary>
    public string Severity { get; }

    /// <summary>The violated invariant, as numbered in docs/internals/format.md.</summary>
    public string Invariant { get; }

    /// <summary>The affected on-disk structure.</summary>
    public string Structure { get; }

    /// <summary>The location within that structure.</summary>
    public string Place { get; }

    /// <summary>What is wrong.</summary>
    public string Description { get; }

    /// <summary>What that means for the volume.</summary>
    public string Meaning { get; }

    /// <inheritdoc/>
    public override string ToString() => $"{Severity} {Invariant}: {Description}";
}

using System.Collections.Generic;
using System.Linq;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Scrub;

/// <summary>A corrupt block that a scrub found.</summary>
public sealed class ScrubFinding
{
    /// <summary>Reads a ScrubFinding message.</summary>
    internal ScrubFinding(Json finding)
    {
        Invariant = finding["invariant"].Text;
        Structure = finding["structure"].Text;
        Block = finding["block"].Number;
        What = finding["what"].Text;
        FirstKey = finding["firstKey"].Text;
        LastKey = finding["lastKey"].Text;
        Impact = finding["impact"].Text;
        Paths = [.. finding["paths"].Items.Select(static path => path.Text)];
        Advice = finding["advice"].Text;
    }

    /// <summary>ID of the violated invariant, such as I10.</summary>
    public string Invariant { get; }

    /// <summary>The structure that owns the block.</summary>
    public string Structure { get; }

    /// <summary>Block number, in units of 64 KiB; 0 if the structure names the place.</summary>
    public ulong Block { get; }

    /// <summary>The problem.</summary>
    public string What { get; }

    /// <summary>Smallest key in and below the block; empty if it is not part of a btree.</summary>
    public string FirstKey { get; }

    /// <summary>Largest key in and below the block.</summary>
    public string LastKey { get; }

    /// <summary>The consequence.</summary>
    public string Impact { get; }

    /// <summary>Some of the affected files, relative to the volume's root.</summary>
    public IReadOnlyList<string> Paths { get; }

    /// <summary>The next step.</summary>
    public string Advice { get; }

    /// <inheritdoc/>
    public override string ToString() => $"{Invariant} in {Structure}: {What}";
}

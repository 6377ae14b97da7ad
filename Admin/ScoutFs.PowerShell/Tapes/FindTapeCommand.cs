using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Archiver;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>Find-ScoutFsTape.</summary>
[Cmdlet(VerbsCommon.Find, "ScoutFsTape", DefaultParameterSetName = "Path")]
[OutputType(typeof(NeededCartridge))]
[System.ComponentModel.Description("Lists the cartridges that have the data of files.")]
[Example(@"Find-ScoutFsTape S:\", "Cartridges to import before a recall")]
public sealed class FindTapeCommand : ArchiverPathCmdlet
{
    private readonly List<NeededCartridge> _found = [];

    /// <summary>The store.</summary>
    [Parameter(HelpMessage = "The name of a tape store, if there are several.")]
    [ValidateNotNullOrEmpty]
    public string? Store { get; set; }

    /// <inheritdoc/>
    internal override void RunFor(string[] paths) => _found.AddRange(
        RunArchiver("tape needed", [.. Option("--store", Store), .. paths]).Select(one => new NeededCartridge(one)));

    /// <inheritdoc/>
    protected override void EndProcessing()
    {
        base.EndProcessing();
        foreach (var parts in _found.GroupBy(part => (part.Store, part.Barcode)))
            WriteObject(parts.Aggregate((sum, part) => sum.Add(part)));
    }
}

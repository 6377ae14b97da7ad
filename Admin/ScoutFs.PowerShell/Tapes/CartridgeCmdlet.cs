using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>A cmdlet for cartridges. It starts when its input has ended, so that one process serves all cartridges of a
/// store, and the cmdlet before it has released the library.</summary>
public abstract class CartridgeCmdlet : TapeCmdlet
{
    /// <summary>Cartridges are named by their barcodes.</summary>
    protected const string ByBarcode = "Barcode";

    // A command line has at most 32,767 characters on Windows, and a barcode at most 32.
    private const int MaxBarcodes = 500;

    private readonly List<(string? Store, string Barcode)> _pending = [];

    /// <summary>The cartridges.</summary>
    [Parameter(
        ParameterSetName = ByBarcode, Mandatory = true, Position = 0, ValueFromPipeline = true,
        ValueFromPipelineByPropertyName = true, HelpMessage = "Barcodes, or cartridges from another tape cmdlet.")]
    public string[] Barcode { get; set; } = [];

    /// <summary>Whether to work on a cartridge; it may prompt.</summary>
    internal virtual bool Accepts(string barcode) => true;

    /// <summary>Works on cartridges of <see cref="TapeCmdlet.Store"/>.</summary>
    internal abstract void RunFor(string[] barcodes);

    /// <inheritdoc/>
    protected override void Run() => _pending.AddRange(Barcode.Where(Accepts).Select(barcode => (Store, barcode)));

    /// <inheritdoc/>
    protected sealed override void EndProcessing()
    {
        foreach (var barcodes in _pending.Distinct().GroupBy(one => one.Store, one => one.Barcode))
        {
            Store = barcodes.Key;
            for (int done = 0; done < barcodes.Count(); done += MaxBarcodes)
                Try(Store, () => RunFor([.. barcodes.Skip(done).Take(MaxBarcodes)]));
        }
    }
}

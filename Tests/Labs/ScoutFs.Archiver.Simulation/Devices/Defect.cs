namespace ScoutFs.Archiver.Simulation.Devices;

/// <summary>A lasting failure of a drive.</summary>
internal enum Defect
{
    None,

    /// <summary>Each command except INQUIRY gets a hardware error.</summary>
    Dead,

    /// <summary>Each READ gets a medium error.</summary>
    ReadsNothing,

    /// <summary>So does each READ of a block after the label.</summary>
    ReadsOnlyLabels,

    /// <summary>Each write gets a deferred medium error.</summary>
    WritesNothing,

    /// <summary>It reports a load failure with each cartridge.</summary>
    LoadsNothing,

    /// <summary>It is of an earlier generation than the cartridges whose barcodes end in L9.</summary>
    TooOld,
}

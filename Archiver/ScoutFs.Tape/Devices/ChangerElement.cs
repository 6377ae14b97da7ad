namespace ScoutFs.Tape.Devices;

/// <summary>A slot or drive of a library.</summary>
/// <param name="Kind">Its type.</param>
/// <param name="Address">Its element address.</param>
/// <param name="IsFull">It holds a cartridge.</param>
/// <param name="Barcode">The cartridge's barcode; empty if there is none or it is unreadable.</param>
/// <param name="Source">The address that the cartridge came from, if the changer knows it.</param>
/// <param name="Serial">A drive's serial number; empty if the changer reports none.</param>
public sealed record ChangerElement(
    ElementKind Kind, int Address, bool IsFull, string Barcode, int? Source, string Serial)
{
    /// <summary>The changer says that its robot cannot reach this slot. Some changers say so of all.</summary>
    public bool IsBlocked { get; init; }
}

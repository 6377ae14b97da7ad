namespace ScoutFs.Volume.Inodes;

/// <summary>Tracks the space left in a readdir buffer, using the kernel's entry layout.</summary>
/// <param name="overheadBytes">Size of an entry without its name. The total is rounded up to 8 bytes.</param>
/// <param name="limitBytes">Size of the buffer.</param>
public struct ReaddirBudget(int overheadBytes, int limitBytes)
{
    private int _leftBytes = limitBytes;

    /// <summary>Last position to list. A new name gets the highest position, so without this limit a readdir whose
    /// caller renames each entry would never end.</summary>
    public ulong LastPos { get; init; } = ulong.MaxValue;

    /// <summary>A budget without a limit.</summary>
    public static ReaddirBudget Unlimited => new(0, int.MaxValue);

    /// <summary>Whether an entry with a name of this length fits.</summary>
    public readonly bool Fits(int nameBytes) => CostOf(nameBytes) <= _leftBytes;

    /// <summary>Charges an entry that fits to the budget.</summary>
    public void Take(int nameBytes) => _leftBytes -= CostOf(nameBytes);

    private readonly int CostOf(int nameBytes) => (nameBytes + overheadBytes + 7) & ~7;
}

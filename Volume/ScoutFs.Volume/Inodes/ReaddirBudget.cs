namespace ScoutFs.Volume.Inodes;

/// <summary>Room for the entries of a listing, as kernels lay them out.</summary>
/// <param name="overheadBytes">What an entry costs besides its name; the sum is rounded up to 8 bytes.</param>
/// <param name="limitBytes">What all entries may cost.</param>
public struct ReaddirBudget(int overheadBytes, int limitBytes)
{
    private int _leftBytes = limitBytes;

    /// <summary>Last position that is listed. Entries that are renamed meanwhile get new ones behind all others: a
    /// listing that took those as well might never end.</summary>
    public ulong LastPos { get; init; } = ulong.MaxValue;

    /// <summary>Room for any number of entries.</summary>
    public static ReaddirBudget Unlimited => new(0, int.MaxValue);

    /// <summary>Whether there is room for an entry whose name has that length.</summary>
    public readonly bool Fits(int nameBytes) => CostOf(nameBytes) <= _leftBytes;

    /// <summary>Takes room for an entry that fits.</summary>
    public void Take(int nameBytes) => _leftBytes -= CostOf(nameBytes);

    private readonly int CostOf(int nameBytes) => (nameBytes + overheadBytes + 7) & ~7;
}

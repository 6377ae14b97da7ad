using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Inodes;

/// <summary>Adds a delta to a totl total without an xattr, for repairs and tests.</summary>
/// <param name="name">The three numbers of the total.</param>
/// <param name="total">Added to the sum, modulo 2^64.</param>
/// <param name="count">Added to the count, modulo 2^64.</param>
public struct InjectTotalOperation(TotalName name, ulong total, ulong count) : IOperation
{
    /// <summary>None.</summary>
    public readonly FsError Error => FsError.None;

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        if (!context.Lock(LockRange.Totals, LockMode.WriteOnly, out var totals))
            return false;
        if (total == 0 && count == 0)
            return true;
        if (!context.Hold(isAllocating: true))
            return false;

        context.Items.AddDelta(Keys.XattrTotal(name.A, name.B, name.C), context.ItemSeq(totals), total, count);
        return true;
    }
}

/// <summary>The key of a total: the last three numbers in the names of its xattrs.</summary>
/// <param name="A">First, most significant.</param>
/// <param name="B">Second.</param>
/// <param name="C">Third.</param>
public readonly record struct TotalName(ulong A, ulong B, ulong C);

using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Blocks;

/// <summary>Distinguishes blocks that were reused during a read from corrupt blocks, which fail the same checks. A
/// reader that finds a stale block restarts from the newest roots. Failing twice with the same roots means
/// corruption.</summary>
/// <remarks>Two block references identify a set of roots. Each reader needs its own instance.</remarks>
public struct StaleCheck
{
    private BlockRef _first;
    private BlockRef _second;
    private bool _hasFailed;

    /// <summary>Records that a read from the given roots found a stale block.</summary>
    /// <param name="first">A reference that changes whenever the roots change.</param>
    /// <param name="second">A second such reference.</param>
    /// <returns>True if the block is corrupt, because the previous failure had the same roots.</returns>
    public bool IsDamage(in BlockRef first, in BlockRef second)
    {
        bool isSame = _hasFailed && _first.SameAs(first) && _second.SameAs(second);
        (_first, _second, _hasFailed) = (first, second, true);
        return isSame;
    }
}

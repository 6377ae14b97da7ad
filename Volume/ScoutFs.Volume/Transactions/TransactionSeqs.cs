using System;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Transactions;

/// <summary>The seq of the open transaction, and the one that its changes get. Guarded by the mount lock.</summary>
internal sealed class TransactionSeqs
{
    /// <summary>The transaction's own; 0 before the first.</summary>
    public ulong Trans { get; private set; }

    /// <summary>The meta_seq and data_seq that changes get: the transaction's seq, or that of one of its checkpoints or
    /// write locks.</summary>
    public ulong Change { get; private set; }

    /// <summary>Begins a transaction.</summary>
    public void Begin(ulong seq) => Change = Trans = seq;

    /// <summary>Gives later changes at least a seq that the leader has issued to this mount.</summary>
    /// <returns>False if that takes a new transaction.</returns>
    public bool TryRaise(ulong seq)
    {
        seq = Math.Max(Change, seq);

        // Agents list a transaction's uncommitted changes under one index lock.
        if (seq / FormatConstants.LockGroupSize != Trans / FormatConstants.LockGroupSize)
            return false;
        Change = seq;
        return true;
    }
}

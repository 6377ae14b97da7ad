namespace ScoutFs.Volume.Transactions;

/// <summary>What the running commit of a <see cref="Transaction"/> allows.</summary>
internal enum CommitPhase
{
    /// <summary>No commit is running.</summary>
    None,

    /// <summary>A checkpoint has begun, and still accepts changes.</summary>
    Starting,

    /// <summary>A checkpoint writes the frozen generation, while the next one accepts changes.</summary>
    Checkpoint,

    /// <summary>A commit ends the transaction. Nothing may change until the next one is open.</summary>
    Closing,
}

namespace ScoutFs.Volume.Transactions;

/// <summary>Work that ends an operation, on the attempt's thread, right after the mount lock is released.</summary>
internal interface IDeferredWork
{
    /// <summary>Does the work. It must not wait, fail or take the mount lock, whose holder may wait for it.</summary>
    void Run();
}

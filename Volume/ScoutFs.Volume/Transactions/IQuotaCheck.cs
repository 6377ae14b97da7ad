using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Transactions;

/// <summary>The kind of operation that a quota rule limits. Stored on disk; never renumber (format §10.11).</summary>
public enum QuotaOp : byte
{
    /// <summary>Creating an inode.</summary>
    Inode = 0,

    /// <summary>Writing or allocating data.</summary>
    Data = 1,
}

/// <summary>Checks whether the quota rules allow an operation. Implemented by the Quota layer.</summary>
public interface IQuotaCheck
{
    /// <summary>Checks an operation. Called with the mount lock held, before the operation holds the
    /// transaction.</summary>
    /// <param name="context">The running operation.</param>
    /// <param name="op">The kind of operation.</param>
    /// <param name="project">The project ID to charge.</param>
    /// <param name="uid">The UID to charge.</param>
    /// <param name="gid">The GID to charge.</param>
    /// <param name="error">None, QuotaExceeded or Corrupt.</param>
    /// <returns>False if the attempt must return false and be retried.</returns>
    bool Check(
        OperationContext context, QuotaOp op, ulong project, uint uid, uint gid, out FsError error);
}

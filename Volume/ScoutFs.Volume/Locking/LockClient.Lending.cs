using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Locking;

/// <summary>Locks on which somebody outside the engine relies (DESIGN.md, "Pages are lent").</summary>
public sealed partial class LockClient
{
    // A program has to wake up and touch a page before it is taken away again, and one instruction may need several.
    private static readonly TimeSpan MinLent = TimeSpan.FromMilliseconds(5);

    /// <summary>Locks that others wait for until a borrower has given back.</summary>
    public int CountTakingBack { get; private set; }

    /// <summary>Gets a lock, and keeps it from being lowered below a mode until a borrower has given back what it
    /// fetches now; takes the gate itself.</summary>
    /// <param name="range">What the lock covers.</param>
    /// <param name="mode">Read or Write.</param>
    /// <param name="borrower">The same for all loans of a mount.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    /// <returns>None with the loan, for <see cref="EndFetch"/>; Isolated or Cancelled.</returns>
    public async ValueTask<(FsError Error, PageCacheLease? Loan)> LendAsync(
        LockRange range, LockMode mode, IPageCacheLeaseHolder borrower, CancellationToken cancellationToken)
    {
        while (true)
        {
            var (error, clusterLock) = await WaitAsync(range, mode, cancellationToken);
            if (clusterLock is null)
                return (error, null);
            PageCacheLease loan;
            lock (_gate)
            {
                loan = clusterLock.Loan ??= new PageCacheLease(borrower);
                bool isOpen = !loan.IsClosed;
                if (isOpen)
                {
                    loan.Mode = Covers(loan.Mode, mode) ? loan.Mode : mode;
                    loan.FetchingCount++;

                    // Whoever came while the lock was about to go may use it again, and the borrower may wait for him.
                    if (clusterLock.InvalidationCount > 0)
                        Wake(clusterLock);
                }

                // Nothing was changed so far.
                Release(clusterLock, mode, clusterLock.DirtyTransSeq);
                if (isOpen)
                    return (FsError.None, loan);
            }

            if (await loan.Ended!.OrCancelledAsync(cancellationToken) != FsError.None)
                return (FsError.Cancelled, null);
        }
    }

    /// <summary>The borrower has what it came for, or goes without; takes the gate itself.</summary>
    /// <remarks>Until then it must wait for nothing but operations under this lock, and those for no other mount.
    /// </remarks>
    public void EndFetch(PageCacheLease loan)
    {
        lock (_gate)
        {
            Invariant.Require(loan.FetchingCount-- > 0);
            loan.UsableSince ??= _time.GetTimestamp();
        }
    }

    // Of a lock that is wanted elsewhere. It stays as it is meanwhile: giving back may take operations.
    private static bool IsLoanInTheWay(ClusterLock clusterLock) => clusterLock.Loan is { } loan
        && !Covers((LockMode)clusterLock.Invalidations.Peek().Message.NewMode, loan.Mode);

    private async Task TakeBackAsync(ClusterLock clusterLock, PageCacheLease loan)
    {
        CountTakingBack++;
        await Task.Yield();
        while (!TryClose(loan))
            await Task.Delay(MinKept, _time);
        await loan.Borrower.GiveBackAsync(clusterLock.Range);
        lock (_gate)
        {
            CountTakingBack--;
            clusterLock.Loan = null;
            StartInvalidation(clusterLock);
            Settle(clusterLock);
        }
    }

    // True: nobody fetches any more, and nobody will.
    private bool TryClose(PageCacheLease loan)
    {
        lock (_gate)
        {
            loan.IsClosed |= loan.UsableSince is { } since && _time.GetElapsedTime(since) >= MinLent;
            return loan.IsClosed && loan.FetchingCount == 0;
        }
    }
}

using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Platform.Threading;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.Dentries;

/// <summary>Holds back path walks through a directory until its stale dentries are invalidated (see
/// docs/internals/fuse.md).</summary>
/// <remarks>The kernel checks the search permission of a directory before it uses any dentry in it, and needs valid
/// attributes for that. Delaying that GETATTR lets the node release the cluster lock first and invalidate dentries
/// afterward, so no other node ever waits for a kernel lock of this one. Thread-safe.</remarks>
/// <param name="leases">The dentries that the kernel may have cached.</param>
/// <param name="host">The volume and the kernel.</param>
/// <param name="time">Clock.</param>
internal sealed class DirectoryGate(DentryLeases leases, IDentryHost host, TimeProvider time)
{
    private const int FirstPollMs = 1;
    private const int LastPollMs = 64;
    private const int RetryMs = 10;
    private const int CompareMs = 200;

    // The latest verification of each directory. The dictionary is its own lock.
    private readonly Dictionary<ulong, Task> _verifications = [];

    /// <summary>Waits until a GETATTR of an inode may be answered.</summary>
    /// <param name="ino">Any inode.</param>
    /// <param name="thread">The caller.</param>
    /// <param name="interrupted">Cancels the wait.</param>
    /// <returns>None or Cancelled. The directory may be unverified again, or still, so that the reply must not be
    /// cached.</returns>
    public ValueTask<FsError> PassAsync(ulong ino, uint thread, CancellationToken interrupted) =>
        leases.FindUnverifiedLoss(ino) is not 0 and var loss ? WaitAsync(ino, loss, thread, interrupted) : default;

    private async ValueTask<FsError> WaitAsync(ulong directory, long loss, uint thread, CancellationToken interrupted)
    {
        for (int pollMs = FirstPollMs; !leases.IsVerified(directory, loss); pollMs = Math.Min(2 * pollMs, LastPollMs))
        {
            var verification = JoinVerificationAsync(directory);
            if (await verification.EndsWithinAsync(pollMs, time))
                await verification;
            else if (interrupted.IsCancellationRequested)
                return FsError.Cancelled;

            // Such a caller may hold the inode lock that the notification waits for, and uses no more dentries.
            else if (host.IsPastPathWalk(thread))
                break;
        }

        return FsError.None;
    }

    private Task JoinVerificationAsync(ulong directory)
    {
        lock (_verifications)
        {
            if (!_verifications.TryGetValue(directory, out var verification))
                _verifications.Add(directory, verification = VerifyAsync(directory));
            return verification;
        }
    }

    private async Task VerifyAsync(ulong directory)
    {
        await Task.Yield();
        try
        {
            var (loss, all) = leases.BeginVerification(directory);
            List<Revocation> stale = [], valid = [];
            long deadlineMs = long.MaxValue;
            foreach (var (name, lease) in all)
            {
                // Each handoff empties the item cache, so comparing many names can take longer than expiring them.
                var (ino, isDirectory) = leases.NowMs < deadlineMs
                    ? await host.FindEntryAsync(directory, name)
                    : (null, true);

                // Unhashing a directory would detach the mounts below it and break getcwd(3) inside it.
                bool isStale = lease.IsUncertain || ino != lease.Ino;
                (isStale ? stale : valid).Add(new Revocation(name, lease, isStale && lease.IsFile && !isDirectory));
                deadlineMs = Math.Min(deadlineMs, leases.NowMs + CompareMs);
            }

            await RevokeAsync(directory, stale);
            leases.EndVerification(directory, loss);

            // A lock that was lost once is likely to be lost again, and each loss would cost another verification.
            _ = RevokeAsync(directory, valid);
        }
        finally
        {
            lock (_verifications)
                _ = _verifications.Remove(directory);
        }
    }

    // Ends at the latest when the dentries have timed out, even if the directory's inode lock is never released.
    private async Task RevokeAsync(ulong directory, List<Revocation> pending)
    {
        while (true)
        {
            long startedMs = leases.NowMs;
            _ = pending.RemoveAll(revocation => revocation.Lease.ExpiresMs <= startedMs);
            if (pending.Count == 0)
                return;
            var sent = host.InvalidateAsync(directory, [.. pending.Select(static one => (one.Name, one.Unhashes))]);
            if (!await sent.EndsWithinAsync(pending.Max(static one => one.Lease.ExpiresMs) - startedMs, time))
                return;
            bool[] isFound = await sent;
            var remaining = new List<Revocation>();
            for (int i = 0; i < isFound.Length; i++)
            {
                var (name, lease, unhashes) = pending[i];
                if (isFound[i] ? unhashes || startedMs >= lease.RenewableUntilMs : startedMs >= lease.HiddenUntilMs)
                    leases.OnRevoked(directory, name, lease);
                else
                    remaining.Add(pending[i]);
            }

            pending = remaining;
            if (pending.Count > 0)
                await Task.Delay(TimeSpan.FromMilliseconds(RetryMs + (pending.Count / 10)), time);
        }
    }

    private readonly record struct Revocation(byte[] Name, DentryLease Lease, bool Unhashes);
}

using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Locking;

/// <summary>Operations on share modes.</summary>
public static class ShareModeExtensions
{
    private const int DenialShift = 3;
    private const int MaxPauseMs = 100;

    // The pauses up to this one add up to a quarter of a second.
    private const int LastClosePauseMs = 128;

    /// <summary>Whether either set of bits denies an access of the other.</summary>
    public static bool ConflictsWith(this ShareBits left, ShareBits right) =>
        (((int)left >> DenialShift) & (int)right) != 0 || (((int)right >> DenialShift) & (int)left) != 0;

    /// <summary>Acquires a claim, and retries briefly if a Linux node may be the cause of a refusal. Its daemon learns
    /// of a close, or of a program's exit, only after the call has returned.</summary>
    /// <returns>As <see cref="IShareModes.AcquireAsync"/>.</returns>
    public static async ValueTask<FsError> AcquireAfterClosesAsync(
        this IShareModes shares, ShareClaim claim, TimeProvider time, CancellationToken cancellationToken)
    {
        for (int pauseMs = 1; ; pauseMs *= 2)
        {
            var error = await shares.AcquireAsync(claim, cancellationToken);
            if (error != FsError.WouldBlock || pauseMs > LastClosePauseMs
                || shares.FindHolder(claim.Key).Bits is not (ShareBits.Writes or ShareBits.DeniesWriting))
            {
                return error;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(pauseMs), time, CancellationToken.None);
        }
    }

    /// <summary>Acquires a claim whose conflicting claims are held only briefly, and retries until they are gone.
    /// </summary>
    /// <returns>None, after which the caller must release the claim; Isolated; Cancelled.</returns>
    public static async ValueTask<FsError> AcquireWhenFreeAsync(
        this IShareModes shares, ShareClaim claim, TimeProvider time, CancellationToken cancellationToken)
    {
        for (int pauseMs = 1; ; pauseMs = Math.Min(2 * pauseMs, MaxPauseMs))
        {
            var error = await shares.AcquireAsync(claim, cancellationToken);
            if (error != FsError.WouldBlock)
                return error;
            await Task.Delay(TimeSpan.FromMilliseconds(pauseMs), time, CancellationToken.None);
            if (cancellationToken.IsCancellationRequested)
                return FsError.Cancelled;
        }
    }
}

using System;
using System.Collections.Generic;
using System.Threading;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.Operations;

/// <summary>Recognizes the kernel's retry of a failed readahead on behalf of the same thread.</summary>
/// <remarks>
/// <para>Readahead fails if it would have to wait for a recall. The kernel then requests only what its caller needs:
/// usually one page, or a whole folio on kernels with large folios. The retry is the same thread's next read inside the
/// failed range. Failing it too would return an error to the application.</para>
/// <para>Readahead of a single page looks like a demand read, and waits. If the agent fails that recall, the kernel
/// retries once, and must get the same error instead of another wait. Thread-safe.</para>
/// </remarks>
/// <param name="time">Clock.</param>
internal sealed class ReadaheadRetries(TimeProvider time)
{
    // Bounds the entries that exited threads leave behind.
    private const int MaxThreads = 1 << 16;

    // The kernel retries as soon as the caller runs again. A later read is a new attempt by the application, which must
    // request a recall.
    private const int SameReadMs = 500;

    private readonly Lock _mutex = new();
    private readonly Dictionary<uint, (ulong Ino, ulong Offset, ulong End)> _byThread = [];
    private readonly Dictionary<uint, (ulong Ino, ulong Offset, FsError Error, long Time)> _failures = [];
    private volatile bool _hasAny;
    private volatile bool _hasFailures;

    /// <summary>Whether a read of offline data is a retry, which must wait. Otherwise it is recorded as
    /// failed.</summary>
    /// <param name="thread">The caller's thread ID.</param>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="length">Bytes.</param>
    public bool IsWanted(uint thread, ulong ino, ulong offset, uint length)
    {
        ulong end = offset + length;
        lock (_mutex)
        {
            if (_byThread.Remove(thread, out var refused) && refused.Ino == ino
                && refused.Offset <= offset && end <= refused.End)
            {
                return true;
            }

            if (_byThread.Count >= MaxThreads)
                _byThread.Clear();
            _byThread[thread] = (ino, offset, end);
            _hasAny = true;
            return false;
        }
    }

    /// <summary>Clears a thread's entry when it makes a demand read of one page.</summary>
    /// <returns>True if its readahead failed before, so that this is the kernel's last attempt.</returns>
    public bool Forget(uint thread)
    {
        if (!_hasAny)
            return false;
        lock (_mutex)
        {
            bool wasRefused = _byThread.Remove(thread);
            _hasAny = _byThread.Count > 0;
            return wasRefused;
        }
    }

    /// <summary>Records that the agent failed the recall for a single-page read.</summary>
    public void AddFailure(uint thread, ulong ino, ulong offset, FsError error)
    {
        lock (_mutex)
        {
            if (_failures.Count >= MaxThreads)
                _failures.Clear();
            _failures[thread] = (ino, offset, error, time.GetTimestamp());
            _hasFailures = true;
        }
    }

    /// <summary>Whether this read is the kernel's retry of one whose recall has just failed.</summary>
    public bool TakeFailure(uint thread, ulong ino, ulong offset, out FsError error)
    {
        error = FsError.None;
        if (!_hasFailures)
            return false;
        lock (_mutex)
        {
            bool isFound = _failures.Remove(thread, out var failure);
            _hasFailures = _failures.Count > 0;
            error = failure.Error;
            return isFound && failure.Ino == ino && failure.Offset == offset
                && time.GetElapsedTime(failure.Time).TotalMilliseconds < SameReadMs;
        }
    }
}

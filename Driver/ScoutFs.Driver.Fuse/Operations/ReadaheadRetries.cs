using System;
using System.Collections.Generic;
using System.Threading;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.Operations;

/// <summary>Reads that were refused, and for which the kernel comes again on behalf of the same caller.</summary>
/// <remarks>
/// <para>Reads ahead are refused where they would have to wait for the archive. After that the kernel asks again for
/// what its caller really wants. Mostly that is a single page, but kernels whose cache has larger pieces ask for a
/// whole piece. It is known by coming next from the same thread, inside the range that was refused: refused again, it
/// would be an error for the reader.</para>
/// <para>A read ahead of a single page looks like one that is wanted, and waits. When the archive ends that with an
/// error, the kernel asks once more, and must get the same error instead of another wait. Any thread.</para>
/// </remarks>
internal sealed class ReadaheadRetries
{
    // Threads that ended leave theirs behind.
    private const int MaxThreads = 1 << 16;

    // The kernel comes again at once; later it is a new try of the program.
    private const int SameReadMs = 100;

    private readonly Lock _latch = new();
    private readonly Dictionary<uint, (ulong Ino, ulong Offset, ulong End)> _byThread = [];
    private readonly Dictionary<uint, (ulong Ino, ulong Offset, FsError Error, long Time)> _failures = [];
    private volatile bool _hasAny;
    private volatile bool _hasFailures;

    /// <summary>Whether a read that cannot be served at once is wanted, and must wait; else it is refused.</summary>
    /// <param name="thread">Id of the caller's thread.</param>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="length">Bytes.</param>
    public bool IsWanted(uint thread, ulong ino, ulong offset, uint length)
    {
        ulong end = offset + length;
        lock (_latch)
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

    /// <summary>A thread has asked for the page that it wants.</summary>
    /// <returns>Whether it was refused before, so that this is the kernel's last question.</returns>
    public bool Forget(uint thread)
    {
        if (!_hasAny)
            return false;
        lock (_latch)
        {
            bool wasRefused = _byThread.Remove(thread);
            _hasAny = _byThread.Count > 0;
            return wasRefused;
        }
    }

    /// <summary>The archive has ended a read of a single page with an error.</summary>
    public void AddFailure(uint thread, ulong ino, ulong offset, FsError error)
    {
        lock (_latch)
        {
            if (_failures.Count >= MaxThreads)
                _failures.Clear();
            _failures[thread] = (ino, offset, error, Environment.TickCount64);
            _hasFailures = true;
        }
    }

    /// <summary>Whether the kernel repeats a read that the archive has just ended with an error.</summary>
    public bool TakeFailure(uint thread, ulong ino, ulong offset, out FsError error)
    {
        error = FsError.None;
        if (!_hasFailures)
            return false;
        lock (_latch)
        {
            bool isFound = _failures.Remove(thread, out var failure);
            _hasFailures = _failures.Count > 0;
            error = failure.Error;
            return isFound && failure.Ino == ino && failure.Offset == offset
                && Environment.TickCount64 - failure.Time < SameReadMs;
        }
    }
}

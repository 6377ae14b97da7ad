using System.Collections.Generic;
using System.Linq;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>The locks that programs hold on parts of one file. Nobody but the driver knows of them.</summary>
internal sealed class ByteRangeLocks
{
    private readonly List<(OpenFile Owner, long Offset, long Length, bool IsExclusive)> _locks = [];

    public bool IsEmpty => _locks.Count == 0;

    /// <summary>Takes a lock unless another is in the way.</summary>
    public bool TryAdd(OpenFile owner, long offset, long length, bool isExclusive)
    {
        lock (_locks)
        {
            if (_locks.Any(other => Meets(other.Offset, other.Length, offset, length) &&
                    (isExclusive || other.IsExclusive)))
                return false;
            _locks.Add((owner, offset, length, isExclusive));
            return true;
        }
    }

    /// <summary>Gives back exactly such a lock; false when there is none.</summary>
    public bool TryRemove(OpenFile owner, long offset, long length)
    {
        lock (_locks)
        {
            int at = _locks.FindIndex(
                held => held.Owner == owner && held.Offset == offset && held.Length == length);
            if (at >= 0)
                _locks.RemoveAt(at);
            return at >= 0;
        }
    }

    public void RemoveAll(OpenFile owner)
    {
        lock (_locks)
            _locks.RemoveAll(held => held.Owner == owner);
    }

    /// <summary>Exclusive locks keep all others out, shared ones all writers.</summary>
    public bool Allow(OpenFile file, long offset, long length, bool isWrite)
    {
        lock (_locks)
        {
            return !_locks.Any(held => Meets(held.Offset, held.Length, offset, length) &&
                (held.IsExclusive ? held.Owner != file : isWrite));
        }
    }

    private static bool Meets(long offset, long length, long otherOffset, long otherLength)
        => offset < otherOffset + otherLength && otherOffset < offset + length;
}

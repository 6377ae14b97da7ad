using System.Threading;

namespace ScoutFs.Volume.Primitives;

/// <summary>A value under a seqlock: it has one writer at a time, and its readers write no shared memory.</summary>
/// <typeparam name="T">The value.</typeparam>
internal struct SeqLocked<T>
    where T : struct
{
    // Odd while the value is being written.
    private long _sequence;
    private T _value;

    /// <summary>Copies the value. Returns false if the copy may be torn.</summary>
    public readonly bool TryRead(out T value)
    {
        long sequence = Volatile.Read(in _sequence);
        value = _value;
        Volatile.ReadBarrier();
        return sequence % 2 == 0 && Volatile.Read(in _sequence) == sequence;
    }

    /// <summary>Replaces the value.</summary>
    public void Write(in T value)
    {
        Volatile.Write(ref _sequence, _sequence + 1);
        Volatile.WriteBarrier();
        _value = value;
        Volatile.Write(ref _sequence, _sequence + 1);
    }
}

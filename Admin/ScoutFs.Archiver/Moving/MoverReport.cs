using System;
using System.Collections.Generic;
using System.Threading;
using ScoutFs.Volume.Offline;

namespace ScoutFs.Archiver.Moving;

/// <summary>What a mover has done, and what people should know. Any thread.</summary>
internal sealed class MoverReport
{
    private static readonly TimeSpan Repeat = TimeSpan.FromMinutes(10);

    private readonly Lock _latch = new();
    private readonly TimeProvider _time;
    private readonly Action<string> _say;

    // Guarded by _latch.
    private readonly Dictionary<string, long> _said = new(StringComparer.Ordinal);

    // Interlocked.
    private long _countSeen;
    private long _countCopied;
    private long _bytesCopied;
    private long _countReleased;
    private long _bytesReleased;
    private long _countRecalled;
    private long _bytesRecalled;

    /// <summary>Makes one.</summary>
    /// <param name="time">When something was said last.</param>
    /// <param name="say">Shows a sentence.</param>
    public MoverReport(TimeProvider time, Action<string> say) => (_time, _say) = (time, say);

    /// <summary>Changes that were read from the volume's index.</summary>
    public long CountSeen => Volatile.Read(ref _countSeen);

    /// <summary>Files whose contents were copied.</summary>
    public long CountCopied => Volatile.Read(ref _countCopied);

    /// <summary>Bytes that were copied.</summary>
    public long BytesCopied => Volatile.Read(ref _bytesCopied);

    /// <summary>Files that were released.</summary>
    public long CountReleased => Volatile.Read(ref _countReleased);

    /// <summary>Bytes that became free.</summary>
    public long BytesReleased => Volatile.Read(ref _bytesReleased);

    /// <summary>Recalls that were served.</summary>
    public long CountRecalled => Volatile.Read(ref _countRecalled);

    /// <summary>Bytes that came back.</summary>
    public long BytesRecalled => Volatile.Read(ref _bytesRecalled);

    /// <summary>Counts changes that were read.</summary>
    public void See(int count) => Interlocked.Add(ref _countSeen, count);

    /// <summary>Counts bytes on their way.</summary>
    public void Copy(int bytes) => Interlocked.Add(ref _bytesCopied, bytes);

    /// <summary>Counts a file that was copied.</summary>
    public void FinishCopy() => Interlocked.Increment(ref _countCopied);

    /// <summary>Counts a file that was released.</summary>
    public void Release(ulong bytes)
    {
        _ = Interlocked.Increment(ref _countReleased);
        _ = Interlocked.Add(ref _bytesReleased, (long)bytes);
    }

    /// <summary>Counts a recall.</summary>
    public void Recall(ulong bytes)
    {
        _ = Interlocked.Increment(ref _countRecalled);
        _ = Interlocked.Add(ref _bytesRecalled, (long)bytes);
    }

    /// <summary>Says something; the same sentence once in ten minutes.</summary>
    public void Say(string sentence)
    {
        lock (_latch)
        {
            long now = _time.GetTimestamp();
            if (_said.TryGetValue(sentence, out long last) && _time.GetElapsedTime(last, now) < Repeat)
                return;
            if (_said.Count > 1000)
                _said.Clear();
            _said[sentence] = now;
        }

        _say(NameText.Escape(sentence));
    }
}

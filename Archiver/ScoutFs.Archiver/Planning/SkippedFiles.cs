using System;
using System.Collections.Generic;

namespace ScoutFs.Archiver.Planning;

/// <summary>Files that could not be released, and that the next passes leave out. Thread-safe.</summary>
/// <remarks>No change of a file shows that its directory was unpinned or moved, or that a store has caught up. So all
/// are examined again after a time that grows with their number, which bounds the share of that work.</remarks>
internal sealed class SkippedFiles(TimeProvider time)
{
    // Fewer are examined in each pass.
    private const int MinFiles = 1000;

    // About 10 MB, for up to 16 million files. Further ones are not remembered.
    private const int MaxWords = 1 << 18;
    private const int WordBits = 64;

    private static readonly TimeSpan DelayPerFile = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan MaxDelay = TimeSpan.FromHours(1);

    // A sparse bitmap of inode numbers. It guards all fields.
    private readonly Dictionary<ulong, ulong> _words = [];
    private int _count;
    private long? _since;

    /// <summary>Whether a file is to be left out.</summary>
    public bool Contains(ulong ino)
    {
        lock (_words)
            return (_words.GetValueOrDefault(ino / WordBits) & BitOf(ino)) != 0;
    }

    /// <summary>Remembers a file.</summary>
    public void Add(ulong ino)
    {
        lock (_words)
        {
            if (_words.Count == MaxWords || Contains(ino))
                return;
            _words[ino / WordBits] = _words.GetValueOrDefault(ino / WordBits) | BitOf(ino);
            _count++;
        }
    }

    /// <summary>Starts a pass, and forgets all files if they are due.</summary>
    /// <param name="isUrgent">The volume is nearly full, which shortens the delay to a tenth.</param>
    /// <returns>Whether it has forgotten them.</returns>
    public bool BeginPass(bool isUrgent)
    {
        lock (_words)
        {
            _since ??= time.GetTimestamp();
            var age = time.GetElapsedTime(_since.Value) * (isUrgent ? 10 : 1);
            if (_count >= MinFiles && age < DelayPerFile * _count && age < MaxDelay)
                return false;
            _words.Clear();
            (_count, _since) = (0, null);
            return true;
        }
    }

    private static ulong BitOf(ulong ino) => 1UL << (int)(ino % WordBits);
}

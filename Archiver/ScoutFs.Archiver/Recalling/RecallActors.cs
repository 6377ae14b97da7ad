using System.Collections.Generic;
using System.Threading;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Recalling;

/// <summary>Remembers who has last waited for each of the recent files. Thread-safe.</summary>
internal sealed class RecallActors
{
    private const int MaxFiles = 50_000;

    private readonly Lock _mutex = new();

    // Guarded by _mutex. The older half is forgotten when the newer one is full.
    private Dictionary<ulong, Actor> _newer = [];
    private Dictionary<ulong, Actor> _older = [];

    /// <summary>Notes a wait.</summary>
    public void Note(ulong ino, Actor actor)
    {
        lock (_mutex)
        {
            if (_newer.Count == MaxFiles)
                (_older, _newer) = (_newer, []);

            // A process that has just stopped waiting is listed without its name.
            _newer[ino] = actor is { User: "", Program: "" } ? Find(ino) ?? actor : actor;
        }
    }

    /// <summary>Who has waited for a file, or for whom it is read ahead; null if that is unknown.</summary>
    public Actor? Find(ulong ino)
    {
        lock (_mutex)
            return _newer.GetValueOrDefault(ino) ?? _older.GetValueOrDefault(ino);
    }
}

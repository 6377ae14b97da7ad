using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Archiver.Settings;

namespace ScoutFs.Archiver.Planning;

/// <summary>In which order waiting programs are served.</summary>
/// <remarks>
/// Programs that the configuration names first come first, then others, then those that it names last. Among equals it
/// is the turn of the program for which least is being done, and of what has waited longest: a program that reads all
/// there is does not keep others out.
/// Contract: no clock, one thread at a time.
/// </remarks>
internal sealed class RecallQueue
{
    private readonly RecallSettings _settings;
    private readonly Dictionary<string, OfProgram> _programs = new(StringComparer.Ordinal);
    private readonly HashSet<(ulong Ino, ulong Piece)> _known = [];

    // Asked for while they were being served. They may have been released again behind the recall's back.
    private readonly Dictionary<(ulong Ino, ulong Piece), RecallRequest> _again = [];
    private readonly HashSet<(ulong Ino, ulong Piece)> _running = [];

    /// <summary>An empty one.</summary>
    public RecallQueue(RecallSettings settings) => _settings = settings;

    /// <summary>Recalls that wait for their turn.</summary>
    public int WaitingCount { get; private set; }

    /// <summary>Recalls that were taken and have not ended.</summary>
    public int RunningCount => _running.Count;

    /// <summary>Adds what somebody waits for. What others wait for already is served once for all of them.</summary>
    public void Add(RecallRequest request)
    {
        if (!_known.Add((request.Ino, request.Piece)))
        {
            if (_running.Contains((request.Ino, request.Piece)))
                _again[(request.Ino, request.Piece)] = request;
            return;
        }

        if (!_programs.TryGetValue(request.Program, out var program))
            _programs.Add(request.Program, program = new OfProgram(RankOf(request.Program)));
        program.Waiting.Enqueue(request, (request.SinceMs, request.Ino, request.Piece));
        WaitingCount++;
    }

    /// <summary>The next one whose turn it is.</summary>
    /// <returns>Null when there is none, or the limits are reached.</returns>
    public RecallRequest? Take()
    {
        if (_running.Count >= _settings.ParallelCount)
            return null;
        var next = _programs.Values
            .Where(program => program.Waiting.Count > 0 && program.RunningCount < _settings.CountPerProgram)
            .MinBy(program => (program.Rank, program.RunningCount, program.Waiting.Peek().SinceMs));
        if (next is null)
            return null;
        var request = next.Waiting.Dequeue();
        next.RunningCount++;
        WaitingCount--;
        _ = _running.Add((request.Ino, request.Piece));
        return request;
    }

    /// <summary>Notes that a recall has ended, well or not: it can come again.</summary>
    public void End(RecallRequest request)
    {
        var program = _programs[request.Program];
        program.RunningCount--;
        if (program.RunningCount == 0 && program.Waiting.Count == 0)
            _ = _programs.Remove(request.Program);
        _ = _known.Remove((request.Ino, request.Piece));
        _ = _running.Remove((request.Ino, request.Piece));
        if (_again.Remove((request.Ino, request.Piece), out var again))
            Add(again);
    }

    private int RankOf(string program)
    {
        if (_settings.First.Contains(program, StringComparer.OrdinalIgnoreCase))
            return 0;
        return _settings.Last.Contains(program, StringComparer.OrdinalIgnoreCase) ? 2 : 1;
    }

    private sealed class OfProgram(int rank)
    {
        public int Rank { get; } = rank;

        public int RunningCount { get; set; }

        public PriorityQueue<RecallRequest, (long SinceMs, ulong Ino, ulong Piece)> Waiting { get; } = new();
    }
}

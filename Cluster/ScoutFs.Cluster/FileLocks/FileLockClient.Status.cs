using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.FileLocks;

/// <content>Describes the locks, the waits and their scope for administrators.</content>
public sealed partial class FileLockClient
{
    // Guarded by _mutex.
    private readonly Dictionary<ulong, TaskCompletionSource<FileLockMessage>> _questions = [];
    private string _limitation = "";

    /// <summary>Called with <see cref="Limitation"/> when it changes, with the session's lock held; must not block. Set
    /// before the first connection.</summary>
    public Action<string> LimitationChanged { get; set; } = static _ => { };

    /// <summary>Whether the most recently greeted leader supports file locks.</summary>
    public bool IsServed
    {
        get
        {
            lock (_mutex)
                return _isServed;
        }
    }

    /// <summary>A message that says why locks do not exclude all mounts; empty if they do.</summary>
    public string Limitation
    {
        get
        {
            lock (_mutex)
                return _limitation;
        }
    }

    /// <summary>The number of locks that this mount's applications hold, and of their calls that wait.</summary>
    public (int Held, int Waiting) Count()
    {
        lock (_mutex)
            return (_files.Values.Sum(static file => file.Locks.Count), ListWaiting().Count());
    }

    /// <summary>Lists the waiting calls with what they wait for, and then the held locks.</summary>
    /// <param name="maxCount">Maximum number of entries.</param>
    /// <param name="cancellationToken">Ends the wait for the leader's explanations; the list is still returned.</param>
    public async Task<List<FileLockEntry>> ListAsync(int maxCount, CancellationToken cancellationToken)
    {
        var entries = new List<FileLockEntry>();
        var asked = new List<(int Index, Task<FileLockMessage> Answer)>();
        lock (_mutex)
        {
            foreach (var call in ListWaiting().Take(maxCount))
            {
                bool isHere = call.Id == 0;
                if (!isHere && _port.IsConnected)
                    asked.Add((entries.Count, AskAsync(call)));
                entries.Add(isHere && call.File.TryFindConflict(call.Lock, out var holder)
                    ? new FileLockEntry(call.Lock, FileLockWait.Holder, holder)
                    : new FileLockEntry(call.Lock, FileLockWait.Leader, default));
            }

            var held = _files.Values.SelectMany(static file => file.Locks).Take(maxCount - entries.Count);
            entries.AddRange(held.Select(static one => new FileLockEntry(one, FileLockWait.None, default)));
        }

        foreach (var (index, answer) in asked)
        {
            _ = await answer.OrCancelledAsync(cancellationToken);
            if (answer.IsCompleted && await answer is { Wait: not FileLockWait.None } reason)
                entries[index] = entries[index] with { Wait = reason.Wait, Blocker = reason.Lock };
        }

        return entries;
    }

    private IEnumerable<FileLockRequest> ListWaiting() => _files.Values.SelectMany(static file => file.Waiters)
        .Concat(_sent.Values.Where(static call => call.Op != FileLockOp.Reduce && !call.IsCancelled));

    private Task<FileLockMessage> AskAsync(FileLockRequest call)
    {
        var question = new TaskCompletionSource<FileLockMessage>(TaskCreationOptions.RunContinuationsAsynchronously);
        _questions.Add(Send(new FileLockMessage(FileLockOp.Explain, call.Lock) { Argument = call.Id }), question);
        return question.Task;
    }

    private void EndQuestions()
    {
        foreach (var question in _questions.Values)
            question.SetResult(default);
        _questions.Clear();
    }

    private void SetScope(bool isServed, ulong unawareCount)
    {
        const string cause = "the leader runs the Linux module or an earlier release.";
        _isServed = isServed;
        string mounts = unawareCount == 1
            ? "1 mount that runs"
            : string.Create(CultureInfo.InvariantCulture, $"{unawareCount} mounts that run");
        string limitation = (isServed, IsStrict) switch
        {
            (false, true) => $"File locks are refused (ENOLCK): {cause} If no other node locks the same files, mount "
                + "with file_locks=auto.",
            (false, false) => "File locks apply only within this node: " + cause,
            _ when unawareCount > 0 => $"File locks do not exclude {mounts} the Linux module or an earlier release.",
            _ => "",
        };
        if (limitation != _limitation)
            LimitationChanged(_limitation = limitation);
    }
}

using System.Collections.Generic;
using System.Globalization;
using System.Threading.Tasks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Model;

/// <summary>Remembers every state of a model since the last sync, and judges what a crash has left.</summary>
/// <remarks>
/// After a crash a volume must equal the model after some operation: the last one that was synced, or a later one.
/// States before the last sync are forgotten.
/// </remarks>
public sealed class CrashJudge
{
    private readonly List<ModelState> _states = [];
    private readonly Dictionary<ulong, (ulong Id, long Number)> _syncedData = [];
    private AgentMemory _agent = AgentMemory.Empty;
    private long _firstNumber;

    /// <summary>Starts with a state that is durable.</summary>
    public CrashJudge(ModelState durable) => _states.Add(durable);

    private CrashJudge(CrashJudge other)
    {
        _states.AddRange(other._states);
        _firstNumber = other._firstNumber;
        _agent = other._agent;
        _syncedData = new Dictionary<ulong, (ulong Id, long Number)>(other._syncedData);
    }

    /// <summary>Operations so far.</summary>
    public long CountOperations => _firstNumber + _states.Count - 1;

    /// <summary>Operations that must survive a crash.</summary>
    public long CountDurable => _firstNumber;

    /// <summary>Another operation has changed the model, or is about to be done when the power may go.</summary>
    public void Add(ModelState state) => _states.Add(state);

    /// <summary>Everything up to now is durable.</summary>
    public void Sync() => SyncTo(CountOperations);

    /// <summary>Everything up to an operation is durable: what was done when a sync began, once it has ended.</summary>
    public void SyncTo(long operationCount)
    {
        Invariant.Require(operationCount >= _firstNumber && operationCount <= CountOperations);
        _states.RemoveRange(0, (int)(operationCount - _firstNumber));
        _firstNumber = operationCount;
    }

    /// <summary>An archive agent has learnt versions of files as they are now.</summary>
    public void Remember(FsAnswer answer) => _agent = _agent.With(answer.Seen, _states[^1], answer.SeenSeq);

    /// <summary>The contents of a file are durable, as they are now.</summary>
    /// <param name="id">The file.</param>
    /// <param name="ino">Its inode number.</param>
    public void SyncData(ulong id, ulong ino) => _syncedData[ino] = (id, CountOperations);

    /// <summary>Remembers this moment, while the judge goes on.</summary>
    public CrashJudge Snapshot() => new(this);

    /// <summary>Looks at disks that nobody has mounted: whether they are sound, and hold an allowed state.</summary>
    /// <param name="subject">What is on them.</param>
    /// <param name="world">The disks.</param>
    /// <returns>What is wrong, or null; operations that survived, -1 when something is wrong.</returns>
    public async Task<(string? Failure, long Survived)> CheckAsync(ICrashSubject subject, CrashWorld world)
    {
        if (await subject.CheckAsync(world) is { } damage)
            return (damage, -1);
        var found = await subject.ReadAsync(world);
        string? difference = Judge(found, out long survived) ?? _agent.Judge(found) ?? JudgeData(found, survived);
        return (difference, survived);
    }

    /// <summary>Judges what was found after a crash.</summary>
    /// <param name="found">The volume.</param>
    /// <param name="survived">Operations that survived.</param>
    /// <returns>What is wrong, or null.</returns>
    public string? Judge(ModelState found, out long survived)
    {
        ModelComparison? nearest = null;
        survived = -1;
        for (int i = _states.Count - 1; i >= 0; i--)
        {
            var options = new ModelComparisonOptions { Later = _states.GetRange(i + 1, _states.Count - i - 1) };
            var comparison = ModelComparison.Compare(_states[i], found, options);
            if (comparison.Difference is null)
            {
                survived = _firstNumber + i;
                return null;
            }

            if (nearest is null || comparison.Progress > nearest.Progress)
            {
                nearest = comparison;
                survived = _firstNumber + i;
            }
        }

        string text = string.Create(
            CultureInfo.InvariantCulture,
            $"The volume equals no state between operation {_firstNumber}, which was synced, and {CountOperations}. "
            + $"Nearest to it is that after operation {survived}, but {nearest!.Difference}.");
        survived = -1;
        return text;
    }

    // Where everything else is as it was before an fdatasync, the file must have the names that it had then, and the
    // data that it had then or later.
    private string? JudgeData(ModelState found, long survived)
    {
        foreach (var (ino, (id, number)) in _syncedData)
        {
            if (number <= survived)
                continue;
            int first = (int)(number - _firstNumber);
            var links = _states[(int)(survived - _firstNumber)].Find(id)?.Links ?? [];
            if (_states[first].Find(id)?.Links.RemoveAll(links.Contains) is [var lost, ..])
                return $"Inode {ino}, whose contents were synced after operation {number}, has lost the name {lost}.";
            if (found.Find(ino) is not { } inode)
                continue;
            var later = _states.GetRange(first + 1, _states.Count - first - 1);
            if (ModelComparison.ContentsDifference(_states[first].Find(id), inode, later) is { } difference)
                return $"Inode {ino}, whose contents were synced after operation {number}: {difference}";
        }

        return null;
    }
}

using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Testing.Model;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Nodes;

/// <summary>A program that works in a directory of its own, now on this node and now on that, and judges it.</summary>
/// <remarks>
/// While all nodes live, each answer must be the model's. When one dies, whatever was done on it since its last sync
/// may be lost, but only as a whole later part; everything that was done elsewhere must stay. So the caller remembers
/// what it did, and afterwards looks for the part that explains both the answers and the volume.
/// </remarks>
internal sealed class ClusterCaller
{
    private const int StayPerMille = 700;

    private readonly ClusterWorld _world;
    private readonly WorkloadProfile _profile;
    private readonly Prng _prng;
    private readonly int _number;
    private readonly List<Step> _steps = [];
    private ModelState _start = null!;
    private ModelFs _model = null!;
    private Workload _workload = null!;
    private FileSystemDriver _driver = null!;
    private ClusterMember? _member;
    private ulong _ids;
    private int _lostBefore;

    // Of all ends that may have been lost, the one that explains most.
    private (int Steps, string Text) _nearest;

    /// <summary>Creates a caller.</summary>
    /// <param name="world">Where it works.</param>
    /// <param name="profile">What it does.</param>
    /// <param name="prng">Decides everything.</param>
    /// <param name="number">Number among the callers.</param>
    public ClusterCaller(ClusterWorld world, WorkloadProfile profile, Prng prng, int number)
    {
        _world = world;
        _profile = profile;
        _prng = prng;
        _number = number;
    }

    /// <summary>Name of its directory in the root.</summary>
    public string HomeName => string.Create(CultureInfo.InvariantCulture, $"caller{_number}");

    /// <summary>Cancels some of its operations; null: none.</summary>
    public Cancellations? Cancellations { get; init; }

    /// <summary>Operations that were canceled.</summary>
    public long Canceled { get; private set; }

    /// <summary>Operations done.</summary>
    public long Done { get; private set; }

    /// <summary>Operations that were lost with their nodes.</summary>
    public long Lost { get; private set; }

    /// <summary>What it waits for at present, for messages.</summary>
    public string Doing { get; private set; } = "";

    /// <summary>Begins to work on what is there.</summary>
    /// <param name="volume">The whole volume.</param>
    public void Start(ModelState volume)
    {
        ulong home = volume.Find(ModelState.RootId)!.Entries[HomeName].Id;
        _start = HomeOf(volume);
        _model = new ModelFs(_start);

        // No number of an inode, nor anybody else's id.
        _ids++;
        ulong firstId = (1UL << 60) + ((ulong)_number << 50) + (_ids << 32);
        _workload = new Workload(_prng.Fork($"work {_ids}"), _profile, ModelState.RootId, firstId);
        _workload.Adopt(_start);
        _driver = new FileSystemDriver(null!, home);
        _steps.Clear();
        _lostBefore = _world.CountLost;
    }

    /// <summary>Does operations until it has enough, or until its node dies under one.</summary>
    /// <param name="operationCount">How many.</param>
    /// <param name="pausePerMille">Share of operations after which some seconds pass, in thousandths.</param>
    /// <param name="clock">Orders ends of operations of all callers.</param>
    /// <returns>What was wrong, or null.</returns>
    public async Task<string?> RunAsync(int operationCount, int pausePerMille, Func<long> clock)
    {
        for (int i = 0; i < operationCount; i++)
        {
            if (_prng.NextInt32(1000) < pausePerMille)
                await Task.Delay(TimeSpan.FromMilliseconds(_prng.NextInt32(4000)), _world.Time);
            while (!_world.Living.Any())
                await Task.Delay(TimeSpan.FromMilliseconds(100), _world.Time);
            var op = _workload.Next(_model.State);
            if (!_model.Knows(op))
                continue;
            if (_member is not { IsUsable: true } || _prng.NextInt32(1000) >= StayPerMille)
            {
                var living = _world.Living.ToArray();
                _member = living[_prng.NextInt32(living.Length)];
            }

            long canceled = Canceled;
            string? failure = await StepAsync(op, _member, clock, Cancellations?.Arm(_member) ?? default);
            if (Canceled > canceled)
                failure ??= await RetryElsewhereAsync(op, _member, clock);
            if (failure is not null || IsUnanswered)
                return failure;
        }

        return null;
    }

    /// <summary>Closes what is open on nodes that live.</summary>
    public async Task CloseAsync()
    {
        Doing = "closing files";
        if (_world.CountLost == _lostBefore)
            await _driver.CloseAllAsync();
        _ = _model.CloseAll();
        Doing = "";
    }

    /// <summary>Compares what is on the volume after all nodes that live have synced.</summary>
    /// <param name="volume">The whole volume.</param>
    /// <returns>What is wrong, or null.</returns>
    public string? Judge(ModelState volume)
    {
        var found = HomeOf(volume);
        if (_steps.TrueForAll(static step => !step.Member.IsGone))
        {
            return ModelComparison.Compare(_model.State, found, ModelComparisonOptions.Exact).Difference is { } wrong
                ? Describe(wrong)
                : null;
        }

        var dead = _steps.Select(static step => step.Member).Where(static member => member.IsGone).Distinct().ToArray();
        var kept = new Dictionary<ClusterMember, int>();
        var later = new List<ModelState>();
        foreach (var member in dead)
            kept[member] = _steps.Count(step => step.Member == member);
        _nearest = (-1, "");
        if (Replay(kept, found, [], later) is null || Search(dead, 0, kept, found, later))
            return null;
        return Describe(
            $"no lost end of what was done on {string.Join(", ", dead.Select(static member => member.Name))} explains "
            + $"what is left. {_nearest.Text}");
    }

    private bool IsUnanswered => _steps is [.., { Answer: null }];

    // A canceled operation has changed nothing. Whatever it has left on its node must not hide a later change.
    private async Task<string?> RetryElsewhereAsync(FsOp op, ClusterMember first, Func<long> clock)
    {
        var others = _world.Living.Where(member => member != first).ToArray();
        if (others.Length == 0 || _prng.NextInt32(2) == 0)
            return null;
        string? failure = await StepAsync(op, others[_prng.NextInt32(others.Length)], clock, default);
        ulong? id = op switch
        {
            WriteOp write => write.Id,
            TruncateOp truncate => truncate.Id,
            PunchOp punch => punch.Id,
            _ => null,
        };
        if (failure is not null || IsUnanswered || !first.IsUsable || id is null)
            return failure;
        var read = new ReadOp(id.Value, 0, _profile.MaxFileBytes);
        return _model.Knows(read) ? await StepAsync(read, first, clock, default) : null;
    }

    // From the end: usually little is lost.
    private bool Search(
        ClusterMember[] dead,
        int index,
        Dictionary<ClusterMember, int> kept,
        ModelState found,
        List<ModelState> later)
    {
        if (index == dead.Length)
        {
            if (Replay(kept, found, later, null) is not null)
                return false;
            Lost += dead.Sum(member => _steps.Count(step => step.Member == member) - kept[member]);
            return true;
        }

        var member = dead[index];
        int all = _steps.Count(step => step.Member == member);
        int synced = _steps.Count(step => step.Member == member && step.Answer is not null
            && step.End <= member.SyncedTo);
        for (int count = all; count >= synced; count--)
        {
            kept[member] = count;
            if (Search(dead, index + 1, kept, found, later))
                return true;
        }

        return false;
    }

    private string? Replay(
        Dictionary<ClusterMember, int> kept,
        ModelState found,
        IReadOnlyList<ModelState> later,
        List<ModelState>? states)
    {
        int steps = 0;
        var model = new ModelFs(_start);
        var earlier = new List<ModelState> { _start };
        var done = new Dictionary<ClusterMember, int>();
        string? wrong = null;
        foreach (var step in _steps)
        {
            steps += wrong is null ? 1 : 0;
            if (kept.TryGetValue(step.Member, out int most))
            {
                int count = done.GetValueOrDefault(step.Member);
                done[step.Member] = count + 1;
                if (count >= most)
                    continue;
            }

            if (!model.Knows(step.Op))
            {
                if (step.Answer is { Error: FsError.None } && step.Op is not (SyncOp or SyncDataOp or OpenOp)
                    && !IsAboutRemoved(step.Op, earlier))
                {
                    wrong ??= $"{step} spoke of something that was lost, and succeeded";
                }

                continue;
            }

            var expected = model.Apply(step.Op, step.Time);
            states?.Add(model.State);
            earlier.Add(model.State);

            // What was overwritten in place may be there in part.
            if (step.Answer is { } answer && step.Op is not ReadOp && expected.DifferenceTo(answer) is { } difference)
                wrong ??= $"{step}: {difference}";
            if (wrong is not null && states is null)
                break;
        }

        _ = model.CloseAll();
        wrong ??= ModelComparison.Compare(
            model.State, found, new ModelComparisonOptions { Later = later, Earlier = earlier }).Difference;
        if (wrong is not null && steps > _nearest.Steps)
        {
            var left = kept.Select(static pair => $"{pair.Value} operations of {pair.Key.Name}");
            _nearest = (steps, $"With {string.Join(", ", left)}: {wrong}");
        }

        return wrong;
    }

    // An inode whose other names were lost is there for a while after its last one was removed.
    private static bool IsAboutRemoved(FsOp op, List<ModelState> earlier) =>
        op is not (MakeOp or TmpfileOp or LinkOp or RemoveOp or RenameOp or ExchangeOp)
            && earlier.Exists(state => new ModelFs(state).Knows(op));

    private async Task<string?> StepAsync(
        FsOp op, ClusterMember member, Func<long> clock, CancellationToken cancellationToken)
    {
        (_driver.Fs, _driver.Token) = (member.Node!.Fs, cancellationToken);
        long begin = clock();
        var step = new Step(op, member, _world.Time.GetUtcNow());
        _steps.Add(step);
        Doing = $"{step} since {_world.Time.GetUtcNow() - Simulation.SimTime.Start}";
        var call = _driver.ApplyAsync(op);
        step.Time = _driver.StartedAt;
        _ = await Task.WhenAny(call, member.Gone);
        _driver.Token = default;
        Doing = "";
        if (member.IsGone)
            return null;
        var answer = await call;
        if (answer.Error == FsError.Isolated)
        {
            member.EndIsolated();
            return null;
        }

        // One that was canceled, or failed with its disk, has done nothing.
        bool isCanceled = answer.Error == FsError.Cancelled && cancellationToken.IsCancellationRequested;
        Canceled += isCanceled ? 1 : 0;
        if (isCanceled || answer.IsUnsupported || (answer.Error == FsError.Io && _world.Faults.Failed > 0))
        {
            _steps.RemoveAt(_steps.Count - 1);
            return null;
        }

        step.Answer = answer;
        step.End = clock();
        Done++;
        if (op is SyncOp && answer.Error == FsError.None)
            member.SyncedTo = Math.Max(member.SyncedTo, begin);
        var expected = _model.Apply(op, step.Time);
        _world.CheckLocks();
        if (_world.CountLost > _lostBefore)
            return null;
        return expected.DifferenceTo(answer) is { } difference ? Describe($"{step}: {difference}") : null;
    }

    // Its directory as the root of a file system, and nothing else.
    private ModelState HomeOf(ModelState volume)
    {
        ulong home = volume.Find(ModelState.RootId)!.Entries[HomeName].Id;
        var root = volume.Find(home)! with { Id = ModelState.RootId, Links = [] };
        var found = ImmutableDictionary.CreateBuilder<ulong, ModelInode>();
        found.Add(root.Id, root);
        var open = new Stack<ModelInode>([root]);
        while (open.TryPop(out var directory))
        {
            foreach (var entry in directory.Entries.Values)
            {
                if (found.ContainsKey(entry.Id))
                    continue;
                var inode = volume.Find(entry.Id)!;
                inode = inode with
                {
                    Links =
                    [
                        .. inode.Links.Select(link =>
                            link.Directory == home ? link with { Directory = ModelState.RootId } : link),
                    ],
                };
                found.Add(entry.Id, inode);
                if (inode.IsDirectory)
                    open.Push(inode);
            }
        }

        return new ModelState(found.ToImmutable());
    }

    private string Describe(string what) =>
        $"{HomeName}: {what}\nLast operations:\n  {string.Join("\n  ", _steps.TakeLast(60))}";

    private sealed class Step(FsOp op, ClusterMember member, DateTimeOffset at)
    {
        public FsOp Op => op;

        public ClusterMember Member => member;

        public ModelTime Time { get; set; }

        public FsAnswer? Answer { get; set; }

        public long End { get; set; }

        public override string ToString() => string.Create(
            CultureInfo.InvariantCulture,
            $"{(at - Simulation.SimTime.Start).TotalSeconds:f3} {member.Name}: {op.Describe()} "
            + $"{(Answer is null ? "unanswered" : Answer.Error)}");
    }
}

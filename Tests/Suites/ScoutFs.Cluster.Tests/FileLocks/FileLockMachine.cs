using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.FileLocks;
using ScoutFs.Cluster.Tests.Clusters;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.FileLocks;

/// <summary>Makes random lock calls while connections break, leaders change and a node dies. The model is one mode per
/// owner and byte.</summary>
internal sealed class FileLockMachine(SimCluster cluster, SimMember[] nodes, ulong seed)
{
    private const int Files = 2;
    private const int Bytes = 6;
    private const int Calls = 1500;

    private static readonly CancellationToken None = CancellationToken.None;

    private readonly Prng _prng = new(seed);
    private readonly HashSet<FileLockResult> _seen = [];

    // Each node has two processes and two open files with flock.
    private readonly Owner[] _owners =
    [
        .. nodes.SelectMany(static node => Enumerable.Range(0, 4).Select(
            id => new Owner(node, (ulong)id, id < 2 ? FileLockKind.Posix : FileLockKind.Flock))),
    ];

    private ulong _lastProbe = Files;

    private IEnumerable<Owner> Living => _owners.Where(static owner => !owner.Node.IsDead);

    /// <summary>One call at a time: every result must be that of the model.</summary>
    public async Task CompareAsync()
    {
        var owner = _owners[0];
        for (int call = 0; call < Calls; call++)
        {
            // Runs of one owner, and of read locks, earn delegations.
            if (owner.Node.IsDead || OneIn(call / 100 % 2 == 0 ? 2 : 60))
                owner = Pick(Living.ToArray());
            var wanted = Draw(owner, mayWrite: call / 150 % 3 != 2);
            if (wanted.Mode == FileLockMode.None)
            {
                await owner.Locks.UnlockAsync(wanted);
                owner.Set(wanted);
                await SettleAsync(owner);
            }
            else
            {
                await CompareCallAsync(owner, wanted, isTest: owner.Kind == FileLockKind.Posix && OneIn(4));
            }

            if (OneIn(100))
                await DisturbAsync();
            if (call == Calls / 2)
                await KillOneAsync();
        }

        Assert.That(_seen, Is.EquivalentTo(new[] { FileLockResult.Granted, FileLockResult.Conflict }));
    }

    /// <summary>All owners at once, with waits and signals: no two may hold conflicting locks, every wait must end, and
    /// nothing may be left over.</summary>
    public async Task ContendAsync()
    {
        var faults = FailAsync();
        var work = _owners.ToDictionary(static owner => owner, owner => WorkAsync(owner, faults));
        await faults;
        await Task.WhenAll(Living.Select(owner => work[owner]));
        Assert.That(work.Values.Where(static task => task.IsFaulted), Is.Empty);
        Assert.That(_seen, Is.SupersetOf(new[] { FileLockResult.Conflict, FileLockResult.Cancelled }));
        foreach (var owner in Living)
            await SettleAsync(owner);
        foreach (var owner in Living)
        {
            for (ulong ino = 0; ino < Files; ino++)
            {
                var (result, holder) = await owner.Locks.TestAsync(owner.Whole(ino, FileLockMode.Write), None);
                Assert.That(result, Is.EqualTo(FileLockResult.Granted), $"{holder} is left over");
            }
        }
    }

    // An unlock does not wait for a broken connection. This call does, behind it.
    private async Task SettleAsync(Owner owner) =>
        _ = await owner.Locks.TestAsync(owner.Whole(++_lastProbe, FileLockMode.Read), None);

    private async Task CompareCallAsync(Owner owner, FileLock wanted, bool isTest)
    {
        if (!isTest)
            owner.BeginUpgrade(wanted);
        bool isFree = !FindConflicts(owner, wanted).Any();
        var (result, holder) = await (isTest
            ? owner.Locks.TestAsync(wanted, None)
            : owner.Locks.LockAsync(wanted, waits: isFree && OneIn(2), None));
        _ = _seen.Add(result);
        Assert.That(result, Is.EqualTo(isFree ? FileLockResult.Granted : FileLockResult.Conflict), $"{wanted}");
        if (isFree && !isTest)
            owner.Set(wanted);
        if (isFree)
            return;

        // The reported lock is a whole run of one mode.
        var other = FindConflicts(owner, wanted).Single(one => one.Id == holder.Owner && one.Locks.Rid == holder.Rid);
        var modes = other.Modes[wanted.Ino];
        Assert.That(holder.Overlaps(wanted) && holder.Pid == other.Id + 100, Is.True, $"{holder}");
        Assert.That(modes[(int)holder.Start..((int)holder.End + 1)], Is.All.EqualTo(holder.Mode));
        Assert.That(modes.ElementAtOrDefault((int)holder.Start - 1), Is.Not.EqualTo(holder.Mode));
        Assert.That(modes.ElementAtOrDefault((int)holder.End + 1), Is.Not.EqualTo(holder.Mode));
    }

    private async Task WorkAsync(Owner owner, Task faults)
    {
        while (!faults.IsCompleted && !owner.Node.IsDead)
        {
            // Only POSIX waits are checked for deadlock, so flock takes one file at a time.
            for (int i = owner.Kind == FileLockKind.Posix ? 1 + _prng.NextInt32(3) : 1; i > 0; i--)
            {
                await TakeAsync(owner, Draw(owner, mayWrite: true));
                await PauseAsync(OneIn(100) ? 1500 : 10);
            }

            // Only what the owner knows of, so that a lock that was granted to a canceled call would be left over.
            foreach (var held in owner.ListHeld().ToList())
                await TakeAsync(owner, held with { Mode = FileLockMode.None });
            await PauseAsync(seed % 3 == 0 ? 400 : 20);
        }
    }

    private async Task TakeAsync(Owner owner, FileLock wanted)
    {
        // A lock may be weakened as soon as the call begins.
        owner.Weaken(wanted);
        if (wanted.Mode == FileLockMode.None)
        {
            await owner.Locks.UnlockAsync(wanted);
            return;
        }

        using var signal = new CancellationTokenSource(
            OneIn(3) ? TimeSpan.FromMilliseconds(_prng.NextInt32(20)) : Timeout.InfiniteTimeSpan, cluster.Time);
        var (result, _) = await owner.Locks.LockAsync(wanted, waits: !OneIn(4), signal.Token);
        _ = _seen.Add(result);
        if (result != FileLockResult.Granted || owner.Node.IsDead)
            return;
        Assert.That(FindConflicts(owner, wanted), Is.Empty, $"{wanted}");
        owner.Set(wanted);
    }

    private async Task FailAsync()
    {
        for (int i = 0; i < 30; i++)
        {
            await PauseAsync(300);
            await DisturbAsync();
            if (i == 15 && seed % 2 == 0)
                await KillOneAsync();
        }
    }

    private async Task DisturbAsync()
    {
        SimMember[] living = [.. nodes.Where(static node => !node.IsDead)];
        if (OneIn(4) && Array.Find(living, static node => node.Node.IsLeading) is { } leader)
            _ = await leader.Node.HandOverAsync(null, None);
        else
            cluster.Network.Break(Pick(living).Network);
    }

    // The model keeps the dead node's locks until its fence, so an early release is a conflict.
    private async Task KillOneAsync()
    {
        var victim = Pick(nodes);
        victim.Kill();
        while (!IsFenced(victim))
            await PauseAsync(500);
        await Task.Delay(TimeSpan.FromSeconds(3), cluster.Time);
    }

    private bool IsFenced(SimMember node) => cluster.Fences.Exists(fence => fence.Rid == node.Node.Rid);

    private IEnumerable<Owner> FindConflicts(Owner owner, FileLock wanted) => _owners.Where(other =>
        other != owner && other.Kind == owner.Kind && !IsFenced(other.Node)
        && other.Modes[wanted.Ino][(int)wanted.Start..((int)wanted.End + 1)].Any(mode =>
            mode == FileLockMode.Write || (mode == FileLockMode.Read && wanted.Mode == FileLockMode.Write)));

    private FileLock Draw(Owner owner, bool mayWrite)
    {
        var mode = (FileLockMode)Math.Max(0, _prng.NextInt32(mayWrite ? 4 : 3) - 1);
        var whole = owner.Whole(_prng.NextUInt64(Files), mode);
        ulong start = _prng.NextUInt64(Bytes);
        return owner.Kind == FileLockKind.Flock
            ? whole
            : whole with { Start = start, End = start + _prng.NextUInt64(Bytes - start) };
    }

    private bool OneIn(int count) => _prng.NextInt32(count) == 0;

    private T Pick<T>(T[] from) => from[_prng.NextInt32(from.Length)];

    private Task PauseAsync(int maxMs) => Task.Delay(TimeSpan.FromMilliseconds(_prng.NextInt32(maxMs)), cluster.Time);

    private sealed record Owner(SimMember Node, ulong Id, FileLockKind Kind)
    {
        public FileLockMode[][] Modes { get; } =
            [.. Enumerable.Range(0, Files).Select(static _ => new FileLockMode[Bytes])];

        public FileLockClient Locks => Node.Node.FileLocks;

        public FileLock Whole(ulong ino, FileLockMode mode) => new(ino, Kind, mode, 0, Bytes - 1, Id, (uint)Id + 100);

        public void Set(FileLock range) =>
            Array.Fill(Modes[range.Ino], range.Mode, (int)range.Start, (int)(range.End - range.Start + 1));

        public void Weaken(FileLock range)
        {
            BeginUpgrade(range);
            for (ulong i = range.Start; i <= range.End; i++)
            {
                if (range.Mode == FileLockMode.None || Modes[range.Ino][i] > range.Mode)
                    Modes[range.Ino][i] = range.Mode;
            }
        }

        // flock drops a shared lock first.
        public void BeginUpgrade(FileLock range)
        {
            if (Kind == FileLockKind.Flock && range.Mode > Modes[range.Ino][0])
                Set(range with { Mode = FileLockMode.None });
        }

        public IEnumerable<FileLock> ListHeld() =>
            from ino in Enumerable.Range(0, Files)
            from at in Enumerable.Range(0, Kind == FileLockKind.Flock ? 1 : Bytes)
            where Modes[ino][at] != FileLockMode.None
            let whole = Whole((ulong)ino, Modes[ino][at])
            select Kind == FileLockKind.Flock ? whole : whole with { Start = (ulong)at, End = (ulong)at };
    }
}

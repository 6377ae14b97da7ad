using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Tests.Fuse.Dentries;

/// <summary>A model of shared directories, each under its own cluster lock, with the history of every name.</summary>
internal sealed class ModelVolume(TimeProvider time, Prng random)
{
    /// <summary>The directories.</summary>
    public static readonly ulong[] Directories = [FormatConstants.LockGroupSize, 2 * FormatConstants.LockGroupSize];

    private readonly Dictionary<(ulong, byte), List<(long Step, ulong Ino)>> _history = [];
    private readonly Dictionary<ulong, ClusterLock> _locks =
        Directories.ToDictionary(ino => ino, _ => new ClusterLock());

    private ulong _lastIno;

    /// <summary>Clock.</summary>
    public TimeProvider Time => time;

    /// <summary>Number of changes so far.</summary>
    public long Step { get; private set; }

    /// <summary>In this model, every other inode is a directory.</summary>
    public static bool IsDirectory(ulong ino) => ino != 0 && ino % 2 == 0;

    /// <summary>Allocates an inode number.</summary>
    public ulong NewIno() => ++_lastIno;

    /// <summary>Returns the inode of a name; 0 if there is none.</summary>
    public ulong Get(ulong directory, byte name) => HistoryOf(directory, name)[^1].Ino;

    /// <summary>Changes a name.</summary>
    public void Set(ulong directory, byte name, ulong ino) => HistoryOf(directory, name).Add((++Step, ino));

    /// <summary>Whether a name has referred to an inode at any time since a step.</summary>
    public bool HasHad(ulong directory, byte name, ulong ino, long sinceStep)
    {
        var history = HistoryOf(directory, name);
        return history.Skip(history.FindLastIndex(change => change.Step <= sinceStep)).Any(change => change.Ino == ino);
    }

    /// <summary>Suspends a thread, mostly briefly, and sometimes for longer than a lock handoff takes.</summary>
    public async Task PreemptAsync() => await Task.Delay(
        TimeSpan.FromMilliseconds(random.NextInt32(16) == 0 ? random.NextInt32(100) : random.NextInt32(2)), time);

    /// <summary>Returns when a node holds the locks of directories. It keeps them until its next await.</summary>
    public async Task<T> UnderLocksAsync<T>(ModelNode node, bool writes, ulong[] directories, Func<T> operation)
    {
        while (Array.Find(directories, ino => !_locks[ino].Allows(node, writes)) is not 0 and var missing)
            await TransferAsync(node, missing, writes);
        return operation();
    }

    private async Task TransferAsync(ModelNode node, ulong directory, bool writes)
    {
        var wanted = _locks[directory];
        _ = await wanted.Transfer.EnterAsync(default);
        await PreemptAsync();
        wanted.Writer = wanted.Writer == node ? node : null;
        foreach (var holder in wanted.Holders.Where(holder => writes && holder != node).ToArray())
        {
            _ = wanted.Holders.Remove(holder);
            await holder.ReleaseAsync(directory);
        }

        if (!wanted.Holders.Contains(node))
            wanted.Holders.Add(node);
        wanted.Writer = writes ? node : wanted.Writer;
        wanted.Transfer.Leave();
    }

    private List<(long Step, ulong Ino)> HistoryOf(ulong directory, byte name)
    {
        if (!_history.TryGetValue((directory, name), out var history))
            _history.Add((directory, name), history = [(0, 0)]);
        return history;
    }

    private sealed class ClusterLock
    {
        public AsyncMutex Transfer { get; } = new();

        public List<ModelNode> Holders { get; } = [];

        public ModelNode? Writer { get; set; }

        public bool Allows(ModelNode node, bool writes) => writes ? Writer == node : Holders.Contains(node);
    }
}

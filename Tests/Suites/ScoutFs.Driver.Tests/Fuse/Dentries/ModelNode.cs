using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.Dentries;

namespace ScoutFs.Driver.Tests.Fuse.Dentries;

/// <summary>The choices of a model run.</summary>
[Flags]
public enum ModelTraits
{
    /// <summary>The product's design, on Linux 6.18, as root.</summary>
    None = 0,

    /// <summary>The notification looks for a positive dentry before it locks the directory, as in Linux 6.19.</summary>
    FindsOnlyPositive = 1,

    /// <summary>The daemon cannot read kernel stacks.</summary>
    HasNoStacks = 2,

    /// <summary>A wrong design: dentries are invalidated before the cluster lock is released.</summary>
    InvalidatesFirst = 4,

    /// <summary>A wrong design: GETATTR does not wait for the invalidation.</summary>
    HasNoGate = 8,
}

/// <summary>A model of the Linux VFS and FUSE client on one node, served by the real leases and gate.</summary>
/// <remarks>A thread can be preempted before each request is handled and before each reply is processed.</remarks>
internal sealed class ModelNode : IDentryHost
{
    /// <summary>The timeout of attributes and positive dentries.</summary>
    public const int ValidSec = 10;

    private readonly ModelVolume _volume;
    private readonly ModelTraits _traits;
    private readonly DentryLeases _leases;
    private readonly DirectoryGate _gate;
    private readonly Dictionary<ulong, ModelDirectory> _directories =
        ModelVolume.Directories.ToDictionary(ino => ino, _ => new ModelDirectory());

    private readonly HashSet<uint> _pastPathWalk = [];
    private readonly List<long> _unfinished = [];
    private long _renameCount;
    private uint _lastThread;

    /// <summary>Creates a node without locks.</summary>
    public ModelNode(ModelVolume volume, ModelTraits traits, int quietMs)
    {
        _volume = volume;
        _traits = traits;
        _leases = new DentryLeases(volume.Time, quietMs, ValidSec);
        _gate = new DirectoryGate(_leases, this, volume.Time);
    }

    /// <summary>Number of lookups that needed no request.</summary>
    public int HitCount { get; private set; }

    /// <summary>The last step that a call must see. This node's own changes need be visible only when their replies
    /// have been processed.</summary>
    public long VisibleStep => _unfinished.Append(_volume.Step).Min();

    /// <summary>stat(2); returns the inode, or 0. Null in the documented race with a rename of a replaced file.
    /// </summary>
    public async Task<ulong?> StatAsync(ulong directory, byte name)
    {
        long renameCount = _renameCount;
        await CheckPermissionAsync(directory, isWalking: true);
        await _volume.PreemptAsync();
        var dentry = await FindAsync(directory, name, isLocked: false, isForced: false);
        return dentry.MisplacedByRename > renameCount ? null : dentry.Ino;
    }

    /// <summary>An exclusive create.</summary>
    public async Task CreateAsync(ulong directory, byte name)
    {
        var cached = await LockParentAsync(directory);
        var dentry = await FindAsync(directory, name, isLocked: true, isForced: true);
        if (dentry.Ino == 0)
        {
            await CheckPermissionAsync(directory, isWalking: false);
            var (ino, seconds) = await RequestAsync(writes: true, [directory], Create, Record);
            (dentry.Ino, dentry.UntilMs) = (ino, After(seconds));
            if (ino == 0)
                cached.Unhash(name, dentry);
        }

        cached.Unlock();

        ulong Create()
        {
            if (_volume.Get(directory, name) != 0)
                return 0;
            _volume.Set(directory, name, _volume.NewIno());
            return _volume.Get(directory, name);
        }

        int Record(ulong ino, long receivedMs)
        {
            if (ino != 0)
                return Grant(directory, name, ino, DentrySource.Creation, receivedMs);
            _leases.OnDiscarded(directory, [name]);
            return 0;
        }
    }

    /// <summary>unlink(2).</summary>
    public async Task UnlinkAsync(ulong directory, byte name)
    {
        var cached = await LockParentAsync(directory);
        var dentry = await FindAsync(directory, name, isLocked: true, isForced: false);
        if (dentry.Ino != 0)
        {
            await CheckPermissionAsync(directory, isWalking: false);
            _ = await RequestAsync(writes: true, [directory], () => Remove(directory, name), Record);
            cached.Unhash(name, dentry);
        }

        cached.Unlock();

        int Record(ulong ino, long receivedMs)
        {
            if (ino != 0)
                _leases.OnDiscarded(directory, [name]);
            return 0;
        }
    }

    /// <summary>rename(2) to another name.</summary>
    public async Task RenameAsync(ulong from, byte name, ulong to, byte newName)
    {
        ulong[] parents = [.. new[] { from, to }.Distinct().Order()];
        foreach (ulong parent in parents)
            await CheckPermissionAsync(parent, isWalking: true);
        foreach (ulong parent in parents)
            await _directories[parent].LockAsync(isExclusive: true);
        var source = await FindAsync(from, name, isLocked: true, isForced: false);
        if (source.Ino != 0)
        {
            _ = await FindAsync(to, newName, isLocked: true, isForced: true);
            foreach (ulong parent in parents)
                await CheckPermissionAsync(parent, isWalking: false);
            var (ino, _) = await RequestAsync(writes: true, parents, Rename, Record);
            _directories[from].Unhash(name, source);
            if (ino != 0)
                _directories[to].Dentries[newName] = source;
            if (ino != 0 && ino != source.Ino)
                source.MisplacedByRename = ++_renameCount;
        }

        foreach (ulong parent in parents)
            _directories[parent].Unlock();

        ulong Rename()
        {
            ulong ino = Remove(from, name);
            if (ino != 0)
                _volume.Set(to, newName, ino);
            return ino;
        }

        int Record(ulong ino, long receivedMs)
        {
            if (ino != 0 && _leases.OnRenamed(from, [name], to, [newName], isExchange: false, receivedMs))
                Array.ForEach(parents, InvalidateAttributes);
            return 0;
        }
    }

    /// <summary>What the daemon does before it releases a cluster lock.</summary>
    public async Task ReleaseAsync(ulong directory)
    {
        await _volume.PreemptAsync();
        _leases.OnLockLost([directory]);
        await _volume.PreemptAsync();
        InvalidateAttributes(directory);
        if (_traits.HasFlag(ModelTraits.InvalidatesFirst))
        {
            _ = await InvalidateAsync(
                directory, [.. _directories[directory].Dentries.Keys.Select(name => (new[] { name }, true))]);
        }
    }

    /// <inheritdoc/>
    public async ValueTask<(ulong? Ino, bool IsDirectory)> FindEntryAsync(ulong directory, byte[] name)
    {
        ulong ino = await _volume.UnderLocksAsync(this, false, [directory], () => _volume.Get(directory, name[0]));
        return (ino, ModelVolume.IsDirectory(ino));
    }

    /// <inheritdoc/>
    public async Task<bool[]> InvalidateAsync(ulong directory, (byte[] Name, bool Unhashes)[] entries)
    {
        var cached = _directories[directory];
        bool[] isFound = new bool[entries.Length];
        for (int i = 0; i < entries.Length; i++)
        {
            byte name = entries[i].Name[0];
            await _volume.PreemptAsync();
            bool isPositive = cached.Dentries.GetValueOrDefault(name) is { Ino: not 0 };
            if (_traits.HasFlag(ModelTraits.FindsOnlyPositive) && !isPositive)
                continue;
            await cached.LockAsync(isExclusive: true);
            if (cached.Dentries.TryGetValue(name, out var dentry))
            {
                isFound[i] = true;
                dentry.UntilMs = 0;
                if (entries[i].Unhashes)
                    cached.Unhash(name, dentry);
            }

            cached.Unlock();
        }

        return isFound;
    }

    /// <inheritdoc/>
    public bool IsPastPathWalk(uint thread) =>
        !_traits.HasFlag(ModelTraits.HasNoStacks) && _pastPathWalk.Contains(thread);

    private long After(int seconds) => seconds == 0 ? 0 : _leases.NowMs + (seconds * 1000L);

    private ulong Remove(ulong directory, byte name)
    {
        ulong ino = _volume.Get(directory, name);
        _volume.Set(directory, name, 0);
        return ino;
    }

    private void InvalidateAttributes(ulong directory)
    {
        _directories[directory].AttributesUntilMs = 0;
        _directories[directory].AttributeVersion++;
    }

    private async Task<ModelDirectory> LockParentAsync(ulong directory)
    {
        await CheckPermissionAsync(directory, isWalking: true);
        await _directories[directory].LockAsync(isExclusive: true);
        return _directories[directory];
    }

    private async Task CheckPermissionAsync(ulong directory, bool isWalking)
    {
        var cached = _directories[directory];
        if (cached.AttributesUntilMs > _leases.NowMs)
            return;
        long version = cached.AttributeVersion;
        uint thread = ++_lastThread;
        if (!isWalking)
            _ = _pastPathWalk.Add(thread);
        if (!_traits.HasFlag(ModelTraits.HasNoGate))
            _ = await _gate.PassAsync(directory, thread, default);
        var (_, seconds) = await RequestAsync(
            writes: false, [directory], () => 0, (_, _) => _leases.FindUnverifiedLoss(directory) == 0 ? ValidSec : 0);
        if (cached.AttributeVersion == version)
            cached.AttributesUntilMs = After(seconds);
    }

    // A revalidation takes no lock. Any other lookup shares the inode lock, and excludes lookups of the same name.
    private async Task<ModelDentry> FindAsync(ulong directory, byte name, bool isLocked, bool isForced)
    {
        var cached = _directories[directory];
        if (cached.Dentries.TryGetValue(name, out var dentry))
        {
            if (!isForced && dentry.UntilMs > _leases.NowMs)
            {
                HitCount++;
                return dentry;
            }

            if (dentry.Ino != 0 && await LookUpAsync(directory, name, DentrySource.Revalidation) is var (ino, seconds)
                && ino == dentry.Ino)
            {
                dentry.UntilMs = After(seconds);
                return dentry;
            }

            cached.Unhash(name, dentry);
        }

        if (!isLocked)
            await cached.LockAsync(isExclusive: false);
        while (!cached.InLookup.Add(name))
            await Task.Delay(TimeSpan.FromMilliseconds(5), _volume.Time);
        if (!cached.Dentries.TryGetValue(name, out dentry) || dentry.UntilMs <= _leases.NowMs)
        {
            _ = cached.Dentries.Remove(name);
            var found = await LookUpAsync(directory, name, DentrySource.Lookup);
            cached.Dentries[name] = dentry = new ModelDentry { Ino = found.Ino, UntilMs = After(found.Seconds) };
        }

        _ = cached.InLookup.Remove(name);
        if (!isLocked)
            cached.Unlock();
        return dentry;
    }

    private Task<(ulong Ino, int Seconds)> LookUpAsync(ulong directory, byte name, DentrySource source) => RequestAsync(
        writes: false,
        [directory],
        () => _volume.Get(directory, name),
        (ino, receivedMs) => Grant(directory, name, ino, source, receivedMs));

    private int Grant(ulong directory, byte name, ulong ino, DentrySource source, long receivedMs) =>
        _leases.Grant(directory, [name], new DentryReply(ino, ModelVolume.IsDirectory(ino), source, receivedMs));

    // The cluster lock can be lost between the operation, its recording, and the kernel's use of the reply.
    private async Task<(ulong Ino, int Seconds)> RequestAsync(
        bool writes, ulong[] directories, Func<ulong> operation, Func<ulong, long, int> record)
    {
        await _volume.PreemptAsync();
        long receivedMs = _leases.NowMs;
        long step = 0;
        ulong ino = await _volume.UnderLocksAsync(this, writes, directories, () =>
        {
            if (writes)
                _unfinished.Add(step = _volume.Step);
            return operation();
        });
        await _volume.PreemptAsync();
        int seconds = record(ino, receivedMs);
        await _volume.PreemptAsync();
        if (writes)
            _ = _unfinished.Remove(step);
        return (ino, seconds);
    }
}

using System;
using System.Buffers;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Archiver.Simulation.Oracles;
using ScoutFs.Archiver.Simulation.Scheduling;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Simulation.Hosts;

/// <summary>The calls of one process to a <see cref="SimStore"/>, and their faults.</summary>
internal sealed class StoreConnection(Invocation command, SimStore store) : ITieredStore
{
    public static readonly TimeSpan RehydrationTime = TimeSpan.FromHours(15);

    private static readonly TimeSpan HangDuration = TimeSpan.FromMinutes(6);

    public string Name => store.Name;

    private World World => command.World;

    public IObjectWriter Create(string key, long expectedBytes) => new Writer(this, key);

    // Most failures are reads of objects that do not exist. A faulted task costs much less than a throw.
    public Task<Stream> OpenAsync(string key, long offset, long? length, CancellationToken cancellationToken)
    {
        return TryAsync().Unwrap();

        async Task<Task<Stream>> TryAsync()
        {
            var fault = await BeginAsync("read", key, cancellationToken);
            if (Find(key, fault, offset, length) is not { } found)
                return Task.FromException<Stream>(new StoreException($"{Name} has no {key}.", isMissing: true));
            if (StateOf(found).Tier == BlobTier.Archive)
            {
                command.HasMetColdMetadata |= !ManualRecovery.IsFileData(key);
                return Task.FromException<Stream>(new StoreException($"{key} is archived.") { IsCold = true });
            }

            _ = command.Opened.Add(found);
            int end = (int)Math.Min(found.Stored.Length, offset + (length ?? int.MaxValue));
            return Task.FromResult<Stream>(new Reader(found, (int)Math.Min(offset, end), end, () =>
            {
                command.DamageMet.Add((store, key, found));
                if (found.IsUnreadable)
                    throw new StoreException($"Cannot read {key} of {Name}: bad sector.") { IsUnreadable = true };
            }));
        }
    }

    public async Task<long?> FindLengthAsync(string key, CancellationToken cancellationToken)
    {
        var found = Find(key, await BeginAsync("stat", key, cancellationToken));

        // This is all that a release checks of a cold copy.
        if (store.IsCold(key))
            _ = command.Opened.Add(found!);
        return found?.Stored.Length;
    }

    // Damage to a bucket or a cold directory stands for an overwrite by another program, so it changes the version.
    public async Task<Assessment?> AssessAsync(string key, CancellationToken cancellationToken)
    {
        if (Find(key, await BeginAsync("stat", key, cancellationToken)) is not { } found)
            return null;

        // This is all that a release checks of a copy with evidence.
        if (!store.IsDirectory)
            _ = command.Opened.Add(found);
        var (fault, caveat) = key == StoreMark.Key && store is { HidesRule: false, Rule: { } rule }
            ? BucketRule.Judge([new("rule", rule.Prefix, rule.Deletes)], "")
            : default;
        fault ??= store.Rule?.Expires(key) == true ? BucketRule.DescribeExpiry("rule", key) : null;
        return new Assessment(found.Stored.Length, $"{found.Version}.{found.DamagedAt}", fault)
        {
            IsCold = StateOf(found).Tier != BlobTier.Hot,
            IsChecksummed = !store.IsDirectory,
            IsExpiring = fault is not null,
            Caveat = caveat,
        };
    }

    public async IAsyncEnumerable<StoredObject> ListAsync(
        string folder, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var fault = await BeginAsync("list", folder, cancellationToken);
        var changes = ChangesOf("list", folder);
        if (fault == Fault.Missing && changes.LastOrDefault(change => store[change.Key] is not null).Key is { } newest)
            World.Damage(store, newest, fault);
        var found = store.List(folder).ToList();
        command.ListedCount += found.Count;
        if (fault == Fault.Stale)
        {
            var (key, before) = changes.Last();
            _ = found.RemoveAll(entry => entry.Key == key);
            if (before is not null)
                found.Add(new(key, before));
        }

        // A directory has no order.
        if (World.Choices.Percent(50))
            found.Reverse();
        foreach (var (key, value) in found)
            yield return new(key, value.Stored.Length) { NeedsRestore = store.IsFrozen(value, World.Scheduler.Now) };
    }

    public async Task<BlobState?> FindAsync(string key, CancellationToken cancellationToken) =>
        Find(key, await BeginAsync("stat", key, cancellationToken)) is { } found ? StateOf(found) : null;

    public async Task SetTierAsync(string key, BlobTier tier, CancellationToken cancellationToken)
    {
        _ = await BeginAsync("probe", key, cancellationToken);
        var found = store[key] ?? throw new StoreException($"{Name} has no {key}.", isMissing: true);
        store.Tiers = store.Tiers.SetItem(found.Version, (tier, World.Scheduler.Now));
    }

    public async Task BeginCopyAsync(string key, string version, string target, CancellationToken cancellationToken)
    {
        var fault = await BeginAsync("write", target, cancellationToken);
        if (store[key] is not { } source || $"{source.Version}" != version)
            throw new StoreException($"{key} has changed.");
        if (store[target] is not null)
            return;
        store.Write(
            target, new(source.Stored, -1) { Written = World.Scheduler.Now, Version = store.NextVersion });
        store.Tiers = store.Tiers.SetItem(store.History.Count, (BlobTier.Hot, World.Scheduler.Now + RehydrationTime));
        _ = fault == Fault.LostReply ? throw Outage() : Find(target, fault);
    }

    public async Task DeleteAsync(string key, CancellationToken cancellationToken)
    {
        var fault = await BeginAsync("delete", key, cancellationToken);
        store.Write(key, null);
        if (fault == Fault.LostReply)
            throw Outage();
    }

    public async Task FlushAsync(CancellationToken cancellationToken)
    {
        _ = await BeginAsync("flush", "", cancellationToken);
        store.Flush();
    }

    public Task RequireAvailableAsync(CancellationToken cancellationToken) =>
        BeginAsync("probe", "", cancellationToken);

    public async Task RequestRestoreAsync(string key, CancellationToken cancellationToken)
    {
        _ = await BeginAsync("probe", key, cancellationToken);
        if (store.IsBucket && store.IsCold(key))
            store.Tiers = store.Tiers.SetItem(store[key]!.Version, (default, World.Scheduler.Now + RehydrationTime));
    }

    public Task DropUnfinishedAsync(DateTime before, CancellationToken cancellationToken) =>
        BeginAsync("probe", "", cancellationToken);

    public void Dispose()
    {
        // A connection holds nothing.
    }

    private BlobState StateOf(SimObject found)
    {
        var (tier, since) = store.Tiers.GetValueOrDefault(found.Version, (BlobTier.Hot, found.Written));
        var state = new BlobState(found.Stored.Length, $"{found.Version}", tier, since);
        return since > World.Scheduler.Now ? state with { Tier = BlobTier.Archive, IsPending = true } : state;
    }

    private byte[] Decrypt(string key, byte[] bytes)
    {
        if (!store.IsEncrypted || key.Split('/') is not (["volumes", ..] or ["tape", "data" or "resident", ..]))
            return bytes;
        byte[]? plain = ManualDecryption.TryRead(bytes, World.Site.Secrets.Files[SimSecrets.PathOf(Name)]);
        if (plain is null)
            World.Scheduler.Fail("an object is not encrypted with the store's key", key);
        return plain ?? [];
    }

    private StoreException Outage() => new($"{Name} does not respond.");

    private IEnumerable<(string Key, SimObject? Before)> ChangesOf(string verb, string key) => store.History.Where(
        change => verb == "list" ? change.Key.StartsWith(key, StringComparison.Ordinal) : change.Key == key);

    // Object stores are strongly consistent, so they give no stale answers.
    private StoreCall Describe(string verb, string key) => new(
        Name,
        verb,
        key,
        verb == "list" ? store.List(key).Any() : store[key] is not null,
        store.IsDirectory && ChangesOf(verb, key).Any());

    private SimObject? Find(string key, Fault fault, long offset = 0, long? length = null)
    {
        if (fault is Fault.Missing or Fault.Corrupt or Fault.Unreadable)
            World.Damage(store, key, fault, offset, length);
        return fault == Fault.Stale ? ChangesOf("read", key).Last().Before : store[key];
    }

    // Waits for the call's turn, and applies the faults that do not depend on the verb.
    private async Task<Fault> BeginAsync(string verb, string key, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        command.Calls?.Add(Describe(verb, key));
        var fault = Fault.None;
        if (command.CallCount++ >= command.Plan.Call && command.Suffered != command.Plan.Fault && command.Job.IsAlive
            && Describe(verb, key) is var call && call.Admits(command.Plan.Fault)
            && command.Target?.Invoke(call) != false)
        {
            command.Suffered = fault = command.Plan.Fault;
            command.Job.Log(EventTrace.Steps, $"{fault} at {verb} {Name}", key);
            Disturb(fault);
        }

        await World.Scheduler.AdmitAsync(command.Job, fault == Fault.Hang ? HangDuration : TimeSpan.Zero);
        command.Job.Log(
            verb is "write" or "delete" or "flush" ? EventTrace.Changes : EventTrace.Calls, $"{verb} {Name}", key);
        bool fails = store.IsDown || fault == Fault.Error || (key == store.FailingKey && verb != "stat");
        return fails ? throw Outage() : fault;
    }

    private void Disturb(Fault fault)
    {
        if (fault == Fault.Kill)
            command.Job.Kill();
        else if (fault == Fault.Signal)
            command.Job.Signal();
        else if (fault == Fault.Pause)
            command.Job.IsPaused = true;
        else if (fault == Fault.PowerLoss)
            World.LosePower();
        else if (fault == Fault.NoSpace)
            store.CapacityBytes = store.UsedBytes;
    }

    private async Task<bool> PublishAsync(string key, byte[] bytes, bool mayReplace, CancellationToken cancellation)
    {
        var fault = await BeginAsync("write", key, cancellation);

        // Even an empty object or a replacement needs space.
        if (store.UsedBytes + bytes.Length >= store.CapacityBytes)
        {
            command.HasMetFullStore = true;
            throw new StoreException($"Cannot write {key}: {Name} is full.") { IsFull = true };
        }

        bool isPublished = mayReplace || store[key] is null;
        if (isPublished)
        {

            // An upgrade rewrites the catalogues of all volumes, and records no version of its own.
            store.Write(key, new SimObject(bytes, command.Args[0] == "upgrade" ? -1 : command.Node.Volume)
            {
                Bytes = Decrypt(key, bytes),
                Written = World.Scheduler.Now,
                Version = store.NextVersion,
            });
            _ = Find(key, fault);

            // "tape recover" writes the markers of all volumes.
            if (store == World.Site.Stores[0] && command.Args[0] != "tape"
                && key.Contains("/reached/", StringComparison.Ordinal))
                World.Numbers[command.Node.Volume] = ManualRecovery.NumberOf(key);
        }

        return fault == Fault.LostReply ? throw Outage() : isPublished;
    }

    private sealed class Writer(StoreConnection connection, string key) : IObjectWriter
    {
        private readonly ArrayBufferWriter<byte> _bytes = new();

        public ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
        {
            _bytes.Write(bytes.Span);
            return default;
        }

        public Task CompleteAsync(CancellationToken cancellationToken) =>
            connection.PublishAsync(key, _bytes.WrittenSpan.ToArray(), mayReplace: true, cancellationToken);

        public Task<bool> TryCompleteNewAsync(CancellationToken cancellationToken) =>
            connection.PublishAsync(key, _bytes.WrittenSpan.ToArray(), mayReplace: false, cancellationToken);

        public ValueTask DisposeAsync() => default;
    }

    private sealed class Reader(SimObject source, int position, int end, Action meetDamage) : ReadOnlyStream
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            // As with read(2), the bytes before a bad sector arrive.
            int limit = source.DamagedAt > position ? Math.Min(end, source.DamagedAt.Value) : end;
            int count = Math.Min(buffer.Length, limit - position);
            if (count > 0 && source.DamagedAt == position)
                meetDamage();
            source.Stored.AsMemory(position, count).CopyTo(buffer);
            position += count;
            return new(count);
        }
    }
}

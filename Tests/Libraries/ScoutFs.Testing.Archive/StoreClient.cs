using System;
using System.Buffers;
using System.Collections.Generic;
using System.IO;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Testing.Archive;

/// <summary>The calls to a <see cref="StoreModel"/>, by the rules of <see cref="IObjectStore"/>.</summary>
/// <remarks>A subclass decides when each call takes effect, and overrides its steps to observe or disturb it.</remarks>
internal abstract class StoreClient(StoreModel store) : ITieredStore
{
    public static readonly TimeSpan RehydrationTime = TimeSpan.FromHours(15);

    public string Name => Store.Name;

    protected StoreModel Store { get; } = store;

    protected abstract DateTimeOffset Now { get; }

    public IObjectWriter Create(string key, long expectedBytes) => new Writer(this, key);

    // Most failures are reads of objects that do not exist. A faulted task costs much less than a throw.
    public Task<Stream> OpenAsync(string key, long offset, long? length, CancellationToken end) =>
        CallAsync("read", key, () => TryOpenAsync(key, offset, length), end).Unwrap();

    public Task<long?> FindLengthAsync(string key, CancellationToken end) =>
        CallAsync("stat", key, () => Find(key) is { } found ? LengthOf(key, found) : (long?)null, end);

    public Task<Assessment?> AssessAsync(string key, CancellationToken end) =>
        CallAsync("stat", key, () => Assess(key, Find(key)), end);

    public async IAsyncEnumerable<StoredObject> ListAsync(string folder, [EnumeratorCancellation] CancellationToken end)
    {
        foreach (var (key, found) in await CallAsync("list", folder, () => List(folder), end))
            yield return new(key, found.Stored.Length) { NeedsRestore = Store.IsFrozen(found, Now) };
    }

    public Task<BlobState?> FindAsync(string key, CancellationToken end) =>
        CallAsync("stat", key, () => Find(key) is { } found ? StateOf(found) : null, end);

    public Task SetTierAsync(string key, BlobTier tier, CancellationToken end) =>
        RunAsync("probe", key, () => SetTier(Store[key] ?? throw Missing(key), tier, Now), end);

    public Task BeginCopyAsync(string key, string version, string target, CancellationToken end) =>
        RunAsync("write", target, () => BeginCopy(key, version, target), end);

    public Task DeleteAsync(string key, CancellationToken end) => RunAsync("delete", key, () => Write(key, null), end);

    public Task FlushAsync(CancellationToken end) => RunAsync("flush", "", Store.Flush, end);

    public Task RequireAvailableAsync(CancellationToken end) => RunAsync("probe", "", () => { }, end);

    public Task RequestRestoreAsync(string key, CancellationToken end) =>
        RunAsync("probe", key, () => RequestRestore(key), end);

    public Task DropUnfinishedAsync(DateTime before, CancellationToken end) => RequireAvailableAsync(end);

    public void Dispose()
    {
        // A client holds nothing.
    }

    /// <summary>Runs a call while no other one runs. Its verb is read, stat, list, write, delete, flush or probe.
    /// </summary>
    protected abstract Task<T> AdmitAsync<T>(string verb, string key, Func<T> call);

    /// <summary>Makes the object for a completed write.</summary>
    protected abstract SimObject NewObject(string key, byte[] bytes);

    /// <summary>The object that a call finds. A read gives its range.</summary>
    protected virtual SimObject? Find(string key, long offset = 0, long? length = null) => Store[key];

    protected virtual List<KeyValuePair<string, SimObject>> List(string folder) => [.. Store.List(folder)];

    protected virtual long LengthOf(string key, SimObject found) => found.Stored.Length;

    protected virtual bool WillExpire(string key) => Store.Rule?.Expires(key) == true;

    // Damage to a bucket or a cold directory stands for an overwrite by another program, so it changes the version.
    protected virtual Assessment? Assess(string key, SimObject? found)
    {
        if (found is null)
            return null;
        var (fault, caveat) = key == StoreMark.Key && Store is { HidesRule: false, Rule: { } rule }
            ? BucketRule.Judge([new("rule", rule.Prefix, rule.Deletes)], "")
            : default;
        fault ??= WillExpire(key) ? BucketRule.DescribeExpiry("rule", key) : null;
        return new Assessment(found.Stored.Length, $"{found.Version}.{found.DamagedAt}", fault)
        {
            IsCold = StateOf(found).Tier != BlobTier.Hot,
            IsChecksummed = !Store.IsDirectory,
            IsExpiring = fault is not null,
            Caveat = caveat,
        };
    }

    protected virtual Stream Open(string key, SimObject found, int start, int end) =>
        new Reader(this, key, found, start, end);

    /// <summary>A read has reached the damaged byte of an object.</summary>
    protected virtual void MeetDamage(string key, SimObject found)
    {
        if (found.IsUnreadable)
            throw new StoreException($"Cannot read {key} of {Name}: bad sector.") { IsUnreadable = true };
    }

    protected virtual StoreException RefuseCold(string key) => new($"{key} is archived.") { IsCold = true };

    protected virtual StoreException RefuseFull(string key) =>
        new($"Cannot write {key}: {Name} is full.") { IsFull = true };

    /// <summary>Stores an object, or deletes it if it is null.</summary>
    protected virtual void Write(string key, SimObject? value) => Store.Write(key, value);

    protected virtual void RequestRestore(string key)
    {
        if (Store.IsBucket && Store.IsCold(key))
            SetTier(Store[key]!, BlobTier.Hot, Now + RehydrationTime);
    }

    protected void SetTier(SimObject found, BlobTier tier, DateTimeOffset since) =>
        Store.Tiers = Store.Tiers.SetItem(found.Version, (tier, since));

    private Task<T> CallAsync<T>(string verb, string key, Func<T> call, CancellationToken end) =>
        end.IsCancellationRequested ? Task.FromCanceled<T>(end) : AdmitAsync(verb, key, call);

    private Task<bool> RunAsync(string verb, string key, Action call, CancellationToken end) => CallAsync(
        verb,
        key,
        () =>
        {
            call();
            return true;
        },
        end);

    private StoreException Missing(string key) => new($"{Name} has no {key}.", isMissing: true);

    private Task<Stream> TryOpenAsync(string key, long offset, long? length)
    {
        if (Find(key, offset, length) is not { } found)
            return Task.FromException<Stream>(Missing(key));
        if (StateOf(found).Tier == BlobTier.Archive)
            return Task.FromException<Stream>(RefuseCold(key));
        int end = (int)Math.Min(found.Stored.Length, offset + (length ?? int.MaxValue));
        return Task.FromResult(Open(key, found, (int)Math.Min(offset, end), end));
    }

    /// <summary>Completes a write, and returns false if the object exists and must not be replaced.</summary>
    private bool Publish(string key, byte[] bytes, bool mayReplace)
    {
        if (bytes.Length > Store.MaxObjectBytes)
            throw new StoreException($"Cannot write {key}: EntityTooLarge.") { IsTooLarge = true };

        // Even an empty object or a replacement needs space.
        if (Store.UsedBytes + bytes.Length >= Store.CapacityBytes)
            throw RefuseFull(key);
        if (!mayReplace && Store[key] is not null)
            return false;
        Write(key, NewObject(key, bytes));
        return true;
    }

    private void BeginCopy(string key, string version, string target)
    {
        if (Store[key] is not { } source || $"{source.Version}" != version)
            throw new StoreException($"{key} has changed.");
        if (Store[target] is not null)
            return;
        var copy = new SimObject(source.Stored, -1) { Written = Now, Version = Store.NextVersion };
        SetTier(copy, BlobTier.Hot, Now + RehydrationTime);
        Write(target, copy);
    }

    private BlobState StateOf(SimObject found)
    {
        var (tier, since) = Store.Tiers.GetValueOrDefault(found.Version, (BlobTier.Hot, found.Written));
        var state = new BlobState(found.Stored.Length, $"{found.Version}", tier, since);
        return since > Now ? state with { Tier = BlobTier.Archive, IsPending = true } : state;
    }

    private sealed class Writer(StoreClient client, string key) : IObjectWriter
    {
        private readonly ArrayBufferWriter<byte> _bytes = new();

        public ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken end)
        {
            _bytes.Write(bytes.Span);
            return default;
        }

        public Task CompleteAsync(CancellationToken end) => PublishAsync(mayReplace: true, end);

        public Task<bool> TryCompleteNewAsync(CancellationToken end) => PublishAsync(mayReplace: false, end);

        public ValueTask DisposeAsync() => default;

        private Task<bool> PublishAsync(bool mayReplace, CancellationToken end) =>
            client.CallAsync("write", key, () => client.Publish(key, _bytes.WrittenSpan.ToArray(), mayReplace), end);
    }

    private sealed class Reader(StoreClient client, string key, SimObject source, int position, int end)
        : ReadOnlyStream
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            // As with read(2), the bytes before a bad sector arrive.
            int limit = source.DamagedAt > position ? Math.Min(end, source.DamagedAt.Value) : end;
            int count = Math.Min(buffer.Length, limit - position);
            if (count > 0 && source.DamagedAt == position)
                client.MeetDamage(key, source);
            source.Stored.AsMemory(position, count).CopyTo(buffer);
            position += count;
            return new(count);
        }
    }
}

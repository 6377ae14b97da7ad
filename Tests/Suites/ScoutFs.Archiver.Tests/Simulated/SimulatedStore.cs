using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Tests.Simulated;

/// <summary>A store in memory. From any call on all of them can be told to fail, as when the program dies.</summary>
internal sealed class SimulatedStore : IObjectStore
{
    private readonly Lock _mutex = new();
    private readonly ConditionalWeakTable<byte[], string> _versions = [];
    private readonly SortedDictionary<string, byte[]> _objects = new(StringComparer.Ordinal);

    public string Name => "memory";

    /// <summary>Calls that still work; then each fails.</summary>
    public int CallsLeft { get; set; } = int.MaxValue;

    /// <summary>Decides by its key whether a complete object is stored. It may throw.</summary>
    public Func<string, bool> Accepts { get; set; } = _ => true;

    /// <summary>Called with the key of each object that is opened. It may throw.</summary>
    public Action<string> Opening { get; set; } = _ => { };

    /// <summary>Keys whose restore was requested, once for each request.</summary>
    public List<string> Restores { get; } = [];

    /// <summary>Longer objects are refused.</summary>
    public long MaxObjectBytes { get; set; } = long.MaxValue;

    /// <summary>Writes beyond this total fail for lack of space.</summary>
    public long Capacity { get; set; } = long.MaxValue;

    public long UsedBytes => _objects.Values.Sum(bytes => bytes.LongLength);

    /// <summary>All objects report a storage class in which reads are costly.</summary>
    public bool IsTiered { get; set; }

    public bool IsChecksummed { get; set; }

    public bool HidesVersions { get; set; }

    /// <summary>Decides by its key whether a lifecycle rule will delete an object.</summary>
    public Func<string, bool> Expires { get; set; } = _ => false;

    /// <summary>The length of each range of file data that was opened.</summary>
    public List<int> Downloads { get; } = [];

    public bool DeniesDeleting { get; set; }

    public IReadOnlyDictionary<string, byte[]> Objects => _objects;

    public IObjectWriter Create(string key, long expectedBytes) => new Writer(this, key);

    public static implicit operator ArchiveView(SimulatedStore store) => store.AsArchive();

    public Task<Stream> OpenAsync(string key, long offset, long? length, CancellationToken cancellationToken)
    {
        lock (_mutex)
        {
            Count();
            Opening(key);
            if (!_objects.TryGetValue(key, out byte[]? bytes))
                throw new StoreException($"There is no {key}.", isMissing: true);
            int end = length is { } limit ? (int)Math.Min(offset + limit, bytes.Length) : bytes.Length;
            if (StoreKeys.IsOfContents(key))
                Downloads.Add(end - (int)offset);
            return Task.FromResult<Stream>(new MemoryStream(bytes[Math.Min((int)offset, end)..end], writable: false));
        }
    }

    public Task<long?> FindLengthAsync(string key, CancellationToken cancellationToken)
    {
        lock (_mutex)
        {
            Count();
            return Task.FromResult<long?>(_objects.TryGetValue(key, out byte[]? bytes) ? bytes.Length : null);
        }
    }

    public async IAsyncEnumerable<StoredObject> ListAsync(
        string folder, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        List<StoredObject> found;
        lock (_mutex)
        {
            Count();
            found = [.. _objects.Where(item => item.Key.StartsWith(folder, StringComparison.Ordinal))
                .Select(item => new StoredObject(item.Key, item.Value.Length))];
        }

        foreach (var item in found)
            yield return item;
        await Task.CompletedTask;
    }

    public Task DeleteAsync(string key, CancellationToken cancellationToken)
    {
        lock (_mutex)
        {
            Count();
            if (DeniesDeleting)
                throw new StoreException("Access denied.") { IsDenied = true };
            _ = _objects.Remove(key);
        }

        return Task.CompletedTask;
    }

    public Task RequireAvailableAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    // Each write has an array of its own, so damage within that array is silent. Some tests write no mark.
    public Task<Assessment?> AssessAsync(string key, CancellationToken cancellationToken)
    {
        lock (_mutex)
        {
            Count();
            if ((_objects.GetValueOrDefault(key) ?? (key == StoreMark.Key ? [] : null)) is not { } bytes)
                return Task.FromResult<Assessment?>(null);
            string? fault = Expires(key) ? BucketRule.DescribeExpiry("old", key) : null;
            string? version = HidesVersions ? null : _versions.GetValue(bytes, _ => $"{Guid.NewGuid():n}");
            return Task.FromResult<Assessment?>(new(bytes.Length, version, fault)
            {
                IsCold = IsTiered && StoreKeys.IsOfContents(key),
                IsChecksummed = IsChecksummed,
                IsExpiring = fault is not null,
            });
        }
    }

    public Task RequestRestoreAsync(string key, CancellationToken cancellationToken)
    {
        lock (_mutex)
            Restores.Add(key);
        return Task.CompletedTask;
    }

    public Task DropUnfinishedAsync(DateTime before, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task FlushAsync(CancellationToken cancellationToken)
    {
        lock (_mutex)
            Count();
        return Task.CompletedTask;
    }

    /// <summary>Returns what restores the objects of now, as a backup does.</summary>
    public Action TakeBackup()
    {
        var backup = _objects.ToDictionary();
        return () =>
        {
            lock (_mutex)
            {
                _objects.Clear();
                foreach (var (key, bytes) in backup)
                    _objects[key] = bytes;
            }
        };
    }

    /// <summary>Moves all file data to a class that needs a restore.</summary>
    public void Freeze()
    {
        IsTiered = true;
        Opening = key =>
        {
            if (StoreKeys.IsOfContents(key) && _objects.ContainsKey(key))
                throw new StoreException("InvalidObjectState.") { IsCold = true };
        };
    }

    public void Damage(string key)
    {
        lock (_mutex)
            _objects[key][0] ^= 1;
    }

    public void Dispose()
    {
        // Nothing is open.
    }

    private void Count()
    {
        if (CallsLeft-- <= 0)
            throw new StoreException("The store is away.");
    }

    private sealed class Writer(SimulatedStore store, string key) : IObjectWriter
    {
        private readonly MemoryStream _bytes = new();

        public ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
        {
            _bytes.Write(bytes.Span);
            return ValueTask.CompletedTask;
        }

        public Task CompleteAsync(CancellationToken cancellationToken) => Task.FromResult(Publish(mayReplace: true));

        public Task<bool> TryCompleteNewAsync(CancellationToken cancellationToken) =>
            Task.FromResult(Publish(mayReplace: false));

        public ValueTask DisposeAsync() => _bytes.DisposeAsync();

        private bool Publish(bool mayReplace)
        {
            lock (store._mutex)
            {
                store.Count();
                if (_bytes.Length > store.MaxObjectBytes)
                    throw new StoreException("EntityTooLarge.") { IsTooLarge = true };
                if (store.Capacity < long.MaxValue && store.UsedBytes + _bytes.Length > store.Capacity)
                    throw new StoreException("No space left.") { IsFull = true };
                if (!mayReplace && store._objects.ContainsKey(key))
                    return false;
                if (store.Accepts(key))
                    store._objects[key] = _bytes.ToArray();
                return true;
            }
        }
    }
}

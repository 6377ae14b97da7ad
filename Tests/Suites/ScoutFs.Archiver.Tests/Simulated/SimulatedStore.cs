using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Testing.Archive;

namespace ScoutFs.Archiver.Tests.Simulated;

/// <summary>A thread-safe store in memory, with hooks. Each call takes effect at once.</summary>
internal sealed class SimulatedStore() : StoreClient(new Model())
{
    // Versions differ among stores, so that evidence from one store is not valid in its copy.
    private static int _lastVersion;

    private readonly Lock _mutex = new();
    private BlobTier _dataTier;

    /// <summary>Calls that still work; then each fails, as when the program dies.</summary>
    public int CallsLeft { get; set; } = int.MaxValue;

    /// <summary>Decides by its key whether a complete object is stored. It may throw.</summary>
    public Func<string, bool> Accepts { get; set; } = _ => true;

    /// <summary>Called with the key of each object that is opened. It may throw.</summary>
    public Action<string> Opening { get; set; } = _ => { };

    /// <summary>Keys whose restore was requested, once for each request.</summary>
    public List<string> Restores { get; } = [];

    public long MaxObjectBytes { get => Store.MaxObjectBytes; set => Store.MaxObjectBytes = value; }

    public long? Capacity { get => Store.CapacityBytes; set => Store.CapacityBytes = value; }

    public long UsedBytes => Store.UsedBytes;

    /// <summary>Moves all file data to a readable class in which reads are costly, or to the normal one.</summary>
    public bool IsTiered { set => MoveData(value ? BlobTier.Cold : BlobTier.Hot); }

    public bool IsChecksummed { set => Store.IsBucket = value; }

    public bool HidesVersions { get; set; }

    /// <summary>Decides by its key whether a lifecycle rule will delete an object.</summary>
    public Func<string, bool> Expires { get; set; } = _ => false;

    /// <summary>The length of each range of file data that was opened.</summary>
    public List<int> Downloads { get; } = [];

    public bool DeniesDeleting { get; set; }

    /// <summary>The current objects, by ascending key. A change within an array is silent damage.</summary>
    public IReadOnlyDictionary<string, byte[]> Objects => ((Model)Store).Bytes;

    // Time stands still, so a restore never ends by itself.
    protected override DateTimeOffset Now => default;

    public static implicit operator ArchiveView(SimulatedStore store) => store.AsArchive();

    /// <summary>Returns what restores the objects of now, as a backup does.</summary>
    public Action TakeBackup()
    {
        StoreModel backup;
        lock (_mutex)
            backup = Store.Copy();
        return () =>
        {
            lock (_mutex)
            {
                Store.Restore(backup);
                MoveData(_dataTier);
            }
        };
    }

    /// <summary>Undoes the unflushed changes of some keys.</summary>
    public void LosePower(Func<string, bool> isUndone)
    {
        lock (_mutex)
            Store.LosePower(isUndone);
    }

    /// <summary>Moves all file data to a class that needs a restore.</summary>
    public void Freeze() => MoveData(BlobTier.Archive);

    public void Damage(string key)
    {
        lock (_mutex)
            Objects[key][0] ^= 1;
    }

    protected override Task<T> AdmitAsync<T>(string verb, string key, Func<T> call)
    {
        lock (_mutex)
        {
            if (verb != "probe" && CallsLeft-- <= 0)
                throw new StoreException("The store is away.");
            if (verb == "delete" && DeniesDeleting)
                throw new StoreException("Access denied.") { IsDenied = true };
            if (verb == "read")
                Opening(key);
            return Task.FromResult(call());
        }
    }

    protected override SimObject NewObject(string key, byte[] bytes) =>
        new(bytes, 0) { Version = Interlocked.Increment(ref _lastVersion) };

    protected override bool WillExpire(string key) => Expires(key);

    // Some tests write no mark.
    protected override Assessment? Assess(string key, SimObject? found)
    {
        var assessment = base.Assess(key, found ?? (key == StoreMark.Key ? new SimObject([], 0) : null));
        return HidesVersions && assessment is not null ? assessment with { Version = null } : assessment;
    }

    protected override Stream Open(string key, SimObject found, int start, int end)
    {
        if (StoreKeys.IsOfContents(key))
            Downloads.Add(end - start);
        return base.Open(key, found, start, end);
    }

    protected override void Write(string key, SimObject? value)
    {
        if (value is null || Accepts(key))
            base.Write(key, value);
        if (value is not null && _dataTier != BlobTier.Hot && StoreKeys.IsOfContents(key))
            SetTier(value, _dataTier, Now);
    }

    protected override void RequestRestore(string key)
    {
        Restores.Add(key);
        base.RequestRestore(key);
    }

    private void MoveData(BlobTier tier)
    {
        lock (_mutex)
        {
            (_dataTier, Store.Tiers) = (tier, []);
            foreach (var (_, found) in Store.Objects.Where(one => tier != default && StoreKeys.IsOfContents(one.Key)))
                SetTier(found, tier, Now);
        }
    }

    private sealed class Model() : StoreModel("memory")
    {
        public SortedDictionary<string, byte[]> Bytes { get; } = new(StringComparer.Ordinal);

        public override void Replace(string key, SimObject? value)
        {
            base.Replace(key, value);
            if (value is null)
                _ = Bytes.Remove(key);
            else
                Bytes[key] = value.Stored;
        }
    }
}

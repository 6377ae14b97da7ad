using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Retention;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.TapeMoving;
using ScoutFs.Archiver.TapeStores;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Testing.Time;

namespace ScoutFs.Archiver.Tests.Stores;

/// <summary>No object collects versions without a bound, and a service's limit stops no work.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class RewritingStoreTests : IDisposable
{
    private const string Volume = "volumes/0000000000000abc/";
    private const string Beat = Volume + "movers/one.json";
    private const int Many = RewritingStore.MaxVersions + 20;

    private readonly VersionedBucket _bucket = new();
    private readonly SteppedTime _time = new();

    public void Dispose() => _bucket.Dispose();

    [Test]
    public async Task Change_ThatIsRepeated_LeavesBoundedVersions(
        [Values] VersionedBucket.Protection mode, [Values] bool isDeletion)
    {
        _bucket.Mode = mode;
        using RewritingStore store = Open(), reader = Open();
        Assert.That(await reader.ReadTextAsync(Beat, default), Is.Null);
        for (int i = 1; i <= Many; i++)
            await ChangeAsync(store, isDeletion ? null : $"{i}");

        int bound = mode == VersionedBucket.Protection.None ? 11 : RewritingStore.MaxVersions + 1;
        Assert.That(_bucket.MaxVersionCount, Is.AtMost(bound));
        Assert.That(await reader.ReadTextAsync(Beat, default), Is.EqualTo(isDeletion ? null : $"{Many}"));
    }

    [Test]
    public async Task Object_AtTheLimit_BehavesLikeAnyOther(
        [Values] VersionedBucket.Protection mode, [Values] bool isDeleted)
    {
        (_bucket.Mode, _bucket.Limit) = (mode, 3);
        _bucket.Add(Beat, isDeleted ? null : "old", 3);
        using RewritingStore one = Open(), other = Open();
        var random = new Random(1);
        for (int i = 0; i < 30; i++)
        {
            var (writer, reader) = random.Next(2) == 0 ? (one, other) : (other, one);
            string? text = random.Next(4) == 0 ? null : new string('x', i);
            await ChangeAsync(writer, text);

            StoredObject[] listed = text is null ? [] : [new(Beat, i)];
            Assert.That(await reader.ReadTextAsync(Beat, default), Is.EqualTo(text));
            Assert.That(await reader.FindLengthAsync(Beat, default), Is.EqualTo(text?.Length));
            Assert.That(await reader.ListAsync(StoreKeys.Volumes, default).ToListAsync(), Is.EqualTo(listed));
            Assert.That(text is not null && await reader.TryWriteNewTextAsync(Beat, "new", default), Is.False);
        }
    }

    [Test]
    public async Task Record_WithManyLockedVersions_ContinuesUnderAnotherKey(
        [Values(Volume + "verified/0/a.1", Volume + "quota", Volume + "policy", "tape/cartridges/A")] string key)
    {
        const int Writes = 64;
        _bucket.Mode = VersionedBucket.Protection.Locked;
        _bucket.Add(key, "old", Many);
        using RewritingStore store = Open(), reader = Open();
        for (int i = 1; i <= Writes; i++)
            await _time.RunAsync(store.WriteTextAsync(key, $"{i}", default));

        Assert.That(_bucket.CountOf(key), Is.LessThan(Many + Writes));
        Assert.That(await reader.ReadTextAsync(key, default), Is.EqualTo($"{Writes}"));
    }

    [Test]
    public async Task Write_OfEachRewrittenKindAtTheLimit_Succeeds()
    {
        _bucket.Limit = 2;
        using var store = Open();
        foreach (string key in KeysOf(kind => kind.Rewrite != Rewrite.Never))
        {
            _bucket.Add(key, "old", 2);
            await store.WriteTextAsync(key, "new", default);
            Assert.That(await store.ReadTextAsync(key, default), Is.EqualTo("new"), key);
        }
    }

    [Test]
    public async Task Change_ByAnEarlierRelease_ReturnsTheObjectToItsKey([Values("theirs", null)] string? text)
    {
        _bucket.Mode = VersionedBucket.Protection.Locked;
        _bucket.Add(Beat, "old", Many);
        using var store = Open();
        using var earlier = _bucket.Open();
        await ChangeAsync(store, "first");
        await ChangeAsync(store, "second");
        Assert.That(await earlier.ReadTextAsync(Beat, default), Is.EqualTo("first"));

        _bucket.Add(Beat, text);
        Assert.That(await store.ReadTextAsync(Beat, default), Is.EqualTo(text));
        await ChangeAsync(store, "third");
        await ChangeAsync(store, "fourth");
        Assert.That(await earlier.ReadTextAsync(Beat, default), Is.EqualTo("fourth"));
    }

    [Test]
    public async Task Write_ForOneFile_TakesOneRequest([Values("contents", "verified", "unverified")] string folder)
    {
        using var store = Open();
        await store.WriteTextAsync($"{Volume}{folder}/0/first.1", "text", default);
        int before = _bucket.RequestCount;
        await store.WriteTextAsync($"{Volume}{folder}/0/a.1", "text", default);
        Assert.That(_bucket.RequestCount - before, Is.EqualTo(1));
    }

    [Test]
    public async Task Sweep_OfAllKinds_DeletesOnlyVersionsOfRewrittenOnes()
    {
        foreach (string key in KeysOf(_ => true))
            _bucket.Add(key, "text", 5);
        _bucket.Add(Beat, null);
        using var store = Open();
        await store.WriteTextAsync("index/0000000000000abc.json", "{}", default);
        await store.DropUnfinishedAsync(DateTime.UtcNow, default);

        Assert.That(KeysOf(kind => kind.Rewrite == Rewrite.Never).Select(_bucket.CountOf), Is.All.EqualTo(5));
        Assert.That(KeysOf(kind => kind.Rewrite != Rewrite.Never).Select(_bucket.CountOf), Is.All.InRange(1, 3));
        Assert.That(_bucket.CountOf(Beat), Is.Zero, "a delete marker that hides nothing");
    }

    [TestCase(3, 10)]
    [TestCase(1000, Many)]
    public async Task TapeLease_InALockedBucket_IsKeptUnderFurtherNumbers(int limit, int renewals)
    {
        (_bucket.Mode, _bucket.Limit) = (VersionedBucket.Protection.Locked, limit);
        using var store = Open();
        var cache = new TapeCache(store, _time);
        var lease = new TapeMoverLease(cache, ProcessIdentity.Current, _time);
        var rival = new TapeMoverLease(cache, ProcessIdentity.Current, _time);
        Assert.That(await lease.TryTakeAsync(default) && !await rival.TryTakeAsync(default));

        await await Task.WhenAny(lease.KeepAsync(default), SkipWaitsAsync(renewals));

        lease.Require();
        Assert.That(await rival.TryTakeAsync(default), Is.False);
        Assert.That(_bucket.MaxVersionCount, Is.AtMost(RewritingStore.MaxVersions));
    }

    [Test]
    public async Task RestoreLease_OfALongRestore_MovesToAnotherKey()
    {
        using var store = new SimulatedStore();
        var guard = new RestoreGuard(new SimulatedArchive().Volume, store, 1, 1, _time) { HasBorrowed = true };
        await guard.RunAsync(() => SkipWaitsAsync(Many), default);
        Assert.That(store.Objects.Keys.Count(ObjectKind.Restore.Has), Is.EqualTo(2));
    }

    private static IEnumerable<string> KeysOf(Func<ObjectKind, bool> isWanted) =>
        ObjectKind.All.Where(isWanted).Select(kind => kind.PrefixOf(0xabc) + (kind.IsFolder ? "a" : "")).Distinct();

    private Task ChangeAsync(RewritingStore store, string? text) =>
        _time.RunAsync(text is null ? store.DeleteAsync(Beat, default) : store.WriteTextAsync(Beat, text, default));

    private RewritingStore Open()
    {
        var medium = _bucket.Open();
        return new RewritingStore(medium, medium.Versions, _time);
    }

    // Ends so many waits at once, and then stops at the next one.
    private async Task SkipWaitsAsync(int count)
    {
        for (var delay = await NextAsync(); count-- > 0; delay = await NextAsync())
            _time.Advance(delay);

        Task<TimeSpan> NextAsync() => _time.WaitForTimerAsync(default);
    }
}

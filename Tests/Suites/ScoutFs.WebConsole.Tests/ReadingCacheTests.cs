using System;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.WebConsole.Readings;

namespace ScoutFs.WebConsole.Tests;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class ReadingCacheTests : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly Task Never = Task.Delay(Timeout.Infinite);

    private readonly FakeTimeProvider _time = new();
    private readonly ReadingCache _cache;

    public ReadingCacheTests() => _cache = new ReadingCache(_time);

    public void Dispose() => _cache.Dispose();

    [Test]
    public async Task Source_ThatFailsLater_KeepsItsValueWithItsTimeAndTheError()
    {
        int count = 0;
        var source = new Source<string>("one", Interval, (_, _) =>
            ++count == 1 ? Task.FromResult(new Answer<string>("value")) : throw new IOException("It is gone."));
        var first = await _cache.GetAsync(source, Never);
        Assert.That(_cache.Get(source).RunningSince, Is.Null);

        _time.Advance(Interval);
        Assert.That(() => _cache.Get(source).Error, Is.EqualTo("It is gone.").After(30_000, 5));
        Assert.That((_cache.Get(source).Value, _cache.Get(source).Time, count), Is.EqualTo(("value", first.Time, 2)));
    }

    [Test]
    public void Source_ThatHangs_IsReadOnceAndThenCanceled()
    {
        int count = 0;
        var source = Hanging("one", () => Interlocked.Increment(ref count));
        Assert.That(() => _cache.Get(source).Progress, Is.EqualTo("It waits.").After(30_000, 5));
        _time.Advance(Interval * 3);
        Assert.That((_cache.Get(source).Error, count), Is.EqualTo(((string?)null, 1)));

        _time.Advance(ReadingCache.Timeout);
        Assert.That(() => _cache.Get(source).Error, Does.Contain("120 seconds. It waits.").After(30_000, 5));
    }

    [Test]
    public async Task SourcesThatHang_BesideOthers_DelayNoVitalOneAndYieldWhenUnused()
    {
        int count = 0;
        foreach (int i in Enumerable.Range(0, 10))
            _ = _cache.Get(Hanging($"{i}", () => Interlocked.Increment(ref count)));
        Assert.That(() => count, Is.EqualTo(3).After(30_000, 5));
        var quick = new Source<string>("quick", Interval, (_, _) => Task.FromResult(new Answer<string>("value")));

        Assert.That((await _cache.GetAsync(quick with { Name = "vital", IsVital = true }, Never)).Value, Is.Not.Null);
        Assert.That((await _cache.GetAsync(quick, Task.Delay(50))).Value, Is.Null);
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.That((await _cache.GetAsync(quick, Never)).Value, Is.Not.Null);
    }

    private static Source<string> Hanging(string name, Action begin) => new(name, Interval, async (report, end) =>
    {
        begin();
        report("It waits.");
        await Never.WaitAsync(end);
        return new(null);
    });
}

using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Tests.Simulated;

namespace ScoutFs.Archiver.Tests.Stores;

/// <summary>The requests that are saved, and how many run together.</summary>
internal sealed class RequestCountTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [Test]
    public async Task Creates_OnAServiceThatHonorsTheCondition_StopAskingFirst([Values] bool honors)
    {
        using var server = new ScriptedS3();
        string last = "";
        server.Respond = request =>
        {
            string line = request[..request.IndexOf('\n', StringComparison.Ordinal)];
            bool isRepeated = line == last;
            last = line;
            return ScriptedS3.Response(line[0] == 'H' ? 404 : isRepeated && honors ? 412 : 200, "");
        };
        using var store = server.OpenStore(TimeSpan.FromMinutes(1));
        for (int i = 0; i < 20; i++)
            Assert.That(await store.TryWriteNewTextAsync($"key{i}", "text", None));
        Assert.That(server.Requests.Count(request => request[0] == 'H'), Is.EqualTo(honors ? 8 : 20));

        // Without the lookup, only the condition protects an existing object.
        server.Respond = request => ScriptedS3.Response(
            request[0] == 'H' ? 404 : request.Contains("If-None-Match", StringComparison.Ordinal) ? 400 : 200, "");
        var failure = await Attempt.OnStoreAsync(() => store.TryWriteNewTextAsync("key0", "other", None));
        Assert.That(failure, honors ? Is.Not.Null : Is.Null);
    }

    [Test]
    public async Task Upload_OfALargeBody_SignsItsMd5UnlessTheServiceRefuses([Values] bool refuses)
    {
        const string Unsigned = "UNSIGNED-PAYLOAD";
        using var server = new ScriptedS3();
        server.Respond = request =>
            ScriptedS3.Response(refuses && request.Contains(Unsigned, StringComparison.Ordinal) ? 403 : 200, "");
        using var store = server.OpenStore(TimeSpan.FromMinutes(1));
        string text = new('x', S3Client.MinUnsignedBytes);
        for (int i = 0; i < 3; i++)
            await store.WriteTextAsync($"key{i}", text, None);
        Assert.That(server.Requests, Has.Exactly(refuses ? 1 : 3).Contain(Unsigned));
        Assert.That(server.Requests, Has.Exactly(refuses ? 4 : 3).Match("SignedHeaders=[^ ]*content-md5"));
        Assert.That(server.Requests.Count(request => request.EndsWith(text, StringComparison.Ordinal)),
            Is.EqualTo(server.Requests.Count));
    }

    [Test]
    public async Task Read_OfAWholeObject_AnswersItsAssessment([Values(0, 1, 2)] int wholeReads)
    {
        const string Tag = "\"one-1\"";
        using var server = new ScriptedS3 { Respond = _ => ScriptedS3.Response(200, "abc", header: $"ETag: {Tag}") };
        using var store = server.OpenStore(TimeSpan.FromMinutes(1));
        var found = await ReadWitness.RunAsync(
            store,
            "key",
            async () =>
            {
                for (int i = 0; i < Math.Max(wholeReads, 1); i++)
                    await (await store.OpenAsync("key", 0, wholeReads == 0 ? 2 : null, None)).DisposeAsync();
            },
            None);
        Assert.That(found?.Version, Is.EqualTo(wholeReads == 1 ? Tag : null));
        Assert.That(server.Requests, Has.All.StartWith("GET"));
        Assert.That(ReadWitness.Find("key"), Is.Null);
    }

    [Test]
    public async Task Reads_ThatBeginTogether_LookUpOnlyTheFirstObject()
    {
        using var server = new ScriptedS3
        {
            Respond = _ => ScriptedS3.Response(200, "", header: "ETag: \"one-1\""),
        };
        using var store = server.OpenStore(TimeSpan.FromMinutes(1));
        var evidence = new CopyEvidence(store, "place", new FakeTimeProvider());
        await Task.WhenAll(Enumerable.Range(0, 20).Select(i => evidence.AssessReadAsync(
            new CopyRecord { Key = $"key{i}", Version = 1, Size = 0, Bytes = 0, Sha256 = "" },
            async () => await (await store.OpenAsync($"key{i}", 0, null, None)).DisposeAsync(),
            None)));
        Assert.That(server.Requests, Has.Exactly(1).StartWith("HEAD"));
    }

    [Test]
    public async Task RareObject_AmongManyThatAreAskedFor_IsFoundWithinSeconds()
    {
        var time = new FakeTimeProvider();
        using var store = new SimulatedStore();
        var rare = new RareObjects(store, time);
        await store.WriteTextAsync("folder/15", "", None);
        Assert.That(await AskAsync(), Is.EqualTo([0, 1, 2, 3, 4, 5, 6, 7, 15]));
        await store.WriteTextAsync("folder/16", "", None);
        time.Advance(TimeSpan.FromSeconds(3));
        Assert.That(await AskAsync(), Is.EqualTo([15, 16]));

        async Task<int[]> AskAsync() => await AsyncEnumerable.Range(0, 20)
            .Where((i, end) => new(rare.MayHaveAsync($"folder/{i}", end))).ToArrayAsync();
    }

    [Test]
    public async Task Latency_AfterOnlyMissingObjects_IsKnown()
    {
        var time = new FakeTimeProvider();
        var watchdog = new StoreWatchdog("a", () => Task.FromResult<string?>(null), time) { IsOnlyStore = true };
        using var distant = new SimulatedStore { Opening = _ => time.Advance(TimeSpan.FromMilliseconds(30)) };
        using var store = new WatchedStore(distant, watchdog);
        Assert.That(await store.ReadTextAsync("absent", None), Is.Null);
        Assert.That(watchdog.Latency, Is.EqualTo(TimeSpan.FromMilliseconds(30)));
    }

    [TestCase(0, 2, 4)]
    [TestCase(10, 2, 12)]
    [TestCase(30, 2, 24)]
    [TestCase(300, 1, 32)]
    [TestCase(300, 64, 4)]
    public void Concurrency_ByLatency_StaysWithinItsMemory(int milliseconds, int mebibytes, int count) => Assert.That(
        Concurrency.Widen(
            4, TimeSpan.FromMilliseconds(milliseconds), Enumerable.Repeat((ulong)mebibytes << 20, 100), 48 << 20),
        Is.EqualTo(count));
}

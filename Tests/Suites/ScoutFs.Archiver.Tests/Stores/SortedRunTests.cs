using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.Json;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.TapeStores;

namespace ScoutFs.Archiver.Tests.Stores;

/// <summary>Runs with small blocks, so that they have several levels.</summary>
internal sealed class SortedRunTests
{
    private string _directory = "";
    private DirectoryStore _medium = null!;

    [SetUp]
    public void Open() => _medium = new(
        _directory = Directory.CreateTempSubdirectory("scoutfs-runs-").FullName, TimeProvider.System);

    [TearDown]
    public void Close()
    {
        _medium.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Test]
    public async Task Find_EachKeyAndEachGap_IsRight([Values(0, 1, 3, 4, 17, 500)] int count)
    {
        var (run, reader) = (await WriteAsync(Enumerable.Range(0, count).Select(one => 2 * one), "a"), NewReader());

        for (int number = -1; number <= 2 * count; number++)
        {
            byte[]? found = await reader.FindAsync(run, KeyOf(number), default);
            Assert.That(found is not null, Is.EqualTo(number >= 0 && number % 2 == 0 && number < 2 * count));
        }

        Assert.That(run.Height, count == 500 ? Is.GreaterThan(2) : Is.LessThan(3));
    }

    [Test]
    public async Task Scan_OverlappingRuns_HasEachKeyOnceFromTheFirstRun([Values(0, 101, 600)] int from)
    {
        SortedRun[] runs = [await WriteAsync(Multiples(3), "new"), await WriteAsync(Multiples(2), "old")];

        var found = await NewReader().ScanAsync(runs, KeyOf(from), default)
            .Select(one => TextOf(one.Record)).ToListAsync();

        Assert.That(found, Is.EqualTo(Multiples(3).Union(Multiples(2)).Where(one => one >= from).Order()
            .Select(one => $"{KeyOf(one)} {(one % 3 == 0 ? "new" : "old")}")));
    }

    [Test]
    public async Task Scan_AnyPartDamagedOrCut_FailsButIsNoLoss([Values(0, 1, 5, 9)] int tenths, [Values] bool isCut)
    {
        var run = await WriteAsync(Multiples(1), "a");
        string path = Path.Combine(_directory, run.Key);
        byte[] bytes = await File.ReadAllBytesAsync(path);
        int at = bytes.Length * tenths / 10;
        bytes[at] ^= 1;
        await File.WriteAllBytesAsync(path, isCut ? bytes[..at] : bytes);

        var failure = await Attempt.OnStoreAsync(() => NewReader().ScanAsync([run], "", default).CountAsync().AsTask());

        Assert.That(failure is StoreException { IsLoss: false });
        Assert.That(failure!.Message, Does.Contain("tape recover"));
    }

    [Test]
    public async Task List_WhileAMergeReplacesItsRun_HasEachKeyOnce()
    {
        var old = await WriteAsync(Multiples(1), "a");
        await PublishAsync(1, old);
        List<string> keys = [];

        await foreach (var (record, _) in new PlaceIndex(_medium).ListAsync("key", default))
        {
            keys.Add(record.Key);
            if (keys.Count != 10)
                continue;
            await PublishAsync(2, await WriteAsync(Multiples(1), "a"));
            await _medium.DeleteAsync(old.Key, default);
        }

        Assert.That(keys, Is.EqualTo(Multiples(1).Select(KeyOf)));
    }

    [Test]
    public async Task Manifest_LostOrDamaged_IsNotAnEmptyIndex([Values] bool isLost)
    {
        _ = await WriteAsync(Multiples(1), "a");
        if (!isLost)
            await _medium.WriteTextAsync($"{TapeKeys.Runs}1", "{", default);

        var failure = await Attempt.OnStoreAsync(() => new PlaceIndex(_medium).ReadManifestAsync(default));

        Assert.That(failure is StoreException { IsLoss: false });
    }

    private static string KeyOf(int number) => $"key{number + 2000}";

    private static string TextOf(RunRecord record) => $"{record.Key} {Encoding.UTF8.GetString(record.Value)}";

    private static IEnumerable<int> Multiples(int factor) => Enumerable.Range(0, 500).Where(one => one % factor == 0);

    private RunReader NewReader() => new(_medium);

    private Task<SortedRun> WriteAsync(IEnumerable<int> numbers, string value) => RunWriter.WriteAsync(
        _medium,
        numbers.Select(number => new RunRecord(KeyOf(number), Encoding.UTF8.GetBytes(value))).ToAsyncEnumerable(),
        0,
        default,
        blockBytes: 300);

    private Task PublishAsync(long number, SortedRun run) => _medium.WriteTextAsync(
        $"{TapeKeys.Runs}{number}",
        JsonSerializer.Serialize(
            PlaceManifest.None with { Number = number, Runs = [run] }, TapeJson.Default.PlaceManifest),
        default);
}

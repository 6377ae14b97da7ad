using System;
using System.IO;
using System.Linq;
using System.Text.Json.Nodes;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Sessions;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Tests.Commands;

/// <summary>"init" with directories that are moved, copied and swapped. Each advice is followed.</summary>
[NonParallelizable]
internal sealed class InitCommandTests
{
    private DirectoryInfo _root = null!;
    private SimulatedVolume _volume = null!;
    private string _host = "";
    private bool _isMounted;

    [SetUp]
    public async Task BeginAsync()
    {
        (_root, _volume) = (Directory.CreateTempSubdirectory(), new SimulatedVolume { CommitsByItself = true });
        (_host, _isMounted) = ("one", true);
        _ = _root.CreateSubdirectory("mnt");
        await InitAsync("a=A");
        await ArchiveAsync(10);
    }

    [TearDown]
    public void End()
    {
        _volume.Dispose();
        _root.Delete(recursive: true);
    }

    [Test]
    public async Task SwappedDisk_AfterAnInitWithoutTheVolume_IsStillCompared()
    {
        await SwapForOlderCopyAsync();
        _isMounted = false;
        _ = await RunAsync("init", 0);

        _isMounted = true;
        Assert.That(await RunAsync("init", 1), Does.Contain("behind"));
        _ = await RunAsync("init --abandon a", 0);
        Assert.That(await RunAsync("init", 0), Does.Not.Contain("former store"));
    }

    [Test]
    public async Task SwappedDisk_AfterAnInitWithoutThatStore_IsStillCompared()
    {
        await InitAsync("a=A", "b=B");
        Move("B", "original");
        _ = await RunAsync("init", 1);

        Copy("original", "B");
        Assert.That(await RunAsync("init", 0), Does.Contain("former store \"b\""));
    }

    [Test]
    public async Task SwappedDisk_TogetherWithANewStore_IsNamedAndComparedNextTime()
    {
        await SwapForOlderCopyAsync();
        _ = _root.CreateSubdirectory("B");
        Configure("a=A", "b=B");
        Assert.That(await RunAsync("init", 0), Does.Contain("\"a\"").And.Contain("not compared"));
        Assert.That(await RunAsync("init", 1), Does.Contain("behind"));
    }

    [Test]
    public async Task SwappedDisk_OnAHostThatHasOnlyRun_IsCompared()
    {
        _host = "two";
        await SwapForOlderCopyAsync();
        Assert.That(await RunAsync("init", 1), Does.Contain("behind"));
    }

    [Test]
    public async Task Configuration_ThatCannotBeKept_IsReported()
    {
        _host = "archiver.json";
        foreach (string command in (string[])["init", "run --once"])
            Assert.That(await RunAsync(command, 0), Does.Contain("cannot keep a copy of the configuration"));
    }

    [Test]
    public async Task RenamedDirectory_ThatLacksACopy_IsAcceptedAfterVerify()
    {
        Move("A", "B");
        File.Delete(Directory.GetFiles(PathOf("B"), "*", SearchOption.AllDirectories)
            .Single(file => ObjectKind.Data.Has(Path.GetRelativePath(PathOf("B"), file).Replace('\\', '/'))));
        Configure("a=B");
        Assert.That(
            await RunAsync("init", 1),
            Does.Contain($"{PathOf("A")} cannot be read").And.Contain("verify\" with the new configuration"));

        _ = await RunAsync("verify", 1);
        _ = await RunAsync("init", 0);
    }

    [Test]
    public async Task FirstLocation_AfterTwoMoves_IsTakenBackUnderANewName([Values] bool isElsewhere)
    {
        Copy("A", "B");
        await InitAsync("a=B");
        if (isElsewhere)
        {
            _host = "two";
            await InitAsync("a=B");
        }

        Copy("B", "C");
        await InitAsync("a=C");
        await ArchiveAsync(11);
        _host = "one";
        Configure("a=A");
        Assert.That(
            await RunAsync("init", 1),
            Does.Contain(isElsewhere ? $"so has {PathOf("B")}" : $"is behind {PathOf("C")}").And.Contain("new name"));

        await InitAsync("a=C", "back=A");
        _ = await RunAsync("verify", 0);
    }

    [Test]
    public async Task FirstStore_AfterTwoReplacements_IsTakenBackUnderANewName()
    {
        foreach (var (old, next) in new[] { ("a=A", "b=B"), ("b=B", "c=C") })
        {
            await InitAsync(old, next);
            _ = await RunAsync("verify", 0);
            await InitAsync(next);
            _ = await RunAsync("run --once", 0);
        }

        Configure("a=A");
        Assert.That(await RunAsync("init", 1), Does.Contain("changed again").And.Not.Contain("--abandon"));

        await InitAsync("c=C", "back=A");
        _ = await RunAsync("verify", 0);
    }

    private string PathOf(string name) => Path.Join(_root.FullName, name);

    private void Move(string from, string to) => Directory.Move(PathOf(from), PathOf(to));

    private void Copy(string from, string to)
    {
        foreach (string file in Directory.GetFiles(PathOf(from), "*", SearchOption.AllDirectories))
        {
            var target = new FileInfo(Path.Join(PathOf(to), Path.GetRelativePath(PathOf(from), file)));
            target.Directory!.Create();
            File.Copy(file, target.FullName);
        }
    }

    private async Task SwapForOlderCopyAsync()
    {
        Copy("A", "old");
        await ArchiveAsync(11);
        Move("A", "original");
        Move("old", "A");
    }

    // Each store is NAME=DIRECTORY.
    private void Configure(params string[] stores)
    {
        var list = stores.Select(store => store.Split('='))
            .Select(store => new JsonObject { ["name"] = store[0], ["directory"] = PathOf(store[1]) });
        var json = new JsonObject { ["volume"] = PathOf("mnt"), ["stores"] = new JsonArray([.. list]) };
        File.WriteAllText(PathOf("archiver.json"), json.ToJsonString());
    }

    private async Task InitAsync(params string[] stores)
    {
        Array.ForEach(stores, store => _root.CreateSubdirectory(store.Split('=')[1]));
        Configure(stores);
        _ = await RunAsync("init", 0);
    }

    private async Task ArchiveAsync(ulong ino)
    {
        _volume.Write(ino, $"file{ino}", SimulatedSite.DataOf(ino));
        _ = await RunAsync("run --once", 0);
    }

    private async Task<string> RunAsync(string line, int exitCode)
    {
        var (output, error) = (Console.Out, Console.Error);
        await using var text = new StringWriter();
        Console.SetOut(text);
        Console.SetError(Console.Out);
        try
        {
            string[] arguments = [.. line.Split(' '), "--config", PathOf("archiver.json")];
            int result = await Program.RunAsync(arguments, new Host(this), default);
            Assert.That(result, Is.EqualTo(exitCode), $"{line}: {text}");
            return text.ToString();
        }
        finally
        {
            Console.SetOut(output);
            Console.SetError(error);
        }
    }

    private sealed class Host(InitCommandTests test) : ArchiverHost
    {
        protected override EarlierConfiguration Earlier => new(test.PathOf(test._host));

        public override Task<IArchiveVolume> OpenVolumeAsync(
            string mountPoint, string archiveId, CancellationToken cancellationToken) => test._isMounted
            ? Task.FromResult<IArchiveVolume>(test._volume)
            : throw new VolumeCallException(VolumeFault.Lost, "The volume is not mounted.");

        public override IDisposable? TakeNameLock(string name, ulong fsid, string store) => null;

        public override Task RequireOffVolumeAsync(string store, string volume, CancellationToken cancellationToken) =>
            Task.CompletedTask;
    }
}

using System;
using System.Threading;
using System.Threading.Channels;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Coherence;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Driver.WinFsp.Settings;

namespace ScoutFs.Driver.Tests.WinFsp;

/// <summary>A watcher's picture of a directory stays right. Calls of the engine stand for another node.</summary>
[CancelAfter(30_000)]
internal sealed class WatchedDirectoryTests : WinFspFixture
{
    private Channel<string> _events = null!;
    private ulong _directory;

    private RemoteChangeWatcher Watcher => Windows.RemoteChanges!;

    [SetUp]
    public async Task MakeWatcherAsync()
    {
        _directory = await MakeDirectoryAsync("d");
        Initialize(new WinFspOptions { MountPoint = "X:", IsShared = true }, TimeProvider.System);
        _events = Channel.CreateUnbounded<string>();
        Watcher.Removed = (path, _) => _events.Writer.TryWrite($"removed {path}");
        Watcher.Added = (path, _) => _events.Writer.TryWrite($"added {path}");
    }

    [TearDown]
    public async Task StopWatcherAsync() => await Watcher.DisposeAsync();

    [Test]
    public async Task Entry_KnownOnlyBetweenTwoPolls_IsReportedAsRemovedAsync(
        [Values("created", "renamed", "linked", "listed")] string how, CancellationToken cancellationToken)
    {
        ulong other = await CreateAsync("other");
        _ = await OpenAsync(@"\d");
        if (how == "created")
            await MakeClosedAsync(@"\d\f");
        else if (how == "renamed")
            Assert.That(await RenameAsync(@"\other", @"\d\f"), Is.EqualTo(NtStatus.Success));
        else if (how == "linked")
            Assert.That(await Windows.HardLinks.LinkAsync(other, @"\d\f", None), Is.Default);
        else
            _ = (await CreateAsync("f", _directory), await ListAsync(@"\d"));
        await UnlinkAsync("f", _directory);
        await Watcher.InvalidateAsync([_directory]);
        Watcher.Begin();
        Assert.That(await _events.Reader.ReadAsync(cancellationToken), Is.EqualTo(@"removed \d\f"));
    }

    [Test]
    public async Task Entry_AddedBeforeOrAfterTheFirstPoll_IsReportedAsync(
        [Values(1, 1001, 20_001)] int count, CancellationToken cancellationToken)
    {
        for (int i = 0; i < count; i++)
            _ = await CreateAsync($"old{i}", _directory);
        _ = await OpenAsync(@"\d");
        _ = await CreateAsync("first", _directory);
        await Watcher.InvalidateAsync([_directory]);
        Watcher.Begin();
        Assert.That(await _events.Reader.ReadAsync(cancellationToken), Is.EqualTo(@"added \d\first"));
        _ = await CreateAsync("second", _directory);
        await Watcher.InvalidateAsync([_directory]);
        Assert.That(await _events.Reader.ReadAsync(cancellationToken), Is.EqualTo(@"added \d\second"));
    }

    [Test]
    public async Task Entry_RemovedFromALargeDirectory_IsReportedAsync(
        [Values(1000, 1001, 20_000)] int count, CancellationToken cancellationToken)
    {
        await FillAsync(_directory, count - 1);
        await WatchAsync("last", () => CreateAsync("last", _directory), cancellationToken);
        await UnlinkAsync("last", _directory);
        await Watcher.InvalidateAsync([_directory]);
        Assert.That(await _events.Reader.ReadAsync(cancellationToken), Is.EqualTo(@"removed \d\last"));
    }

    // Only the newest entries are listed at each poll.
    [Test]
    public async Task Entry_OldestOfALargeDirectory_IsReportedWhenReplacedAsync(CancellationToken cancellationToken)
    {
        _ = await CreateAsync("first", _directory);
        await FillAsync(_directory, 1500);
        await WatchAsync("last", () => CreateAsync("last", _directory), cancellationToken);
        await UnlinkAsync("first", _directory);
        _ = await CreateAsync("other", _directory);
        await Watcher.InvalidateAsync([_directory]);
        string[] events =
            [await _events.Reader.ReadAsync(cancellationToken), await _events.Reader.ReadAsync(cancellationToken)];
        Assert.That(events, Is.EquivalentTo(new[] { @"removed \d\first", @"added \d\other" }));
    }

    [Test]
    public async Task Entry_RemovedFromALargeSubdirectoryThatIsThenOpened_IsReportedAsync(
        CancellationToken cancellationToken)
    {
        ulong large = 0;
        await WatchAsync(
            "new", async () => await FillAsync(large = await MakeDirectoryAsync("new", _directory), 1001),
            cancellationToken);
        for (int i = 0; i < 1001; i++)
            _ = await _events.Reader.ReadAsync(cancellationToken);
        _ = await OpenAsync(@"\d\new", AccessRights.ReadData);

        // The second report comes from a later round of polls than the open.
        foreach (string name in (string[])["first", "second"])
        {
            _ = await CreateAsync(name, _directory);
            await Watcher.InvalidateAsync([_directory]);
            Assert.That(await _events.Reader.ReadAsync(cancellationToken), Is.EqualTo($@"added \d\{name}"));
        }

        await UnlinkAsync("0", large);
        await Watcher.InvalidateAsync([large]);
        Assert.That(await _events.Reader.ReadAsync(cancellationToken), Is.EqualTo(@"removed \d\new\0"));
    }

    [Test]
    public async Task Entries_OfANewSubdirectory_AreReportedAsync(
        [Values(1000, 1001)] int count, CancellationToken cancellationToken)
    {
        await WatchAsync(
            "new", async () => await FillAsync(await MakeDirectoryAsync("new", _directory), count), cancellationToken);
        for (int i = 0; i < count; i++)
            Assert.That(await _events.Reader.ReadAsync(cancellationToken), Is.EqualTo($@"added \d\new\{i}"));
    }

    private async Task FillAsync(ulong directory, int count)
    {
        for (int i = 0; i < count; i++)
            _ = await CreateAsync($"{i}", directory);
    }

    // Opens the directory, and returns once the first poll has reported an entry that was added since.
    private async Task WatchAsync(string name, Func<Task> add, CancellationToken cancellationToken)
    {
        _ = await OpenAsync(@"\d", AccessRights.ReadData);
        await add();
        await Watcher.InvalidateAsync([_directory]);
        Watcher.Begin();
        Assert.That(await _events.Reader.ReadAsync(cancellationToken), Is.EqualTo($@"added \d\{name}"));
    }
}

using System;
using System.Threading;
using System.Threading.Channels;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Coherence;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Names;
using ScoutFs.Platform.Text;
using ScoutFs.Testing.Nodes;

namespace ScoutFs.Driver.Tests.WinFsp;

/// <summary>Windows is notified of what other nodes change in open files.</summary>
internal sealed class RemoteChangeWatcherTests : MountedFixture
{
    [Test]
    [CancelAfter(60_000)]
    public async Task File_ChangedBetweenItsOpenAndTheFirstPoll_IsReported(CancellationToken cancellationToken)
    {
        var open = new OpenFiles(UpcaseTable.Exact);
        var changed = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var watcher = new RemoteChangeWatcher(Fs, open, NameMap.Sfu, TimeProvider.System);
        watcher.Changed = path => changed.TrySetResult(path);
        ulong same = await OpenAsync("same");
        ulong written = await OpenAsync("written");

        // Another node takes the lock of both files.
        await watcher.InvalidateAsync([same, written]);
        await WriteAsync(written, 0, Random(10));
        watcher.Begin();
        Assert.That(await changed.Task.WaitAsync(cancellationToken), Is.EqualTo(@"\written"));

        async Task<ulong> OpenAsync(string name)
        {
            ulong ino = await CreateAsync(name);
            var file = new OpenFile { Ino = ino, Path = $@"\{name}", KnownDataVersion = await VersionAsync(ino) };
            Assert.That(open.TryAdd(file, open.Stamp, out _), Is.True);
            watcher.Watch(ino);
            return ino;
        }
    }

    [Test]
    [CancelAfter(60_000)]
    public async Task Name_ReplacedAtItsPosition_IsRemovedAndAdded(CancellationToken cancellationToken)
    {
        var open = new OpenFiles(UpcaseTable.Exact);
        var events = Channel.CreateUnbounded<string>();
        await using var watcher = new RemoteChangeWatcher(Fs, open, NameMap.Sfu, TimeProvider.System);
        watcher.Changed = path => events.Writer.TryWrite($"changed {path}");
        watcher.Removed = (path, _) => events.Writer.TryWrite($"removed {path}");
        watcher.Added = (path, _) => events.Writer.TryWrite($"added {path}");
        ulong directory = await MakeDirectoryAsync("d");
        _ = await CreateAsync("name", directory);
        _ = await CreateAsync("new");

        // The report of this file shows that the directory has been polled.
        ulong last = await MakeFileAsync("last", Random(10));
        Assert.That(open.TryAdd(new OpenFile { Ino = directory, Path = @"\d" }, open.Stamp, out _), Is.True);
        Assert.That(open.TryAdd(new OpenFile { Ino = last, Path = @"\last" }, open.Stamp, out _), Is.True);
        await watcher.InvalidateAsync([directory, last]);
        watcher.Begin();
        Assert.That(await events.Reader.ReadAsync(cancellationToken), Is.EqualTo(@"changed \last"));

        Assert.That(await Fs.RenameAsync(Root, Name("new"), directory, Name("name"), false, None), Is.Default);
        await watcher.InvalidateAsync([directory]);
        Assert.That(await events.Reader.ReadAsync(cancellationToken), Is.EqualTo(@"removed \d\name"));
        Assert.That(await events.Reader.ReadAsync(cancellationToken), Is.EqualTo(@"added \d\name"));
    }
}

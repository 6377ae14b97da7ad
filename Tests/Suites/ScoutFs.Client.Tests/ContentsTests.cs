using System;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;

namespace ScoutFs.Client.Tests;

/// <summary>Contents of files on their way to the archive and back.</summary>
[CancelAfter(180_000)]
internal sealed class ContentsTests
{
    [Test]
    public async Task Cycle_CopyReleaseReadStage_GivesReadersTheirContents(CancellationToken cancellationToken)
    {
        using var volume = await SharedMount.OpenAsync();
        byte[] contents = RandomBytes((3 << 20) + 777);
        var (path, ino) = await SharedMount.MakeFileAsync(volume, "cycle", contents);
        var state = await volume.GetFileAsync(ino, cancellationToken);
        Assert.That((state.Size, state.OfflineBytes), Is.EqualTo(((long)contents.Length, 0L)));
        using var copy = new MemoryStream();
        await using (var source = volume.OpenContents(state.Version))
            await source.CopyToAsync(copy, cancellationToken);
        Assert.That(copy.ToArray().AsSpan().SequenceEqual(contents), "The copy differs");

        await volume.ReleaseAsync(state.Version, cancellationToken);
        var released = await volume.GetFileAsync(ino, cancellationToken);
        Assert.That((released.OnlineBytes, released.OfflineBytes), Is.EqualTo((0L, 769 * 4096L)));
        Assert.That(released.Version, Is.EqualTo(state.Version));
        var extents = await Calls.ToListAsync(volume.ListExtentsAsync(ino, cancellationToken));
        Assert.That(extents, Is.EqualTo(new[] { new FileExtent(0, 769 * 4096L, true, false) }));

        // A program wants it; who has the archive is told and brings it.
        var reading = Task.Run(() => File.ReadAllBytes(path), cancellationToken);
        await foreach (var waiting in volume.ListWaitingAsync(follows: true, cancellationToken))
        {
            if (waiting.Ino != ino)
                continue;
            Assert.That(waiting.Operation, Is.EqualTo(WaitingOperation.Read));
            Assert.That(waiting.ProcessId, Is.EqualTo(Environment.ProcessId));
            Assert.That(waiting.Since, Is.EqualTo(DateTimeOffset.UtcNow).Within(TimeSpan.FromMinutes(1)));
            break;
        }

        copy.Position = 0;
        long sent = 0;
        var progress = new Progress(bytes => sent = bytes);
        long staged = await volume.StageAsync(
            state.Version, copy, staged: progress, cancellationToken: cancellationToken);
        Assert.That((staged, sent), Is.EqualTo(((long)contents.Length, (long)contents.Length)));
        Assert.That((await reading).AsSpan().SequenceEqual(contents), "The recalled file differs");
    }

    [Test]
    public async Task File_ThatIsWrittenContinuously_IsListedAndRead(CancellationToken cancellationToken)
    {
        using var volume = await SharedMount.OpenAsync();
        byte[] contents = RandomBytes(100_000);
        var (path, ino) = await SharedMount.MakeFileAsync(volume, "busy", contents);
        File.SetLastAccessTimeUtc(path, DateTime.UnixEpoch.AddSeconds(77));
        Assert.That((await volume.GetFileAsync(ino, cancellationToken)).AccessTime, Is.EqualTo(new FileTime(77, 0)));
        ulong committed = (await volume.GetStateAsync(cancellationToken)).CommittedSeq;
        using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Write);
        await RandomAccess.WriteAsync(file, new byte[] { 1 }, contents.Length, cancellationToken);
        var changes = await Calls.ToListAsync(volume.ListUncommittedChangesAsync(committed, cancellationToken));
        Assert.That(changes.SelectMany(some => some).Select(change => change.Ino), Has.Member(ino));

        using var copy = new MemoryStream();
        await using (var source = volume.OpenChangingContents(ino, 0, contents.Length))
            await source.CopyToAsync(copy, cancellationToken);
        Assert.That(copy.ToArray(), Is.EqualTo(contents));
    }

    [Test]
    public async Task AnyCall_WithTheVersionOfOlderContents_DoesNothing(CancellationToken cancellationToken)
    {
        using var volume = await SharedMount.OpenAsync();
        var (path, ino) = await SharedMount.MakeFileAsync(volume, "changed", RandomBytes(100_000));
        var old = (await volume.GetFileAsync(ino, cancellationToken)).Version;
        byte[] contents = RandomBytes(100_000);
        await File.WriteAllBytesAsync(path, contents, cancellationToken);
        foreach (var call in new Func<Task>[]
        {
            () => volume.ReleaseAsync(old, cancellationToken),
            () => volume.StageAsync(old, new MemoryStream(new byte[100_000]), cancellationToken: cancellationToken),
            async () => await volume.OpenContents(old).CopyToAsync(Stream.Null, cancellationToken),
        })
        {
            var failure = await Calls.CatchAsync(call);
            Assert.That((failure.Error, failure.Errno), Is.EqualTo((ScoutFsError.ContentsChanged, 116)));
            Assert.That(failure.Message, Does.Contain("data has changed"));
        }

        Assert.That(await File.ReadAllBytesAsync(path, cancellationToken), Is.EqualTo(contents));
    }

    [Test]
    public async Task OpenContents_ReadWithoutAsync_HasTheSameBytes(CancellationToken cancellationToken)
    {
        using var volume = await SharedMount.OpenAsync();
        byte[] contents = RandomBytes(50_000);
        var (_, ino) = await SharedMount.MakeFileAsync(volume, "part", contents);
        var version = (await volume.GetFileAsync(ino, cancellationToken)).Version;
        using var source = volume.OpenContents(version, offset: 5, length: 40_000);
        using var copy = new MemoryStream();
        await Task.Run(() => source.CopyTo(copy, bufferSize: 100), cancellationToken);
        Assert.That(copy.ToArray(), Is.EqualTo(contents[5..40_005]));
        Assert.That(source.Position, Is.EqualTo(40_000));
        Assert.That(volume.OpenContents(version, length: 0).ReadByte(), Is.EqualTo(-1));
    }

    [Test]
    public async Task OpenContents_OfflineFile_FailsImmediately(CancellationToken cancellationToken)
    {
        using var volume = await SharedMount.OpenAsync();
        var (_, ino) = await SharedMount.MakeFileAsync(volume, "offline", RandomBytes(8192));
        var version = (await volume.GetFileAsync(ino, cancellationToken)).Version;
        await volume.ReleaseAsync(version, 4096, 4096, cancellationToken);
        var failure = await Calls.CatchAsync(async () => await volume.OpenContents(version).CopyToAsync(Stream.Null));
        Assert.That(failure.Error, Is.EqualTo(ScoutFsError.Offline));
    }

    [Test]
    public async Task FailWaiting_OfAReader_GivesHimTheError(CancellationToken cancellationToken)
    {
        using var volume = await SharedMount.OpenAsync();
        var (path, ino) = await SharedMount.MakeFileAsync(volume, "lost", RandomBytes(4096));
        await volume.ReleaseAsync((await volume.GetFileAsync(ino, cancellationToken)).Version, cancellationToken);
        var reading = Task.Run(() => File.ReadAllBytes(path), cancellationToken);
        await SharedMount.UntilAsync(
            async () => (await Calls.ToListAsync(volume.ListWaitingAsync(cancellationToken: cancellationToken)))
                .Any(waiting => waiting.Ino == ino),
            cancellationToken);
        Assert.That(await volume.FailWaitingAsync(ino, cancellationToken: cancellationToken), Is.EqualTo(1));
        Assert.That(async () => await reading, Throws.InstanceOf<IOException>());
    }

    [Test]
    public async Task Calls_ThatMakeNoSense_AreRefusedBeforeAnythingIsDone(CancellationToken cancellationToken)
    {
        using var volume = await SharedMount.OpenAsync();
        var version = new FileVersion(1, 1);
        Assert.That(() => volume.OpenContents(version, -1), Throws.InstanceOf<ArgumentOutOfRangeException>());
        Assert.That(
            () => volume.ReleaseAsync(version, 0, -4096, cancellationToken),
            Throws.InstanceOf<ArgumentOutOfRangeException>());
        Assert.That(
            () => volume.FailWaitingAsync(1, 0, cancellationToken), Throws.InstanceOf<ArgumentOutOfRangeException>());
        var failure = await Calls.CatchAsync(() => volume.GetFileAsync(1UL << 50, cancellationToken));
        Assert.That(failure.Error, Is.EqualTo(ScoutFsError.NotFound));
    }

    private static byte[] RandomBytes(int length)
    {
        byte[] bytes = new byte[length];
        new Random(length).NextBytes(bytes);
        return bytes;
    }

    private sealed class Progress(Action<long> report) : IProgress<long>
    {
        public void Report(long value) => report(value);
    }
}

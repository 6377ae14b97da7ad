using System;
using System.Linq;
using System.Threading;
using System.Threading.Channels;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Service;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;

namespace ScoutFs.Archiver.Tests.Archiving;

/// <summary>Stages of copying that run concurrently keep their order where it matters.</summary>
internal sealed class OverlapTests
{
    private const ulong FirstIno = 10;

    // Three batches.
    private const int FileCount = 4100;

    private static readonly CancellationToken None = CancellationToken.None;

    [Test]
    public async Task Batches_AfterOneThatFails_AreNeitherTaggedNorSkipped([Values(0, 1)] int failingPart)
    {
        var archive = new SimulatedArchive();
        archive.Archive = archive.Archive with { ParallelCount = 4, SmallFileSize = 4096 };
        await archive.Store.EnsureMarkAsync();
        for (ulong ino = FirstIno; ino < FirstIno + FileCount; ino++)
            archive.Volume.Write(ino, $"file{ino}", BitConverter.GetBytes(ino));
        int parts = 0;
        archive.Store.Accepts = key => !key.Contains("/catalogue/", StringComparison.Ordinal) || parts++ != failingPart;
        _ = await Assert.ThrowsAsync<StoreException>(() => archive.ArchiveAsync());
        Assert.That(await CountTaggedAsync(), Is.EqualTo(failingPart * 2000));

        await archive.ArchiveAsync();
        Assert.That(await CountTaggedAsync(), Is.EqualTo(FileCount));

        async Task<int> CountTaggedAsync()
        {
            var files = await archive.Volume.DescribeAsync([.. archive.Volume.Inodes], None);
            return files.Count(file => file.Tag?.Copy?.Sha256 == ContentsPiece.HashOf(
                BitConverter.GetBytes(file.Inode.Ino)));
        }
    }

    [Test]
    [CancelAfter(300_000)]
    public async Task Upload_WhileAnotherCopyIsReadBack_BeginsWithinTheLimit(CancellationToken end)
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        site.Archive = site.Archive with { ParallelCount = 1, ReadsBack = true };
        ulong[] inos = [.. Enumerable.Range(20, 20).Select(ino => (ulong)ino)];
        Array.ForEach(inos, site.Write);
        var readBacks = Channel.CreateUnbounded<TaskCompletionSource>();
        using var store = new GatedStore(site.Disks['a']);
        store.BeforeRead = (key, _) => StoreKeys.IsOfContents(key) ? HoldAsync() : Task.CompletedTask;
        using var mover = new Mover(site.Volume, store, site.MoverSettings, site.Report, site.Time);

        // Each read-back is held until the next has begun. A third would have many chances to show.
        var running = mover.RunOnceAsync(end);
        var held = await readBacks.Reader.ReadAsync(end);
        foreach (ulong ino in inos[..^1])
        {
            var next = await readBacks.Reader.ReadAsync(end);
            Assert.That(await site.Volume.FindTagAsync(ino, end), Is.Null);
            Assert.That(readBacks.Reader.Count, Is.Zero);
            held.SetResult();
            held = next;
        }

        held.SetResult();
        await running;
        Assert.That(await site.ListIntactAsync('a'), Is.SupersetOf(inos));

        Task HoldAsync()
        {
            var readBack = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _ = readBacks.Writer.TryWrite(readBack);
            return readBack.Task;
        }
    }

    [Test]
    public async Task File_WithMorePiecesThanBuffers_IsStoredAndCheckedInOrder()
    {
        var archive = new SimulatedArchive();
        byte[] contents = new byte[(4 * ContentsPiece.MaxBytes) + 100];
        for (int at = 0; at < contents.Length; at += 4096)
            _ = BitConverter.TryWriteBytes(contents.AsSpan(at), at + 1);
        archive.Volume.Write(FirstIno, "large", contents);
        await archive.ArchiveAsync();
        var copy = (await archive.Volume.FindTagAsync(FirstIno, None))!.Copy!;
        Assert.That(archive.Store.Objects[copy.Key].AsSpan().SequenceEqual(contents));
        Assert.That(copy.Sha256, Is.EqualTo(ContentsPiece.HashOf(contents)));

        // The read-back finds damage in the first and in the last piece.
        foreach (int at in new[] { 0, contents.Length - 1 })
        {
            await archive.Store.DeleteAsync(copy.Key, None);
            archive.Store.Opening = key =>
            {
                if (key == copy.Key)
                    archive.Store.Objects[key][at] = (byte)(contents[at] ^ 1);
            };
            var inode = (await archive.Volume.FindInodeAsync(FirstIno, None))!;
            _ = await Assert.ThrowsAsync<StoreException>(
                () => archive.Contents.CopyAsync(SimulatedVolume.Fsid, inode, null, None));
        }
    }
}

using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Sizes;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Offline.Repair;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Leader;

/// <summary>One corrupt leaf of fs_root costs only the files in it, through merges, remounts and a repair.</summary>
internal sealed class CorruptLeafTests
{
    private const int FilesOfDirectory = 1000;

    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly byte[] Xattr = [.. "user.round"u8];

    [Test]
    public async Task Merges_WithACorruptLeaf_Continue([Values("inodes", "index", "index end")] string leaf)
    {
        int count = TestSize.Of(20_000, 40_000, leaf == "index end" ? 100_000 : 1_000_000);
        var (meta, data) = await TestNode.FormatAsync();
        var node = await TestNode.StartAsync(meta, data);
        var files = new List<(ulong Directory, byte[] Name, ulong Ino)>();
        for (ulong directory = 0; files.Count < count;)
        {
            byte[] name = Encoding.ASCII.GetBytes($"{files.Count}");
            if (files.Count % FilesOfDirectory == 0)
                directory = await CreateAsync(node.Fs, FormatConstants.RootIno, name, FileMode.Directory);
            files.Add((directory, name, await CreateAsync(node.Fs, directory, name, FileMode.Regular)));
        }

        await FsLeaves.MergeAsync(node);
        ulong middle = files[(count / 2) + 300].Ino;
        ulong seq = (await node.Fs.GetAttributesAsync(middle, None)).Item.MetaSeq;
        var key = leaf == "inodes"
            ? Keys.Inode(middle)
            : new ItemKey(KeyZone.InodeIndex, 0, KeyType.MetaSeq, leaf == "index" ? seq : seq << 20, middle);

        // A change of the leaf's items is waiting for the next merge.
        Assert.That(await SetAsync(middle, 0), Is.EqualTo(FsError.None));
        await node.UnmountAsync();
        await FsLeaves.InvertAsync(meta, key);

        for (byte round = 1; round <= 3; round++)
        {
            node = await TestNode.StartAsync(meta, data, 1UL + round);
            var gone = new HashSet<ulong>();
            foreach (var (directory, name, ino) in files)
            {
                // The leaves beside the corrupt one become empty.
                bool deletes = round == 2 && Math.Abs((long)ino - (long)middle) < 1500;
                var error = deletes
                    ? await node.Fs.UnlinkAsync(directory, name, false, None)
                    : await SetAsync(ino, round);
                if (error != FsError.None)
                    Assert.That((error, round, leaf), Is.EqualTo((FsError.Corrupt, 1, "inodes")));
                _ = (deletes || error != FsError.None) && gone.Add(ino);
            }

            _ = files.RemoveAll(file => gone.Contains(file.Ino));
            Assert.That(round > 1 || files.Count >= 0.99 * count, $"{files.Count} files are left.");
            await FsLeaves.MergeAsync(node);
            await FsLeaves.MergeAsync(node);
            Assert.That(node.Leader.Commit.Stable.Logs.Values.Count(log => log.Rid == LogTrees.CarriedRid) == 1);
            await TestContext.Out.WriteLineAsync($"Round {round}: {files.Count} of {count} files.");
            await node.UnmountAsync();
        }

        // As if the fault had been in the path to the disk: nothing that was carried may be lost.
        var target = new MemoryBlockDevice("target", meta.SizeBytes);
        if (leaf == "index end")
            await FsLeaves.InvertAsync(meta, key);
        else
            _ = await VolumeRepair.RunAsync(meta, data, target, new() { Seed = 1, Now = DateTimeOffset.UtcNow }, None);
        meta = leaf == "index end" ? meta : target;
        await MountedFixture.CheckAsync(meta, data);
        node = await TestNode.StartAsync(meta, data, 9);
        await FsLeaves.MergeAsync(node);
        Assert.That(node.Leader.Commit.Stable.Logs.Values.Any(log => log.Rid == LogTrees.CarriedRid), Is.False);
        foreach (var (directory, name, ino) in files)
        {
            if ((await node.Fs.LookupAsync(directory, name, None)).Ino != ino
                || await node.Fs.GetXattrAsync(ino, Xattr, None) is not (FsError.None, [3]))
                Assert.Fail($"Inode {ino} is lost or outdated.");
        }

        await node.UnmountAsync();
        await MountedFixture.CheckAsync(meta, data);

        ValueTask<FsError> SetAsync(ulong ino, byte value) =>
            node.Fs.SetXattrAsync(ino, Xattr, new[] { value }, XattrMode.Any, None);
    }

    private static async Task<ulong> CreateAsync(FileSystem fs, ulong directory, byte[] name, uint mode) =>
        (await fs.CreateAsync(directory, name, mode, 0, default, new Creator(0, 0, fs.Now), None)).Ino;
}

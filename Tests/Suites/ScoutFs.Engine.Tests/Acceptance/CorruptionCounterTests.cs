using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Acceptance;

/// <summary>Corrupt items are counted by kind and fail the operation with Corrupt.</summary>
internal sealed class CorruptionCounterTests
{
    private const ulong Root = FormatConstants.RootIno;

    private static readonly CancellationToken None = CancellationToken.None;

    private IBlockDevice _meta = null!;
    private IBlockDevice _data = null!;
    private TestNode _node = null!;

    [SetUp]
    public async Task MountAsync()
    {
        (_meta, _data) = await TestNode.FormatAsync();
        _node = await TestNode.StartAsync(_meta, _data);
    }

    [TearDown]
    public async Task StopAsync()
    {
        await _node.DisposeAsync();
        await _data.DisposeAsync();
        await _meta.DisposeAsync();
    }

    [Test]
    public async Task Entry_WithoutAName_IsCorruptHoweverItIsFound()
    {
        ulong ino = await CreateAsync("f", FileMode.Regular | 0x1a4);
        var entries = new List<ListedEntry>();
        _ = await _node.Fs.ListAsync(Root, 0, entries, 10, None);
        ulong pos = entries[0].Pos;
        byte[] value = new byte[Disk.SizeOf<DirentHeader>()];
        await _node.PutItemAsync(Root, Keys.Dirent(Root, NameHash.Compute("f"u8), pos), value[1..]);
        await _node.PutItemAsync(Root, Keys.Readdir(Root, pos), value);
        await _node.PutItemAsync(ino, Keys.LinkBackref(ino, Root, pos), value);

        Assert.That((await _node.Fs.LookupAsync(Root, "f"u8.ToArray(), None)).Error, Is.EqualTo(FsError.Corrupt));
        AssertCounted(Counter.CorruptDirentNameLen);
        Assert.That(
            await _node.Fs.RenameAsync(Root, "f"u8.ToArray(), Root, "f"u8.ToArray(), false, None),
            Is.EqualTo(FsError.Corrupt));
        Assert.That((await _node.Fs.ListAsync(Root, 0, entries, 10, None)).Error, Is.EqualTo(FsError.Corrupt));
        AssertCounted(Counter.CorruptDirentReaddirNameLen);
        Assert.That((await _node.Fs.GetParentAsync(ino, None)).Error, Is.EqualTo(FsError.Corrupt));
        AssertCounted(Counter.CorruptDirentBackrefNameLen);
    }

    [Test]
    public async Task Symlink_WithADamagedTarget_IsCorrupt()
    {
        ulong ino = await CreateAsync("s", FileMode.Symlink | 0x1ff, "abc");
        await _node.PutItemAsync(ino, Keys.Symlink(ino, 0), "abcd"u8.ToArray());
        await AssertSymlinkAsync(ino, Counter.CorruptSymlinkNotNullTerm);
        await _node.PutItemAsync(ino, Keys.Symlink(ino, 0), []);
        await AssertSymlinkAsync(ino, Counter.CorruptSymlinkMissingItem);
        var (_, item) = await _node.Fs.GetAttributesAsync(ino, None);
        item.Size = 0;
        await _node.PutItemAsync(ino, Keys.Inode(ino), Disk.Bytes(in item).ToArray());
        await AssertSymlinkAsync(ino, Counter.CorruptSymlinkInodeSize);
    }

    [Test]
    public async Task File_WithMoreBlocksThanItsInodeSays_CanBeTruncated()
    {
        ulong ino = await CreateAsync("f", FileMode.Regular | 0x1a4);
        _ = await _node.Fs.WriteAsync(ino, 0, new byte[3 * 4096], false, false, None);
        var (_, item) = await _node.Fs.GetAttributesAsync(ino, None);
        item.OnlineBlocks = 1;
        await _node.PutItemAsync(ino, Keys.Inode(ino), Disk.Bytes(in item).ToArray());

        Assert.That((await _node.Fs.TruncateAsync(ino, 0, None)).Error, Is.EqualTo(FsError.None));

        (_, item) = await _node.Fs.GetAttributesAsync(ino, None);
        Assert.That(item.OnlineBlocks.Value, Is.Zero);
        AssertCounted(Counter.CorruptInodeBlockCounts);
    }

    private async Task<ulong> CreateAsync(string name, uint mode, string target = "")
    {
        var (error, ino, _) = await _node.Fs.CreateAsync(
            Root,
            System.Text.Encoding.ASCII.GetBytes(name),
            mode,
            0,
            System.Text.Encoding.ASCII.GetBytes(target),
            new Creator(0, 0, _node.Fs.Now),
            None);
        Assert.That(error, Is.EqualTo(FsError.None));
        return ino;
    }

    private async Task AssertSymlinkAsync(ulong ino, Counter counter)
    {
        Assert.That((await _node.Fs.ReadSymlinkAsync(ino, None)).Error, Is.EqualTo(FsError.Corrupt));
        AssertCounted(counter);
    }

    private void AssertCounted(Counter counter) =>
        Assert.That(_node.Mount.Counters[counter], Is.EqualTo(1), Counters.NameOf(counter));
}

using System;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using static ScoutFs.Testing.Syscalls.Errno;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>
/// Archived files when their node is killed or unmounts. A version that an agent has seen stands for the same contents
/// afterwards, or is gone.
/// </summary>
[OnMount(NeedsRoot = true, NeedsOwnVolume = true)]
public sealed class VolumeEndTests
{
    private const int Block = 4096, Mib = 1 << 20;

    private TestVolume _volume = null!;

    private string FilePath => _volume.MountPoint + "/file";

    [SetUp]
    public async Task MountAsync() => _volume = await TestVolume.MountAsync();

    [TearDown]
    public async Task UnmountAsync() => await _volume.DisposeAsync();

    [Test]
    public async Task File_OverwrittenBeforeACrash_HasOldContentsOrANewVersion()
    {
        const int Size = 64 * Mib;
        byte[] piece = new byte[Mib];
        long version;
        using (OpenFile file = Open())
        {
            Fill((byte)'A');
            file.Sync().Ok();
            version = file.StatMore().Version;
            Fill((byte)'B');

            void Fill(byte letter)
            {
                piece.AsSpan().Fill(letter);
                for (int offset = 0; offset < Size; offset += Mib)
                    file.WriteAt(offset, piece).Ok();
            }
        }

        await _volume.CrashAsync();
        using OpenFile after = Open();
        if (after.StatMore().Version != version)
            return;
        int changed = after.ReadToEnd().AsSpan().Count((byte)'B');
        Assert.That(changed, Is.Zero, "new bytes under the version of the old ones");
    }

    [Test]
    public async Task Version_SeenBeforeACrash_IsNeverGivenToOtherContents()
    {
        long seen;
        using (OpenFile file = Open())
        {
            file.Write(new string('A', Block)).Ok();
            file.Sync().Ok();
            file.WriteAt(0, new string('B', Block)).Ok();
            seen = file.StatMore().Version;
        }

        await _volume.CrashAsync();
        using OpenFile after = Open();
        if (after.StatMore().Version == seen)
            Assert.That(after.TextAt(0, 1), Is.EqualTo("B"));
        after.WriteAt(0, new string('C', Block)).Ok();
        after.Sync().Ok();
        after.Release(0, Block, seen).Is(ESTALE);
        Assert.That(after.TextAt(0, 1), Is.EqualTo("C"));
    }

    [Test]
    public async Task Unmount_WhileProgramsWaitForTheArchive_EndsTheirWaits()
    {
        const int Blocks = 8;
        string contents = new('A', Blocks * Block);
        using var reader = new Peer();
        using var writer = new Peer();
        long version;
        using (OpenFile file = Open())
        {
            file.Write(contents).Ok();
            file.Sync().Ok();
            version = file.StatMore().Version;
            file.Release(0, Blocks * Block, version).Ok();
            reader.Call("open", "f", FilePath, (int)O_RDONLY).Ok();
            writer.Call("open", "f", FilePath, (int)O_WRONLY).Ok();
            reader.Begin("read", "f", Block, 10);
            writer.Begin("write", "f", 0, "text");
            ulong ino = file.Stat().Ino;
            Assert.That(SpinWait.SpinUntil(() => file.Waiting(ino).Count == 2, 60_000), Is.True, "nobody waits");
        }

        await _volume.CheckAsync();
        Assert.That(reader.End().Error, Is.Not.EqualTo(OK));
        Assert.That(writer.End().Error, Is.Not.EqualTo(OK));
    }

    private OpenFile Open() => OpenFile.At(-100, FilePath, O_CREAT | O_RDWR, 644);
}

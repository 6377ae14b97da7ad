using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Files;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Tests.Commands;

/// <summary>A repeated restore keeps what users have done since they got access to its tree.</summary>
[Platform("Linux", Reason = "The simulated mount point is no absolute path on Windows.")]
internal sealed class ResumedRestoreTests
{
    private const string Restore = "restore /mnt/top --to /mnt/new";
    private const uint Shared = 0x41ed;
    private const uint Private = 0x41c0;

    private static readonly CancellationToken None = CancellationToken.None;

    private SimulatedSite _site = null!;

    private SimulatedVolume Volume => _site.Volume;

    [SetUp]
    public async Task ArchiveTreeAsync()
    {
        _site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        ulong top = await MakeDirectoryAsync(SimulatedVolume.RootIno, "top");
        ulong sub = await MakeDirectoryAsync(top, "sub");
        Volume.Rename(10, "file10", sub);
        Volume.Rename(11, "file11", sub);
        Volume.TouchRoot();
        _ = await _site.RunOnceAsync();
    }

    [Test]
    public async Task Restore_InterruptedInItsRecalls_OnlyFinishesThem([Values("new", "new/sub")] string tightened)
    {
        using var end = new CancellationTokenSource();
        await WhenOpeningAsync(() => _site.Interleave(1, end.CancelAsync), end.Token);
        Assert.That(Volume.Read(await FindAsync("new/sub/file10")), Is.Null);
        Volume.SetMode(await FindAsync(tightened), Private);
        Volume.Delete(await FindAsync("new/sub/file11"));

        await ExpectAsync(0, Restore);
        Assert.That((await Volume.FindInodeAsync(await FindAsync(tightened), None))!.Mode, Is.EqualTo(Private));
        Assert.That(await FindAsync("new/sub/file11"), Is.Zero);
        await AssertFinishedAsync(10);
    }

    [Test]
    public async Task Restore_InterruptedBeforeItOpensTheTree_OpensIt()
    {
        using var end = new CancellationTokenSource();
        await WhenOpeningAsync(
            () =>
            {
                end.Cancel();
                end.Token.ThrowIfCancellationRequested();
            },
            end.Token);

        await ExpectAsync(0, Restore);
        var top = await Volume.FindInodeAsync(await FindAsync("new"), None);
        Assert.That((top!.Mode, top.Uid), Is.EqualTo((Shared, 1000U)));
        await AssertFinishedAsync(11);
    }

    [Test]
    public async Task Restore_ThatLeftAFileOut_CreatesItOnlyWithMissing()
    {
        Volume.Creating = (_, name) =>
            name == "file11" ? throw new VolumeCallException(VolumeFault.Refused, "No space.") : Task.CompletedTask;
        await ExpectAsync(1, Restore, "repeat the command with --missing");
        Volume.Creating = (_, _) => Task.CompletedTask;
        Volume.SetMode(await FindAsync("new/sub"), Private);

        await ExpectAsync(1, Restore, "add --missing");
        Assert.That(await FindAsync("new/sub/file11"), Is.Zero);
        await ExpectAsync(0, $"{Restore} --missing");
        Assert.That((await Volume.FindInodeAsync(await FindAsync("new/sub"), None))!.Mode, Is.EqualTo(Private));
        await AssertFinishedAsync(11);
    }

    [Test]
    public async Task Restore_ThatLeftASubdirectoryClosed_OpensItWithMissing()
    {
        int count = 0;
        Volume.SettingAttributes = _ =>
        {
            if (Interlocked.Increment(ref count) == 3)
                throw new VolumeCallException(VolumeFault.Refused, "No space.");
        };
        await ExpectAsync(1, Restore, "repeat the command with --missing");

        await ExpectAsync(0, $"{Restore} --missing");
        var sub = await Volume.FindInodeAsync(await FindAsync("new/sub"), None);
        Assert.That((sub!.Mode, sub.Uid), Is.EqualTo((Shared, 1000U)));
        await AssertFinishedAsync(11);
    }

    // The top gets its attributes after the two files and the subdirectory.
    private async Task WhenOpeningAsync(Action interrupt, CancellationToken end)
    {
        int count = 0;
        Volume.SettingAttributes = _ =>
        {
            if (Interlocked.Increment(ref count) == 4)
                interrupt();
        };
        var (exitCode, text) = await _site.CaptureAsync(Restore, null, end);
        Assert.That(exitCode, Is.EqualTo(130), text);
    }

    private async Task ExpectAsync(int expected, string line, string message = "")
    {
        var (exitCode, text) = await _site.CaptureAsync(line, null, None);
        Assert.That(exitCode, Is.EqualTo(expected), text);
        Assert.That(text, Does.Contain(message));
    }

    private async Task AssertFinishedAsync(ulong original)
    {
        ulong ino = await FindAsync($"new/sub/file{original}");
        Assert.That(Volume.Read(ino), Is.EqualTo(SimulatedSite.DataOf(original)));
        Assert.That(Volume.Xattrs.Keys.Select(key => key.Name), Does.Not.Contain(RestoreMarker.Xattr));
    }

    private async Task<ulong> FindAsync(string path)
    {
        ulong ino = SimulatedVolume.RootIno;
        foreach (string name in path.Split('/'))
            ino = await Volume.FindEntryAsync(ino, name, None);
        return ino;
    }

    private async Task<ulong> MakeDirectoryAsync(ulong parent, string name)
    {
        var record = new InodeRecord { Ino = 0, Time = 0, Mode = Shared, Uid = 1000 };
        var (ino, _) = await Volume.CreateAsync(parent, name, record, None);
        await Volume.SetAttributesAsync(ino, record, None);
        return ino;
    }
}

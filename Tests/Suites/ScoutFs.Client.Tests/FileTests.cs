using System;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;

namespace ScoutFs.Client.Tests;

/// <summary>Attributes and names of files, and finding volumes.</summary>
[CancelAfter(180_000)]
internal sealed class FileTests
{
    [Test]
    public async Task Open_OfAPathBelowTheMount_FindsTheVolume(CancellationToken cancellationToken)
    {
        using var volume = await SharedMount.OpenAsync();
        string directory = Path.Combine(volume.MountPoint, "below");
        _ = Directory.CreateDirectory(directory);
        using var same = await ScoutFsVolume.OpenAsync(directory, cancellationToken);
        Assert.That((same.MountPoint, same.Fsid), Is.EqualTo((volume.MountPoint, volume.Fsid)));
        var state = await same.GetStateAsync(cancellationToken);
        Assert.That((state.Fsid, state.FormatVersion), Is.EqualTo((volume.Fsid, 2UL)));
        Assert.That(state.TotalDataBytes, Is.EqualTo(16L << 30));
        Assert.That(state.FreeDataBytes, Is.Positive.And.LessThan(state.TotalDataBytes));
        Assert.That(state.FreeMetaBytes, Is.Positive.And.LessThan(state.TotalMetaBytes));
    }

    [Test]
    public async Task Open_OfAPathElsewhere_SaysWhatToDo()
    {
        var failure = await Calls.CatchAsync(() => ScoutFsVolume.OpenAsync("/proc"));
        Assert.That(failure.Error, Is.EqualTo(ScoutFsError.NotMounted));
        Assert.That(failure.Message, Does.StartWith("/proc is not on a scoutfs volume").And.Contains("scoutfs status"));
        failure = await Calls.CatchAsync(() => ScoutFsVolume.ConnectAsync("/proc/no.sock"));
        Assert.That(failure.Error, Is.EqualTo(ScoutFsError.NotMounted));
    }

    [Test]
    public async Task Calls_WhileTheVolumeIsNotThere_FailAndWorkAgainWhenItIs(CancellationToken cancellationToken)
    {
        using var volume = await SharedMount.OpenAsync();
        var (_, ino) = await SharedMount.MakeFileAsync(volume, "stays", [1]);
        var version = (await volume.GetFileAsync(ino, cancellationToken)).Version;
        using var oneMount = volume.ForMount((await volume.GetStateAsync(cancellationToken)).MountId);
        Assert.That((await oneMount.GetFileAsync(ino, cancellationToken)).Version, Is.EqualTo(version));
        var following = Calls.CatchAsync(
            () => Calls.ToListAsync(volume.ListWaitingAsync(follows: true, cancellationToken)));
        await SharedMount.UnmountAsync();
        try
        {
            Assert.That((await following).Error, Is.EqualTo(ScoutFsError.NotMounted));
            var failure = await Calls.CatchAsync(() => volume.GetFileAsync(ino, cancellationToken));
            Assert.That(failure.Error, Is.EqualTo(ScoutFsError.NotMounted));
            Assert.That(failure.Message, Does.StartWith("No node answers at"));
        }
        finally
        {
            await SharedMount.MountAgainAsync();
        }

        Assert.That((await volume.GetFileAsync(ino, cancellationToken)).Version, Is.EqualTo(version));
        var refusal = await Calls.CatchAsync(() => oneMount.GetFileAsync(ino, cancellationToken));
        Assert.That(refusal.Error, Is.EqualTo(ScoutFsError.NotMounted));
        Assert.That(refusal.Message, Does.EndWith("was remounted."));
    }

    [Test]
    public async Task Glance_AtAFileThatWasWrittenAgain_HasAnotherVersion(CancellationToken cancellationToken)
    {
        using var volume = await SharedMount.OpenAsync();
        var (path, ino) = await SharedMount.MakeFileAsync(volume, "glanced", [1]);
        var told = (await volume.GetFileAsync(ino, cancellationToken)).Version;
        var seen = await Calls.ToListAsync(volume.GlanceAtFilesAsync([1UL << 40, ino], cancellationToken));
        Assert.That((seen.Count, seen[0].State.Version, seen[0].Names[0].Name), Is.EqualTo((1, told, "glanced")));
        await File.WriteAllBytesAsync(path, [2], cancellationToken);
        seen = await Calls.ToListAsync(volume.DescribeFilesRelaxedAsync([ino], cancellationToken));
        Assert.That(seen[0].State.Version, Is.Not.EqualTo(told));
    }

    [Test]
    public async Task Sync_AfterAChange_HasItCommitted(CancellationToken cancellationToken)
    {
        using var volume = await SharedMount.OpenAsync();
        await volume.SetXattrAsync(1, "user.synced", new byte[1], cancellationToken);
        ulong seq = (await volume.GetFileAsync(1, cancellationToken)).MetaSeq;
        await volume.SyncAsync(cancellationToken);
        Assert.That((await volume.GetStateAsync(cancellationToken)).CommittedSeq, Is.AtLeast(seq));
    }

    [Test]
    public async Task ListLinks_OfAFileWithTwoNames_HasBothPaths(CancellationToken cancellationToken)
    {
        using var volume = await SharedMount.OpenAsync();
        _ = Directory.CreateDirectory(Path.Combine(volume.MountPoint, "names"));
        var (first, ino) = await SharedMount.MakeFileAsync(volume, "names/first", [1]);
        string second = Path.Combine(volume.MountPoint, "second");
        _ = await Programs.RunAsync("ln", first, second);
        var links = await Calls.ToListAsync(volume.ListLinksAsync(ino, cancellationToken));
        Assert.That(links.Select(link => link.FullPath), Is.EquivalentTo(new[] { first, second }));
        Assert.That(links.Select(link => link.VolumePath), Is.EquivalentTo(new[] { "names/first", "second" }));
        Assert.That(links.Select(link => link.Name), Is.EquivalentTo(new[] { "first", "second" }));
        Assert.That((await volume.GetFileAsync(ino, cancellationToken)).LinkCount, Is.EqualTo(2));
        Assert.That(() => volume.FindFileAsync("/proc", cancellationToken), Throws.ArgumentException);
    }

    [Test]
    public async Task SetFile_OfANewFile_RestoresOneWhoseContentsAreInTheArchive(CancellationToken cancellationToken)
    {
        using var volume = await SharedMount.OpenAsync();
        var (path, ino) = await SharedMount.MakeFileAsync(volume, "restored", []);
        var made = FileTime.FromDateTimeOffset(new DateTimeOffset(2001, 2, 3, 4, 5, 6, 789, TimeSpan.FromHours(2)));
        var changes = new FileChanges
        {
            DataVersion = 7,
            Size = 5000,
            IsOffline = true,
            CreationTime = made with { Nanoseconds = 123_456_789 },
            ProjectId = 9,
        };
        await volume.SetFileAsync(ino, changes, cancellationToken);
        var state = await volume.GetFileAsync(ino, cancellationToken);
        Assert.That((state.Size, state.OfflineBytes, state.ProjectId), Is.EqualTo((5000L, 8192L, 9UL)));
        Assert.That(state.Version, Is.EqualTo(new FileVersion(ino, 7)));
        Assert.That(state.CreationTime, Is.EqualTo(new FileTime(made.Seconds, 123_456_789)));
        Assert.That((state.IsRegularFile, state.IsDirectory), Is.EqualTo((true, false)));
        _ = await volume.StageAsync(
            state.Version, new MemoryStream(new byte[5000]), cancellationToken: cancellationToken);
        Assert.That(await File.ReadAllBytesAsync(path, cancellationToken), Is.EqualTo(new byte[5000]));

        // It has contents by now.
        var failure = await Calls.CatchAsync(() => volume.SetFileAsync(ino, changes, cancellationToken));
        Assert.That(failure.Error, Is.EqualTo(ScoutFsError.Invalid));
    }

    [TestCase(0, 0L)]
    [TestCase(-1, 999_999_900L)]
    [TestCase(1_700_000_000, 100L)]
    public void FileTime_OfTheFramework_ComesBack(long seconds, long nanoseconds)
    {
        var time = new FileTime(seconds, (uint)nanoseconds);
        Assert.That(FileTime.FromDateTimeOffset(time.ToDateTimeOffset()), Is.EqualTo(time));
    }

    [Test]
    public void FileVersion_AsText_ComesBack()
    {
        var version = new FileVersion(1042, ulong.MaxValue);
        Assert.That(version.ToString(), Is.EqualTo("1042.18446744073709551615"));
        Assert.That(FileVersion.Parse(version.ToString()), Is.EqualTo(version));
        foreach (string text in new[] { "", "1042", "1042.", ".3", "1042.3.4", "-1.3" })
            Assert.That(() => FileVersion.Parse(text), Throws.TypeOf<FormatException>(), text);
    }
}

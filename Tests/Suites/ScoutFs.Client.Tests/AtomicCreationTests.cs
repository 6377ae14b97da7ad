using System;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;

namespace ScoutFs.Client.Tests;

/// <summary>An inode from <see cref="AtomicInodeCalls"/> has no name until it is complete.</summary>
[CancelAfter(180_000)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class AtomicCreationTests
{
    private const uint PrivateFile = 0x8180;
    private const uint Symlink = 0xa1ff;

    private ScoutFsVolume _volume = null!;
    private string _path = "";
    private ulong _directory;

    private string[] Entries => [.. new DirectoryInfo(_path).GetFileSystemInfos().Select(entry => entry.Name)];

    [SetUp]
    public async Task MakeDirectory()
    {
        _volume = await SharedMount.OpenAsync();
        _path = Directory.CreateDirectory(Path.Combine(_volume.MountPoint, $"atomic-{Guid.NewGuid():n}")).FullName;
        _directory = await _volume.FindFileAsync(_path);
    }

    [TearDown]
    public void Disconnect() => _volume?.Dispose();

    // The links take more than one message.
    [Test]
    public async Task Create_Completed_HasAllNamesOnlyAfterwards(CancellationToken end)
    {
        string[] names = [.. Enumerable.Range(0, 1500).Select(number => $"name{number}")];
        var (ino, isNew) = await CreateAsync(
            names,
            async unnamed =>
            {
                await CompleteAsync(unnamed, end);
                Assert.That(File.Exists(Path.Combine(_path, names[0])), Is.False);
                Assert.That(Entries, Is.Empty);
            },
            end);
        var state = await _volume.GetFileAsync(ino, end);
        Assert.That((state.LinkCount, state.OfflineBytes, state.IsRetained), Is.EqualTo((1500U, 4096L, true)));
        Assert.That(isNew, Is.True);
        Assert.That(Entries, Is.EquivalentTo(names));
        Assert.That(new FileInfo(Path.Combine(_path, names[0])), Has.Length.EqualTo(4096));

        var again = await CreateAsync(names, _ => throw new InvalidOperationException(), end);
        Assert.That(again, Is.EqualTo((ino, false)));
    }

    [Test]
    public async Task Create_ThatFailsOrIsCanceled_DeletesTheInode([Values] bool isCanceled, CancellationToken end)
    {
        using var canceling = CancellationTokenSource.CreateLinkedTokenSource(end);
        ulong ino = 0;
        var failure = await Assert.CatchAsync(() => CreateAsync(
            ["file"],
            async unnamed =>
            {
                await CompleteAsync(ino = unnamed, end);
                await (isCanceled ? canceling.CancelAsync() : throw new IOException());
            },
            canceling.Token));
        Assert.That(failure, isCanceled ? Is.InstanceOf<OperationCanceledException>() : Is.InstanceOf<IOException>());
        await UntilDeletedAsync(ino, end);
        Assert.That(Entries, Is.Empty);
    }

    [Test]
    public async Task Create_WhileTheVolumeIsUnmounted_LeavesNothing(CancellationToken end)
    {
        ulong ino = 0;
        var failure = await Calls.CatchAsync(() => CreateAsync(
            ["file"],
            async unnamed =>
            {
                await CompleteAsync(ino = unnamed, end);
                await SharedMount.UnmountAsync();
                await SharedMount.MountAgainAsync();
            },
            end));
        Assert.That(failure.Error, Is.EqualTo(ScoutFsError.NotMounted), failure.Message);
        await UntilDeletedAsync(ino, end);
        Assert.That(Entries, Is.Empty);
    }

    [Test]
    public async Task Create_WhoseNameIsTakenMeanwhile_ReturnsTheOtherFile(CancellationToken end)
    {
        string path = Path.Combine(_path, "file");
        ulong ino = 0;
        var made = await CreateAsync(
            ["file", "link"],
            async unnamed =>
            {
                await CompleteAsync(ino = unnamed, end);
                await File.WriteAllTextAsync(path, "other", end);
            },
            end);
        Assert.That(made, Is.EqualTo((await _volume.FindFileAsync(path, end), false)));
        Assert.That(await File.ReadAllTextAsync(path, end), Is.EqualTo("other"));
        await UntilDeletedAsync(ino, end);
        Assert.That(Entries, Is.EqualTo(["file"]));
    }

    [Test]
    public async Task Create_WithAFurtherNameInUse_KeepsTheCompleteFile(CancellationToken end)
    {
        await File.WriteAllTextAsync(Path.Combine(_path, "link"), "other", end);
        var failure = await Calls.CatchAsync(() => CreateAsync(["file", "link"], ino => CompleteAsync(ino, end), end));
        Assert.That(failure.Error, Is.EqualTo(ScoutFsError.AlreadyExists));
        Assert.That(new FileInfo(Path.Combine(_path, "file")), Has.Length.EqualTo(4096));
        Assert.That(await File.ReadAllTextAsync(Path.Combine(_path, "link"), end), Is.EqualTo("other"));
    }

    [Test]
    public async Task Create_OfASymlink_HasItsTarget(CancellationToken end)
    {
        _ = await _volume.CreateInodeAtomicallyAsync(
            [new(_directory, "link")], Symlink, _ => Task.CompletedTask, "target", cancellationToken: end);
        Assert.That(new FileInfo(Path.Combine(_path, "link")).LinkTarget, Is.EqualTo("target"));
    }

    [TestCase("directory", 0x41c0U)]
    [TestCase("typeless", 0U)]
    [TestCase("", PrivateFile)]
    [TestCase("..", PrivateFile)]
    [TestCase("a/b", PrivateFile)]
    [TestCase("without-target", Symlink)]
    public async Task Create_OfSomethingInvalid_ChangesNothing(string name, uint mode, CancellationToken end)
    {
        var failure = await Calls.CatchAsync(() => _volume.CreateInodeAtomicallyAsync(
            [new(_directory, name)], mode, _ => Task.CompletedTask, cancellationToken: end));
        Assert.That(failure.Error, Is.EqualTo(ScoutFsError.Invalid));
        Assert.That(Entries, Is.Empty);
    }

    private Task<(ulong Ino, bool IsNew)> CreateAsync(
        string[] names, Func<ulong, Task> complete, CancellationToken end) => _volume.CreateInodeAtomicallyAsync(
        [.. names.Select(name => new FileName(_directory, name))], PrivateFile, complete, cancellationToken: end);

    private async Task CompleteAsync(ulong ino, CancellationToken end)
    {
        await _volume.SetFileAsync(ino, new FileChanges { DataVersion = 7, Size = 4096, IsOffline = true }, end);
        await _volume.SetFileAsync(ino, new FileChanges { IsRetained = true }, end);
    }

    private Task UntilDeletedAsync(ulong ino, CancellationToken end) =>
        SharedMount.UntilAsync(async () => !(await _volume.ListInodesAsync(ino, end)).Contains(ino), end);
}

using System;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Syscalls;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>The node is killed as soon as a synchronous write has returned.</summary>
[OnMount(NeedsRoot = true, NeedsOwnVolume = true)]
public sealed class SynchronousWriteTests
{
    private const int RwfDsync = 2;

    // Two nodes keep running. Each test starts the third with its own options.
    private TestCluster _cluster = null!;
    private int _fileCount;

    [OneTimeSetUp]
    public async Task MountAsync() => _cluster = await TestCluster.MountAsync(count: 2);

    [OneTimeTearDown]
    public async Task UnmountAsync()
    {
        await _cluster.CheckAsync();
        await _cluster.DisposeAsync();
    }

    [TestCase("", O_WRONLY, RwfDsync)]
    [TestCase(",sync", O_WRONLY, 0)]
    [TestCase(",max_fuse_minor=38", O_SYNC | O_DIRECT, 0)]
    public async Task Write_InACluster_SurvivesACrash(string options, OpenFlags flags, int callFlags)
    {
        string name = $"file{++_fileCount}";
        await _cluster.StartAsync(2, options);
        using var buffer = new PageBuffer(4096);
        buffer.Bytes.Fill(7);
        using (var root = Folder.At(_cluster.PlaceOf(2)))
        using (var file = root.Open(name, O_CREAT | O_WRONLY | flags))
            file.WriteParts(0, buffer.Bytes, 1, callFlags).Ok();
        await _cluster.CrashAsync(2);
        using var other = Folder.At(_cluster.PlaceOf(0));
        Assert.That(other.ReadBytes(name), Is.EqualTo(buffer.Bytes.ToArray()));
    }

    [Test]
    public async Task Syncfs_WithDefaultOptions_SurvivesACrash()
    {
        await _cluster.StartAsync(2, "");
        using (var root = Folder.At(_cluster.PlaceOf(2)))
        using (var file = root.Open("synced", O_CREAT | O_WRONLY))
        {
            file.Write("text").Ok();
            (Environment.OSVersion.Version >= new Version(6, 18) ? file.SyncVolume() : file.Sync()).Ok();
        }

        await _cluster.CrashAsync(2);
        using var other = Folder.At(_cluster.PlaceOf(0));
        Assert.That(other.Read("synced"), Is.EqualTo("text"));
    }

    [Test]
    public async Task AsynchronousOverwrite_OnAStandaloneMount_SurvivesACrash()
    {
        await using var volume = await TestVolume.MountAsync();
        using var buffer = new PageBuffer(4096);
        using (var root = Folder.At(volume.MountPoint))
        using (var file = root.Open("file", O_CREAT | O_WRONLY | O_DIRECT | O_DSYNC))
        using (var queue = new AsyncQueue())
        {
            file.WriteAt(0, buffer.Bytes).Ok();
            buffer.Bytes.Fill(7);
            queue.SubmitWrite(file, 0, buffer).Ok();
            queue.Await().Ok();
        }

        await volume.CrashAsync();
        using var after = Folder.At(volume.MountPoint);
        Assert.That(after.ReadBytes("file"), Is.EqualTo(buffer.Bytes.ToArray()));
    }
}

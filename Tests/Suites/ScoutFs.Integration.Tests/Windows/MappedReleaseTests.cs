using System;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging.Abstractions;
using NUnit.Framework;
using ScoutFs.Driver;
using ScoutFs.Testing.Windows.Drives;
using ScoutFs.Volume.Primitives;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Kernel;
using ScoutFs.WinFsp.Host.Security;
using static ScoutFs.Testing.Windows.Model.NodeComparison;

namespace ScoutFs.Integration.Tests.Windows;

/// <summary>No node releases a file while Windows may hold modified pages of it.</summary>
internal sealed class MappedReleaseTests
{
    private const string Path = @"\??\X:\f";
    private const int Page = 4096;

    private DriveCluster _cluster = null!;

    [SetUp]
    public async Task StartAsync() =>
        _cluster = await DriveCluster.StartAsync(2, 1, NullLogger.Instance, usesNotifySessions: true);

    [TearDown]
    public async Task StopAsync() => await _cluster.DisposeAsync();

    [Test]
    public void Release_BesideAWritableView_IsRefusedUntilItsPagesAreGone(
        [Values(0, 1)] int agentNode, [Values] bool isHandleClosed, [Values] bool hasReaderMappedFirst)
    {
        var (kernel, agent) = (_cluster.Drives[0].Kernel, _cluster.Drives[agentNode]);
        var writing = new CreateParameters { Access = Rights.All, Disposition = Disposition.OpenIf };
        Assert.That(kernel.Create(Path, writing, out var file).Status, Is.Zero);
        Assert.That(kernel.Write(file!, 0, new byte[Page]).Status | kernel.Close(file!).Status, Is.Zero);
        ulong ino = Wait(agent.Mount.FindAsync("f", default)).Ino;

        // All paging then uses the reader's open, and the writer's store needs no request.
        NtView? first = null;
        if (hasReaderMappedFirst)
        {
            Assert.That(kernel.Create(Path, new(), out file).Status | kernel.Map(file!, out first).Status, Is.Zero);
            Assert.That(first!.Read(0, 1, out _) | kernel.Close(file!).Status, Is.Zero);
        }

        Assert.That(kernel.Create(Path, writing, out file).Status | kernel.Map(file!, out var view).Status, Is.Zero);
        if (isHandleClosed)
            _ = kernel.Close(file!);
        kernel.WaitForCloses();
        Assert.That(view!.Write(0, [7]), Is.Zero);
        Assert.That((Release(), Release()), Is.EqualTo((FsError.Stale, FsError.Stale)));

        view.Dispose();
        first?.Dispose();
        if (!isHandleClosed)
            _ = kernel.Close(file!);
        kernel.TrimMemory();
        byte[] stored = new byte[1];
        _ = Wait(agent.Node.Fs.ReadAsync(ino, 0, stored, default));
        Assert.That(stored[0], Is.EqualTo(7));
        Assert.That(SpinWait.SpinUntil(() => Release() == FsError.None, TimeSpan.FromMinutes(1)));

        FsError Release()
        {
            ulong version = Wait(agent.Node.Fs.GetAttributesAsync(ino, default)).Item.DataVersion;
            var files = new ArchiveFiles(agent.Node.Fs, agent.Mount.Caches);
            return Wait(files.ReleaseAsync(ino, 0, Page, version, default));
        }
    }
}

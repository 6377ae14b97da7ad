using System;
using System.Collections.Generic;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Platform.Threading;
using ScoutFs.Testing.Windows.Drives;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Win32;

namespace ScoutFs.Driver.Tests.WinFsp.Programs;

/// <summary>A drive in simulated time, whose callers wait for recalls without a timeout.</summary>
internal abstract class PacedDriveFixture : DriveFixture
{
    protected const int Page = 4096;

    private PacedClock? _clock;

    protected PacedClock Clock => _clock ??= new PacedClock();

    protected override TimeProvider DriveTime => Clock;

    protected override WinFspOptions Options => base.Options with { AlwaysRecallPrograms = [SimulatedDrive.Program] };

    /// <summary>The calls of an archive agent.</summary>
    protected ArchiveFiles Agent => new(Fs, Mount.Caches);

    [TearDown]
    public async Task StopClockAsync()
    {
        var unmounting = UnmountAsync().AsTask();
        while (!await unmounting.EndsWithinAsync(5))
            Clock.Advance(TimeSpan.FromSeconds(1));
        _clock?.Dispose();
        _clock = null;
    }

    /// <summary>Lets time pass, because an open of an offline file can wait a moment for others.</summary>
    protected override NtFile Open(
        string name, uint access = Rights.AllRead, FileMode mode = FileMode.Open, FileShare share = ShareAll,
        OpenFlags flags = OpenFlags.None) => Clock.Promptly(() => base.Open(name, access, mode, share, flags));

    /// <summary>Creates an offline file of three pages.</summary>
    protected async Task<OfflineFile> MakeOfflineAsync(string name)
    {
        byte[] data = Random(3 * Page);
        ulong ino = await MakeFileAsync(name, data);
        _ = await Fs.SetAttributesAsync(ino, new AttributeChanges { Permissions = 0x1b6 }, None);
        ulong version = await VersionAsync(ino);
        Assert.That(await Fs.ReleaseAsync(ino, 0, 3 * Page, version, None), Is.EqualTo(FsError.None));
        await Task.Yield();
        return new OfflineFile(ino, version, data);
    }

    protected async Task StageAsync(OfflineFile file, int page = 0, int pages = 3)
    {
        var (error, _) = await Agent.StageAsync(
            file.Ino, (ulong)(page * Page), file.Data.AsMemory(page * Page, pages * Page), file.Version, None);
        Assert.That(error, Is.EqualTo(FsError.None));
        await Task.Yield();
    }

    /// <summary>Starts a call, and returns once it has ended or made that many requests.</summary>
    protected Task<T> StartAsync<T>(Func<T> call, ulong requests = 1)
    {
        ulong before = Mount.ReadCounts().Requests;
        T result = default!;
        var task = Kernel.Activity.Start(() => result = call());
        Assert.That(SpinWait.SpinUntil(
            () => task.IsCompleted || Mount.ReadCounts().Requests >= before + requests, TimeSpan.FromSeconds(30)));
        return EndAsync();

        async Task<T> EndAsync()
        {
            await task;
            return result;
        }
    }

    /// <summary>Returns once that many requests of programs wait for a file.</summary>
    protected void ExpectWaiting(OfflineFile file, int count = 1) => Assert.That(SpinWait.SpinUntil(
        () => Mount.ListRequests(new HashSet<ulong> { file.Ino }).Count == count, TimeSpan.FromSeconds(20)));

    protected sealed record OfflineFile(ulong Ino, ulong Version, byte[] Data);
}

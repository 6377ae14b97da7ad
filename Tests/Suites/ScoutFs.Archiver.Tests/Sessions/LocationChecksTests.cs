using System.IO;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Sessions;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Hosting;

namespace ScoutFs.Archiver.Tests.Sessions;

/// <summary>Places that would cost data are refused.</summary>
internal sealed class LocationChecksTests
{
    [Test]
    public async Task Store_OnTheVolume_IsRefused([Values("", "store", "..store")] string name)
    {
        string volume = Path.Combine(Path.GetTempPath(), "volume");
        await Assert.ThatAsync(
            () => LocationChecks.RequireOffVolumeAsync(Path.Combine(volume, name), volume, CancellationToken.None),
            Throws.Exception.With.Message.Contain("is on the volume"));
    }

    [Test]
    public async Task Rebuild_IntoAVolumeWithFiles_OnlyResumes()
    {
        using var store = new SimulatedStore();
        using var volume = new SimulatedVolume();
        await RequireAsync();
        volume.Write(10, "used", []);
        await VolumeRecord.AddHeirAsync(store, 1, 3, CancellationToken.None);
        await Assert.ThatAsync(RequireAsync, Throws.Exception.With.Message.Contain("is not empty"));
        await VolumeRecord.AddHeirAsync(store, 1, 2, CancellationToken.None);
        await Assert.ThatAsync(RequireAsync, Throws.Exception.With.Message.Contain("is not empty"), "a clone");
        await RebuildMark.ClearAsync(store, 2, CancellationToken.None);
        await RequireAsync();

        Task RequireAsync() =>
            LocationChecks.RequireRebuildTargetAsync(volume, store, (1, long.MaxValue), 2, CancellationToken.None);
    }

    [Test]
    public void MountPoint_ThatDoesNotExist_IsRefused() => Assert.That(
        () => LocationChecks.RequireMountPoint(Path.Combine(Path.GetTempPath(), Path.GetRandomFileName())),
        Throws.TypeOf<NodeException>().With.Message.Contain("no directory"));
}

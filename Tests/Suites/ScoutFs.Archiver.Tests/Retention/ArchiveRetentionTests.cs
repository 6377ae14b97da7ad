using System;
using System.Linq;
using System.Threading.Tasks;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Retention;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Tests.Retention;

/// <summary>An archive that keeps ten years, 40 days after the deletion of a file.</summary>
public sealed class ArchiveRetentionTests
{
    private SimulatedSite _site = null!;
    private string _copy = "";
    private long _before;

    private SimulatedStore Disk => _site.Disks['a'];

    [SetUp]
    public async Task SetUpAsync()
    {
        _site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        (_copy, _before) = ((await _site.CopyOfAsync(10)).Key, _site.Time.GetUtcNow().ToUnixTimeSeconds() + 600);
        _site.Clean = new CleanSettings(default, TimeSpan.FromDays(3650));
        _site.Volume.Delete(10);
        Assert.That(await _site.CommandAsync("clean"), Is.Zero);
        _site.Time.Advance(TimeSpan.FromDays(40));
        _site.Clean = new CleanSettings(default, TimeSpan.FromDays(30)) { OmitsKeep = true };
    }

    [Test]
    public async Task Clean_WithAShorterConfiguration_KeepsTheCopy([Values] bool omitsKeep, [Values] bool isRecordLost)
    {
        _site.Clean = _site.Clean with { OmitsKeep = omitsKeep };
        foreach (string name in isRecordLost ? await Disk.ListNamesAsync("retention/", default) : [])
            await Disk.DeleteAsync("retention/" + name, default);
        Assert.That(await _site.CommandAsync("clean --trust-clock"), Is.Zero);
        Assert.That(Disk.Objects, Does.ContainKey(_copy));
        Assert.That(await RebuildEarlierAsync(), Is.Zero);
    }

    [Test]
    public async Task Shortening_ByTheCommand_IsLoggedAndEndsTheHistory()
    {
        var objects = Disk.Objects.ToDictionary();
        Assert.That(await _site.CommandAsync("retention --keep-days 7 --dry-run"), Is.Zero);
        Assert.That(Disk.Objects, Is.EquivalentTo(objects));
        Assert.That(await _site.CommandAsync("retention --keep-days 7"), Is.Zero);
        Assert.That((await ArchiveRetention.ReadLogAsync(Disk, default))[^1], Does.Contain("7 days. Shortened: 1 cop"));
        Assert.That(await _site.CommandAsync("clean --trust-clock"), Is.Zero);
        Assert.That(Disk.Objects, Does.Not.ContainKey(_copy));
        Assert.That(await RebuildEarlierAsync(), Is.EqualTo(1));
    }

    [Test]
    public async Task Shortening_OnACloneOrAgainstTheConfiguration_IsRefused([Values] bool isClone)
    {
        _site.Clean = _site.Clean with { OmitsKeep = isClone };
        if (isClone)
            _site.Volume.Node = new NodeState(new DiskIdentity("a-3", "a-4"), []);
        Assert.That(await _site.CommandAsync("retention --keep-days 7"), Is.EqualTo(1));
        Assert.That((await ArchiveRetention.ReadAsync(null, Disk, default))!.Period.Days, Is.EqualTo(3650));
    }

    [Test]
    public async Task Shortening_AgainstARunningArchiver_IsRefused()
    {
        var atCommand = new FakeTimeProvider(_site.Time.GetUtcNow().AddHours(1));
        await new MoverGroup(Disk, SimulatedVolume.Fsid, "two", atCommand) { KeepDays = 90 }.BeatAsync(new(), default);
        Assert.That(await _site.CommandAsync("retention --keep-days 7"), Is.EqualTo(1));
    }

    [TestCase("a-1", 0)]
    [TestCase("a-3", 30)]
    [TestCase("b-1", 30)]
    public async Task AssumedPeriod_AndAShorterStatedOne_YieldsOnlyToTheOriginal(string disk, int days)
    {
        var site = new SimulatedSite { Names = "a", Disks = { ['a'] = new() }, Clean = _site.Clean };
        site.Volume.Node = new NodeState(new DiskIdentity("a-1", "a-1"), []);
        _ = await site.InitAsync();
        site.Write(10);
        _ = await site.RunOnceAsync();
        (site.Volume.Node, site.Clean) = (new NodeState(new DiskIdentity(disk, disk), []), new(default, default));
        _ = await site.RunOnceAsync();
        Assert.That((await ArchiveRetention.ReadAsync(null, site.Disks['a'], default))!.Period.Days, Is.EqualTo(days));
    }

    private Task<int> RebuildEarlierAsync()
    {
        var volume = new SimulatedVolume { OwnFsid = 7 };
        volume.TouchRoot();
        return _site.CommandAsync($"rebuild /new --at {ClockLog.TextOf(_before)}", volume);
    }
}

using System;
using System.Linq;
using System.Text;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Cleaning;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Tests.Retention;

/// <summary>Rules that change, and folders that move, while a cleaning runs. The archive's own retention is 0.
/// </summary>
public sealed class RuleRetentionTests
{
    private const ulong Fsid = SimulatedVolume.Fsid;
    private const string Hold = "set hold --keep 10y";

    private SimulatedSite _site = null!;
    private CleanResult _result = null!;
    private int _attempts;

    [SetUp]
    public void SetUp() => _result = new();

    [Test]
    public async Task Clean_WhenARuleIsSet_KeepsTheVersion(
        [Values] bool isIncremental, [Values] bool hasContainers, [Values] bool isCommitting)
    {
        var copy = await DeleteFilesAsync("", hasContainers);
        _site.Interleave(1, PollAsync);
        await CleanAsync(isIncremental);
        Assert.That(await HasVersionAsync(copy));
        Assert.That(_attempts, Is.EqualTo(2));
        await RunAsync("clean --trust-clock", "verify");
        Assert.That(await HasVersionAsync(copy));

        async Task PollAsync()
        {
            if (isCommitting
                ? _site.Disks['a'].Objects.Keys.Any(
                    key => key.StartsWith(ArchiveKeys.Expired(Fsid), StringComparison.Ordinal))
                : _result.ExpiredCount > 0)
                await ChangeAsync(Hold);
            else
                _site.Interleave(1, PollAsync);
        }
    }

    [TestCase("set hold --keep 1d", Hold, true)]
    [TestCase("set hold --keep 10y --pattern other", Hold, true)]
    [TestCase("set hold --release never", Hold, true)]
    [TestCase(Hold + ";set short --keep 1d --pattern file*", "remove short", true)]
    [TestCase(Hold + ";set short --keep 1d --pattern file*", "set short --keep 1d --pattern other", true)]
    [TestCase("set hold --keep 1d", "set hold --keep 1d", false)]
    [TestCase("set hold --keep 1d", "set hold --keep 1d --release never", false)]
    [TestCase("set hold --keep 2d", "set hold --keep 1d", false)]
    [TestCase("set hold --keep 2d;set short --keep 1d", "remove hold", false)]
    [TestCase("set hold --keep 1d", "set other --release never --stores a", false)]
    public async Task Clean_WhenARuleChanges_RestartsOnlyIfItKeepsMore(string before, string change, bool keepsMore)
    {
        var copy = await DeleteFilesAsync(before);
        _site.Volume.AfterPolicy = () => ChangeAsync(change);
        await CleanAsync();
        Assert.That((await HasVersionAsync(copy), _attempts), Is.EqualTo((keepsMore, keepsMore ? 2 : 1)));
    }

    [Test]
    public async Task Clean_WhenAFolderMoves_RestartsOnlyIfARuleIsAffected(
        [Values] bool isIncremental, [Values("into", "onto", "out of short", "aside")] string move)
    {
        _site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        MakeFolder(20, "held");
        MakeFolder(21, "short", parent: 20);
        MakeFolder(22, "top", parent: move == "out of short" ? 21 : SimulatedVolume.RootIno);
        MakeFolder(23, "inner", parent: 22);
        _site.Volume.Rename(10, "file10", directory: 23);
        await SetRuleAsync("hold", """{"path":"/held/","keep_days":3660}""");
        await SetRuleAsync("short", """{"path":"/held/short/","keep_days":1}""");
        var copy = await DeleteAsync();
        _site.Interleave(1, PollAsync);
        await CleanAsync(isIncremental);
        Assert.That((await HasVersionAsync(copy), _attempts), Is.EqualTo(move == "aside" ? (false, 1) : (true, 2)));

        Task PollAsync()
        {
            if (_result.ExpiredCount == 0)
            {
                _site.Interleave(1, PollAsync);
            }
            else if (move == "onto")
            {
                _site.Volume.Rename(20, "old");
                _site.Volume.Rename(22, "held");
            }
            else
            {
                _site.Volume.Rename(22, "moved", move == "aside" ? SimulatedVolume.RootIno : 20);
            }

            return Task.CompletedTask;
        }
    }

    [Test]
    public async Task Clean_WhenARuleLosesItsFolder_KeepsWhatWasInIt([Values] bool isIncremental)
    {
        _site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        MakeFolder(20, "held");
        _site.Volume.Rename(12, "file12", directory: 20);
        await RunAsync("run --once");
        var copy = await _site.CopyOfAsync(12);
        _ = await DeleteAsync();
        await SetRuleAsync("hold", """{"path":"/held/","keep_days":3660}""");

        // The cleaning has found the folder for the first file, and has not read the path of the last one.
        _site.Volume.WithinDescription = ino =>
        {
            if (ino == 20 && _result.ExpiredCount > 0)
                _site.Volume.Rename(20, "renamed");
            return Task.CompletedTask;
        };
        await CleanAsync(isIncremental);
        Assert.That(await HasVersionAsync(copy));
    }

    [Test]
    public async Task Clean_AfterAFolderLeftARule_KeepsOnlyWhatWasInIt(
        [Values] bool isIncremental, [Values] bool isReplaced, [Values] bool isRenameArchived)
    {
        _site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        MakeFolder(20, "held");
        MakeFolder(21, "inner", parent: 20);
        _site.Volume.Rename(10, "file10", directory: 21);
        var copy = await DeleteAsync();
        await SetRuleAsync("hold", """{"path":"/held/","keep_days":3660}""");
        await RunAsync("run --once");
        _site.Volume.Rename(isReplaced ? 20UL : 21, "old");
        if (isReplaced)
            MakeFolder(22, "held");
        CopyRecord? later = null;
        if (isRenameArchived)
        {
            await RunAsync("run --once");
            _site.Write(30);
            _site.Volume.Rename(30, "later", directory: 21);
            await RunAsync("run --once");
            later = await _site.CopyOfAsync(30);
            _site.Volume.Delete(30);
            await RunAsync("clean");
            _site.Time.Advance(TimeSpan.FromDays(5));
        }

        await CleanAsync(isIncremental);
        Assert.That(await HasVersionAsync(copy));
        Assert.That(later is null || !await HasVersionAsync(later));
    }

    [Test]
    public async Task Clean_WithAnUnknownRule_DeletesNothing([Values] bool isRunning)
    {
        var copy = await DeleteFilesAsync("");
        if (isRunning)
            _site.Volume.AfterPolicy = SetAsync;
        else
            await SetAsync();
        Assert.That((await Attempt.OnStoreAsync(() => CleanAsync()))?.Message, Does.Contain("policy remove hold"));
        Assert.That(await HasVersionAsync(copy));

        Task SetAsync() => _site.Volume.SetXattrAsync(
            SimulatedVolume.RootIno,
            VolumePolicy.XattrOf("hold"),
            [.. """{"path":"/","keep_days":3660,"newer":1}"""u8],
            default);
    }

    [Test]
    public async Task RetiredVolume_WhenARuleIsSet_DoesNotExpire([Values] bool isSet)
    {
        _site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        var rollBack = _site.Volume.TakeSnapshot();
        _site.Write(20);
        await RunAsync("run --once");
        string key = (await _site.CopyOfAsync(20)).Key;
        rollBack();
        await RunAsync("run --once", $"retire {Fsid:x}");
        _site.Time.Advance(TimeSpan.FromDays(5));
        _site.Volume.AfterPolicy = isSet ? () => ChangeAsync(Hold) : null;
        await CleanAsync();
        Assert.That(await Retirement.HasExpiredAsync(_site.Contents.Store, Fsid, default), Is.EqualTo(!isSet));
        Assert.That(_site.Disks['a'].Objects.ContainsKey(key), Is.EqualTo(isSet));
    }

    [Test]
    public async Task DropSurplus_WhenARuleChanges_StopsOnlyForItsStores(
        [Values] bool hasContainers, [Values] bool isWider)
    {
        _site = await SimulatedSite.BeginAsync("ab", hasContainers);
        await RunAsync("policy set one --stores a", "run --once", "run --once");
        string key = (await _site.CopyOfAsync(12)).Key;

        // The rule changes just after the cleaning has applied it to the last file.
        _site.Volume.WithinDescription = ino =>
        {
            if (ino == 12 && _result.Phase?.Contains("surplus", StringComparison.Ordinal) == true)
                _site.Volume.AfterPolicy = () => ChangeAsync(isWider ? "set one --stores all" : "set two --copy yes");
            return Task.CompletedTask;
        };
        await CleanAsync(dropsSurplus: true);
        Assert.That(_site.Disks['b'].Objects.ContainsKey(key), Is.EqualTo(isWider));
        Assert.That((_result.KeepsSurplus, _attempts), Is.EqualTo((isWider, 1)));
    }

    [Test]
    public async Task DropSurplus_WhenARuleHasLostItsFolderSinceTheStart_KeepsTheCopies()
    {
        _site = await SimulatedSite.BeginAsync("ab", hasContainers: false);
        await RunAsync("policy set one --stores a", "run --once", "run --once");
        await _site.Volume.SetXattrAsync(
            SimulatedVolume.RootIno,
            VolumePolicy.XattrOf("all"),
            [.. """{"path":"/renamed/","placed_in":[]}"""u8],
            default);
        await CleanAsync(dropsSurplus: true);
        Assert.That(await _site.ListIntactAsync('b'), Has.Count.EqualTo(3));
        Assert.That(_result.Notices, Has.Some.Contains("rule all does not exist"));
    }

    [Test]
    public async Task DropSurplus_WhenAFolderMoves_StopsOnlyForItsStores(
        [Values] bool hasContainers, [Values] bool isWider)
    {
        _site = await SimulatedSite.BeginAsync("ab", hasContainers);
        MakeFolder(20, "both");
        MakeFolder(21, "top");
        _site.Volume.Rename(12, "file12", directory: 21);
        await SetRuleAsync("all", """{"path":"/both/","placed_in":[]}""");
        await RunAsync("policy set one --stores a", "run --once", "run --once");
        string key = (await _site.CopyOfAsync(12)).Key;

        // The folder moves just after the cleaning has read the path of its file.
        _site.Volume.WithinDescription = ino =>
        {
            if (ino == 21 && _result.Phase?.Contains("surplus", StringComparison.Ordinal) == true)
            {
                _site.Volume.AfterDescription =
                    () => _site.Volume.Rename(21, "moved", isWider ? 20 : SimulatedVolume.RootIno);
            }

            return Task.CompletedTask;
        };
        await CleanAsync(dropsSurplus: true);
        Assert.That((_site.Disks['b'].Objects.ContainsKey(key), _result.KeepsSurplus), Is.EqualTo((isWider, isWider)));
    }

    private void MakeFolder(ulong ino, string name, ulong parent = SimulatedVolume.RootIno)
    {
        _site.Volume.Write(ino, name, []);
        _site.Volume.SetMode(ino, 0x41ed);
        _site.Volume.Rename(ino, name, parent);
    }

    // The command sets a rule for the whole volume first, to raise the archive's format.
    private async Task SetRuleAsync(string name, string json)
    {
        await ChangeAsync($"set {name} --stores all");
        await _site.Volume.SetXattrAsync(
            SimulatedVolume.RootIno, VolumePolicy.XattrOf(name), Encoding.UTF8.GetBytes(json), default);
    }

    // Returns the copy of a file that was deleted five days ago.
    private async Task<CopyRecord> DeleteFilesAsync(string rules, bool hasContainers = false)
    {
        _site = await SimulatedSite.BeginAsync("a", hasContainers);
        foreach (string rule in rules.Split(';', StringSplitOptions.RemoveEmptyEntries))
            await ChangeAsync(rule);
        return await DeleteAsync();
    }

    private async Task<CopyRecord> DeleteAsync()
    {
        await RunAsync("run --once");
        var copy = await _site.CopyOfAsync(10);
        for (ulong ino = 10; ino < 13; ino++)
            _site.Volume.Delete(ino);
        await RunAsync("clean");
        _site.Time.Advance(TimeSpan.FromDays(5));
        Assert.That(await HasVersionAsync(copy));
        return copy;
    }

    private async Task CleanAsync(bool isIncremental = false, bool dropsSurplus = false)
    {
        var (store, settings) = (_site.Contents.Store, _site.Clean with { RewriteBelow = isIncremental ? 0U : ~0U });
        ulong number = (await VolumeEpoch.FindAsync(_site.Volume, store, default)).Number;
        var cleaner = new CatalogueCleaner(_site.Volume, store, settings, _site.Time)
        {
            TrustsClock = true,
            DropsSurplus = dropsSurplus,
        };
        _attempts = 0;
        _ = await cleaner.CleanAsync(number, false, begun => (_result, _attempts) = (begun, _attempts + 1), default);
    }

    private async Task<bool> HasVersionAsync(CopyRecord copy)
    {
        await using var catalogue = await CatalogueSnapshot.TakeAsync(_site.Contents.Store, Fsid, default);
        return await catalogue.ReadInodesAsync(gap => Assert.Fail(gap.Message), default)
                .AnyAsync(records => records.Any(record => record.Copy == copy))
            && await _site.Contents.FindFaultAsync(copy, default) is null;
    }

    private Task ChangeAsync(string rule) => RunAsync($"policy {rule}");

    private async Task RunAsync(params string[] lines)
    {
        foreach (string line in lines)
            Assert.That(await _site.CommandAsync(line), Is.Zero, line);
    }
}

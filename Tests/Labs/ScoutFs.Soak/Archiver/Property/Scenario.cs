using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using ScoutFs.Soak.Archiver.Property.Disasters;
using ScoutFs.Soak.Mounted;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Archiver.Property;

/// <summary>The life of one archive, drawn from a seed.</summary>
/// <remarks>Each round begins with a disaster. Then users work beside the archiver service and through incidents, and
/// the administrator stops the service and does a chore. Every few rounds the volume is lost, and work continues on the
/// rebuilt one.</remarks>
internal sealed class Scenario
{
    private const int MaxRounds = 12;
    private const int RoundsOfVolume = 4;
    private const int IncidentsOfRound = 4;
    private const int StepsOfBatch = 10;

    private readonly ArchiveSite _site;
    private readonly Prng _prng;
    private readonly bool _hasWork;
    private readonly ModelTree _model = new();
    private readonly TreeOracle _oracle;
    private readonly Users _users;
    private readonly Administrator _administrator;
    private readonly IEnumerator<Action> _incidents;
    private readonly IEnumerator<Action> _chores;
    private readonly IEnumerator<Action> _disasters;

    public Scenario(PropertySoakOptions options, ArchiveSite site, ulong seed)
    {
        (_site, _prng, _hasWork) = (site, new Prng(seed), options.Has(Features.Work));
        _oracle = new TreeOracle(site, _model);
        var editor = new TreeEditor(site, _model, _oracle);
        _users = new Users(options, site, _model, _oracle, editor, _prng.Fork("users"));
        _administrator = new Administrator(options, site, _model, _oracle, editor, _users, _prng.Fork("administrator"));
        var commands = new FileCommands(site, _model, _oracle, editor, _users, _prng.Fork("commands"));
        _incidents = Deal(
            "incidents",
            (Features.None, TakeStoreAway),
            (Features.None, VerifyBesideUsers),
            (Features.None, () => RunBesideUsers("clean").Finish()),
            (Features.Kills, KillService),
            (Features.Kills, KillNode),
            (Features.Commands, () => commands.ArchiveAndRelease(_administrator.Policy)),
            (Features.Commands, () => commands.RecallOrPin(_administrator.Policy)),
            (Features.Commands, () => commands.Restore(_administrator.Policy)));
        _chores = Deal(
            "chores",
            (Features.None, _administrator.ReleaseByHand),
            (Features.Kills, _administrator.InterruptArchiving),
            (Features.Kills, _administrator.InterruptCompaction),
            (Features.Kills | Features.Containers, _administrator.InterruptMerging),
            (Features.Damage, _administrator.DamageCopies),
            (Features.Stores, _administrator.ChangeStores));
        var drill = new Drill(site, _model, _oracle, editor, _administrator, _prng.Fork("drills"));
        _disasters = Deal(
            "disasters",
            (Features.Losses, () => new ObjectLoss(drill).LoseVolumeToo()),
            (Features.Losses, () => new ObjectLoss(drill).KeepWorking()),
            (Features.Losses, () => new ObjectLoss(drill).KeepWorking()),
            (Features.Strays, () => StrayFiles.Run(drill)),
            (Features.Clocks, () => ClockJump.Run(drill)),
            (Features.Clones, () => new VolumeClone(drill).Run()),
            (Features.Rollbacks, () => new DeviceAccident(drill).RollBackBoth()),
            (Features.Rollbacks, () => new DeviceAccident(drill).RollBackOne()),
            (Features.Overwrites, () => new DeviceAccident(drill).OverwriteStarts()),
            (Features.Links, () => LinkedTree.Restore(drill)));

        IEnumerator<Action> Deal(string name, params (Features Needs, Action Step)[] steps) => _prng.Fork(name)
            .Deal([.. steps.Where(one => options.Has(one.Needs)).Select(static one => one.Step).DefaultIfEmpty(Skip)])
            .GetEnumerator();

        static void Skip()
        {
        }
    }

    /// <summary>Sampled while users work.</summary>
    public OfflineShare Offline { get; } = new();

    public int CountRounds { get; private set; }

    public int CountRebuilds { get; private set; }

    /// <summary>Runs at least one round, and always ends with a rebuild of which every file is read.</summary>
    public void Run(Func<bool> hasTime)
    {
        _administrator.Install();
        _users.Populate();
        do
        {
            _disasters.Next()();
            if (_hasWork)
            {
                _administrator.ArchiveAndRelease();
                Work();
                _chores.Next()();
            }

            if (++CountRounds % RoundsOfVolume == 0 && CountRounds < MaxRounds && hasTime())
                LoseVolume(readsOneIn: 4);
        }
        while (CountRounds < MaxRounds && hasTime());

        LoseVolume(readsOneIn: 1);
    }

    private void Work()
    {
        _administrator.ChangePolicy();
        _site.StartService();
        for (int i = 0; i < IncidentsOfRound; i++)
        {
            WorkBatch();
            _incidents.Next()();
        }

        _site.StopService(isKilled: false);
    }

    private void WorkBatch()
    {
        for (int i = 0; i < StepsOfBatch; i++)
            _users.Act();
        Offline.Sample(_site.Probe.GetAll(_model.Files).Values);
    }

    private void LoseVolume(int readsOneIn)
    {
        _administrator.LoseAndRebuild();
        _site.StartService();
        _model.Files.FindAll(_ => _prng.OneIn(readsOneIn)).ForEach(_users.Read);
        _site.StopService(isKilled: false);
        CountRebuilds++;
    }

    private LoggedProcess RunBesideUsers(string command)
    {
        var process = _site.Archiver(command);
        process.WaitForWork(_prng.Milliseconds(1000));
        WorkBatch();
        return process;
    }

    // A file that is no longer excluded gets its copy only after a delay. Until then verify reports it.
    private void VerifyBesideUsers()
    {
        var verify = RunBesideUsers("verify");
        string report = verify.Finish(0, 1);
        int count = _administrator.HadExclusions ? report.AsSpan().Count("It has no copy") : 0;
        _ = verify.Finish(count == 0 ? 0 : 1);
        if (!report.Contains($" {count} wrong", StringComparison.Ordinal))
            throw new SoakFailure(verify.DescribeExit());
    }

    // Readers get their data from another store. If there is none, they wait until this one is back.
    private void TakeStoreAway()
    {
        var store = _prng.Pick(_site.Stores);
        _site.Log.Note($"take the store {store.Name} away");
        store.Toggle();
        var reader = StartReader();
        Thread.Sleep(_prng.Milliseconds(1000));
        if (_site.Stores.Count > 1)
            Join(reader);
        _site.Log.Note("bring the store back");
        store.Toggle();
        Join(reader);
    }

    private void KillService()
    {
        var reader = StartReader();
        Thread.Sleep(_prng.Milliseconds(40));
        _site.StopService(isKilled: true);
        _site.StartService();
        Join(reader);
    }

    private void KillNode()
    {
        _site.Probe.Sync();
        var reader = StartReader();
        Thread.Sleep(_prng.Milliseconds(40));
        _site.KillNode();
        Join(reader, mayFail: true);
        _site.Remount();
    }

    // Reads a few files on another thread, so that recalls are in flight.
    private Step StartReader()
    {
        var files = _prng.Shuffle(_model.Files)[..4];
        _site.Log.Note($"start to read inodes {string.Join(", ", files.Select(static file => file.Ino))}");
        return new Step(() => files.ForEach(file => _oracle.CheckContents(file)));
    }

    // A reader of a killed node may get errors, but no wrong data.
    private static void Join(Step reader, bool mayFail = false)
    {
        _ = reader.HasEnded(Timeout.InfiniteTimeSpan);
        if (reader.Failure is { } failure && !(mayFail && failure is ProgramFailure))
            throw failure;
    }
}

using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Soak.Mounted;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Archiver.Property;

/// <summary>The life of one archive, drawn from a seed.</summary>
/// <remarks>In each round users work beside the archiver service and through incidents; then the administrator stops
/// the service and works alone. Every few rounds the volume is lost, and work continues on the rebuilt one.</remarks>
internal sealed class Scenario
{
    private const int MaxRounds = 12;
    private const int RoundsOfVolume = 3;
    private const int IncidentsOfRound = 3;
    private const int StepsOfBatch = 12;

    private readonly PropertySoakOptions _options;
    private readonly ArchiveSite _site;
    private readonly Prng _prng;
    private readonly ModelTree _model = new();
    private readonly TreeOracle _oracle;
    private readonly TreeEditor _editor;
    private readonly Users _users;
    private readonly IEnumerator<Action> _incidents;
    private readonly IEnumerator<Action> _chores;
    private ArchivePolicy _policy = new();
    private int _countVictims;

    public Scenario(PropertySoakOptions options, ArchiveSite site, ulong seed)
    {
        (_options, _site, _prng) = (options, site, new Prng(seed));
        _oracle = new TreeOracle(site, _model);
        _editor = new TreeEditor(site, _model, _oracle);
        _users = new Users(options, site, _model, _oracle, _editor, _prng.Fork("users"));
        List<Action> incidents = [TakeStoreAway, () => WorkBeside("verify"), () => WorkBeside("clean")];
        List<Action> chores = [ReleaseByHand];
        if (options.Has(Features.Kills))
        {
            incidents.AddRange([KillService, KillNodeUnderService]);
            chores.Add(InterruptArchiving);
        }

        if (options.Has(Features.Damage))
            chores.Add(DamageCopies);
        _incidents = _prng.Fork("incidents").Deal(incidents).GetEnumerator();
        _chores = _prng.Fork("chores").Deal(chores).GetEnumerator();
    }

    /// <summary>Sampled while users work.</summary>
    public OfflineShare Offline { get; } = new();

    public int CountRounds { get; private set; }

    public int CountRebuilds { get; private set; }

    /// <summary>Runs at least one round, and always ends with a rebuild of which every file is read.</summary>
    public void Run(Func<bool> hasTime)
    {
        _site.ReplaceVolume();
        _site.Configure(_policy);
        _ = _site.Archiver("init").Finish();
        _users.Populate();
        ArchiveAndRelease();
        while (true)
        {
            Work();
            if (++CountRounds == MaxRounds || !hasTime())
                break;
            _chores.Next()();
            if (CountRounds % RoundsOfVolume == 0 && hasTime())
                LoseVolume(readsOneIn: 4);
            ArchiveAndRelease();
        }

        LoseVolume(readsOneIn: 1);
    }

    private void Work()
    {
        _policy = ArchivePolicy.Draw(_prng, _options.Has(Features.Exclusions));
        _site.Configure(_policy);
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

    private void WorkBeside(string command)
    {
        using var process = _site.Archiver(command);
        process.WaitForWork(DrawMs(600));
        WorkBatch();
        _ = process.Finish();
    }

    // Readers must wait, and get their data when the store is back.
    private void TakeStoreAway()
    {
        // The service has started once it has recalled a file.
        Join(StartReader());
        _site.Log.Note("take the store away");
        _site.Store.Toggle();
        var reader = StartReader();
        Thread.Sleep(DrawMs(1000));
        _site.Log.Note("bring the store back");
        _site.Store.Toggle();
        Join(reader);
    }

    private void KillService()
    {
        var reader = StartReader();
        Thread.Sleep(DrawMs(40));
        _site.StopService(isKilled: true);
        _site.StartService();
        Join(reader);
    }

    private void KillNodeUnderService()
    {
        _site.Probe.Sync();
        var reader = StartReader();
        Thread.Sleep(DrawMs(40));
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

    // The manual allows it for files whose current data is in the archive.
    private void ReleaseByHand()
    {
        var files = _prng.Shuffle(_model.Files.Where(file => !file.IsRetained && _policy.Archives(file)))[..3];
        foreach (var file in files)
        {
            _editor.Resize(file, 0);
            _editor.Write(file, 0, 2 * AwkwardValues.BlockBytes + AwkwardValues.Size(_prng));
        }

        Archive();
        foreach (var file in files)
        {
            using var handle = _site.Tree.Open(file.Path, OpenFlags.O_RDONLY);
            string[] range = _prng.OneIn(3) ? ["-o", "4096", "-l", "4096"] : [];
            string version = $"{_site.Probe.Get(file.Ino).Version.DataVersion}";
            string path = $"/proc/{Environment.ProcessId}/fd/{handle.DangerousGetHandle()}";
            _ = _site.Scoutfs(["release", "-V", version, .. range, path]).Finish();
        }

        _site.StartService();
        _users.Read(files[0]);
        _users.ChangeData(files[1]);
        _site.StopService(isKilled: false);
    }

    private void InterruptArchiving()
    {
        _site.Configure(_policy with { Releases = true });
        _site.Probe.Sync();
        using var run = _site.Archiver("run", "--once");
        run.WaitForWork(DrawMs(2000));
        if (_prng.OneIn(2))
        {
            _site.Log.Note("kill it");
            return;
        }

        _site.KillNode();
        run.Dispose();
        _site.Remount();
    }

    // The files are online, so verify or the next release must repair their copies.
    private void DamageCopies()
    {
        ModelInode[] victims = [CreateVictim(5000), CreateVictim(5 << 20)];
        Archive();
        foreach (var victim in victims)
            _site.Log.Note($"inode {victim.Ino}: {_site.Store.Damage(victim.Contents, deletes: _prng.OneIn(2))}");
        if (_prng.OneIn(2))
        {
            string report = _site.Archiver("verify").Finish(expectedStatus: 1);
            if (victims.FirstOrDefault(victim => !report.Contains(victim.Path, StringComparison.Ordinal)) is { } missed)
                throw new SoakFailure($"verify does not name {missed.Path}:\n{report}");
        }
        else
        {
            // The first run makes the copies again, and a later one releases the files.
            _site.Configure(_policy with { Releases = true });
            _ = _site.Archiver("run", "--once").Finish();
        }

        ModelInode CreateVictim(int size)
        {
            var file = _editor.Create(_model.Root, $"victim-{++_countVictims}", InodeKind.File);
            _editor.Write(file, 0, size);
            return file;
        }
    }

    private void Archive()
    {
        _site.Configure(_policy with { Releases = false });
        _ = _site.Archiver("run", "--once").Finish();
    }

    private void ArchiveAndRelease()
    {
        _site.Configure(_policy with { Releases = true });
        var before = _site.Probe.GetAll(_model.Files);
        _ = _site.Archiver("run", "--once").Finish();
        _oracle.CheckReleased(_policy, before);
    }

    private void LoseVolume(int readsOneIn)
    {
        // Excluded files would come back empty.
        _policy = _policy with { ExcludesSuffix = false, ExcludesDirectory = false };
        Archive();
        if (_prng.OneIn(2))
        {
            _ = _site.Archiver("clean").Finish();
            _model.ForgetDeleted();
        }

        string fsid = $"{_site.Probe.Fsid:x16}";
        _site.ReplaceVolume();
        string[] arguments = [_site.Tree.Full(""), "--from", fsid];
        for (int kills = _options.Has(Features.Kills) ? _prng.NextInt32(3) : 0; kills > 0; kills--)
            InterruptRebuild(arguments);
        _ = _site.Archiver("rebuild", arguments).Finish();
        _oracle.CheckRebuilt();
        _site.Configure(_policy with { Releases = false });
        _site.StartService();
        _model.Files.FindAll(_ => _prng.OneIn(readsOneIn)).ForEach(_users.Read);
        _site.StopService(isKilled: false);
        CountRebuilds++;
    }

    private void InterruptRebuild(string[] arguments)
    {
        using var rebuild = _site.Archiver("rebuild", arguments);
        rebuild.WaitUntil(() => _site.Tree.List(".").Count > 0);
        rebuild.WaitForWork(DrawMs(900));
        if (_prng.OneIn(3))
        {
            _site.KillNode();
            rebuild.Dispose();
            _site.Remount();
        }
        else
        {
            _site.Log.Note("kill it");
        }
    }

    private TimeSpan DrawMs(int limit) => TimeSpan.FromMilliseconds(_prng.NextInt32(limit));
}

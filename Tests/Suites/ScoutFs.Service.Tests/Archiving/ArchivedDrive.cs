using System;
using System.Collections.Concurrent;
using System.IO;
using System.Linq;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Cleaning;
using ScoutFs.Archiver.Commands;
using ScoutFs.Archiver.Explorer;
using ScoutFs.Archiver.Files;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Rebuilding;
using ScoutFs.Archiver.Recalling;
using ScoutFs.Archiver.Replication;
using ScoutFs.Archiver.Retention;
using ScoutFs.Archiver.Service;
using ScoutFs.Archiver.Sessions;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Client;
using ScoutFs.Service.Lifecycle;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Service.Tests.Archiving;

/// <summary>A <see cref="ServedDrive"/> with a directory store, and the archiver's commands as on Windows. Recalls are
/// served all the time, and every file that may be released is.</summary>
internal sealed class ArchivedDrive : IAsyncDisposable
{
    /// <summary>A directory whose files keep their first two blocks online.</summary>
    public const string Previewed = "/previewed";

    private static readonly CancellationToken None = CancellationToken.None;

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("scoutfs-archived-");
    private readonly ConcurrentQueue<string> _messages = [];
    private readonly MoverReport _report;
    private readonly ArchiverSettings _settings;
    private readonly long? _dataBytes;
    private ulong _volumeCount;
    private ServedDrive _drive = null!;
    private ArchiverSession _session = null!;
    private CancellationTokenSource _stop = null!;
    private Task _recalls = Task.CompletedTask;

    private ArchivedDrive(string[] kept, string[] exclude, long? dataBytes = null)
    {
        _dataBytes = dataBytes;
        _report = new MoverReport(TimeProvider.System, _messages.Enqueue, _ => { });
        string file = Path.Join(_directory.FullName, "archiver.json");
        var (volume, store) = ("/mnt/test", new { directory = _directory.CreateSubdirectory("store").FullName });
        File.WriteAllText(file, JsonSerializer.Serialize<object>(dataBytes is not null ? new { volume, store } : new
        {
            volume,
            store,
            archive = new { quietSeconds = 0, exclude },
            release = new { startPercent = 0, stopPercent = 0, minAgeHours = 0, minSize = "0" },
            policies = kept.Select(path => new { path, release = false })
                .Append<object>(new { path = Previewed, keepFirst = "5K" }),
        }));
        _settings = ArchiverConfiguration.Read(file);
    }

    /// <summary>The current drive.</summary>
    public DriveFiles Files => _drive.Files;

    /// <summary>Its node.</summary>
    public VolumeNode Node => _drive.Service.Node;

    /// <summary>The settings of the volume.</summary>
    public SettingStore VolumeSettings => _drive.Service.Node.Mount!.FileSystem.Settings;

    /// <summary>The current volume, as the archiver sees it.</summary>
    public IArchiveVolume Volume => _session.Volume;

    /// <summary>The archive.</summary>
    public ArchiveView Store => _session.Store;

    /// <summary>The archiver's warnings so far.</summary>
    public string Messages => string.Join('\n', _messages);

    /// <summary>Makes the volume and the archive.</summary>
    /// <param name="kept">Directories whose policy forbids releases.</param>
    /// <param name="exclude">The value of archive.exclude.</param>
    public static Task<ArchivedDrive> CreateAsync(string[]? kept = null, string[]? exclude = null) =>
        StartAsync(new ArchivedDrive(kept ?? [], exclude ?? []));

    /// <summary>Makes a small volume instead, beside <c>run</c> with its default settings.</summary>
    public static Task<ArchivedDrive> CreateWithDefaultsAsync(long dataBytes) =>
        StartAsync(new ArchivedDrive([], [], dataBytes));

    private static async Task<ArchivedDrive> StartAsync(ArchivedDrive archived)
    {
        using (var setup = new StoreSetup(archived._settings.Stores, new ArchiverHost().OpenStore, TimeProvider.System))
        {
            await setup.InspectAsync([], None);
            _ = await setup.ApplyAsync(None);
        }

        await archived.MountAsync();
        return archived;
    }

    /// <summary><c>run --once</c>, on this node or as on a Linux node.</summary>
    public async Task RunOnceAsync(bool isWindows = true)
    {
        await using var session = await OpenAsync(isWindows);
        using var mover = new Mover(session.Volume, session.Store, _settings, _report, TimeProvider.System);
        await mover.RunOnceAsync(None);
        Assert.That(mover.FailedCount, Is.Zero, Messages);
    }

    /// <summary><c>clean</c>, which records deletions.</summary>
    public async Task CleanAsync()
    {
        var cleaner = new CatalogueCleaner(Volume, _session.Store, _settings.Clean, TimeProvider.System);
        _ = await cleaner.CleanAsync(await _session.FindNumberAsync(None), isDry: false, null, None);
    }

    /// <summary><c>retention --keep-days 0</c> and <c>clean --full</c>.</summary>
    public async Task<CleanResult> PurgeAsync()
    {
        var settings = _settings.Clean with { Keep = default };
        var retention = await ArchiveRetention.FindAsync(Volume, Store, settings, None);
        await retention.ChangeTo(TimeSpan.Zero, settings).WriteAsync(Volume, Store, "", None);
        return await new CatalogueCleaner(Volume, Store, settings, TimeProvider.System) { IsFull = true }
            .CleanAsync(await _session.FindNumberAsync(None), isDry: false, null, None);
    }

    /// <summary><c>run</c> of a named archiver that shares the copying of even the smallest files.</summary>
    public async Task RunSharingAsync(string name, ArchiveView store, CancellationToken stop)
    {
        await using var session = await OpenAsync(isWindows: true);
        var archive = _settings.Archive with { SmallFileSize = 0, SharedSliceSize = 1, ParallelCount = 1 };
        using var mover = new Mover(
            session.Volume, store, _settings with { Name = name, Archive = archive }, _report, TimeProvider.System);
        await mover.RunAsync(stop);
    }

    /// <summary><c>release</c> of a file.</summary>
    public async Task<FileResult> ReleaseAsync(string path) =>
        await ApplyAsync(await FileOperations.MakeReleasingAsync(_session, _report, None), path);

    /// <summary><c>compare --marked --restore</c>; returns the exit code.</summary>
    public Task<int> RestoreMarkedAsync() =>
        CompareCommand.RunAsync(_session, [], restores: true, new FileOutput("matched", isJson: false), None);

    /// <summary><c>pin</c> or <c>unpin</c>; returns the result of the last file.</summary>
    public Task<FileResult> PinAsync(string path, bool isPinned) =>
        ApplyAsync(new FilePinning(Volume, isPinned ? FileOperations.MakeRecall(_session, _report) : null), path);

    /// <summary>The number of versions that <c>versions</c> finds for a path itself.</summary>
    public async Task<int> CountVersionsAsync(string path)
    {
        var search = await HistorySearch.OpenAsync(_session, from: null, None);
        return (await search.FindAsync(FullPathOf(path), None)).History?.Versions.Count() ?? 0;
    }

    /// <summary><c>restore</c>; returns the exit code.</summary>
    public Task<int> RestoreAsync(string path, string? to = null) => RestoreCommand.RunAsync(
        _session,
        new RestoreRequest([FullPathOf(path)], to is null ? null : FullPathOf(to)),
        new FileOutput("restored", isJson: false),
        None);

    /// <summary>A user's <c>restore</c> of a name in the root; returns the number of failures.</summary>
    public async Task<long> RestoreAsync(uint uid, string name)
    {
        await using var target = new SessionTarget(await OpenAsync(isWindows: true));
        var (way, output) = (new UserScope.Way(InodeState.RootIno, [name]), new VerbProgress(_report));
        var query = new HistoryQuery(name, []) { Restore = new RestoreRequest([], null) };
        await target.SearchAsync(Verb.Restore, query, new UserScope(uid, [100], [way], way), output, None);
        return output.FailedCount;
    }

    /// <summary>Loses the volume, and runs <c>rebuild</c> on a new one.</summary>
    public async Task RebuildAsync()
    {
        ulong lost = await _session.FindNumberAsync(None);
        await UnmountAsync();
        await MountAsync();
        var rebuild = new VolumeRebuild(Volume, _session.Store, _messages.Enqueue);
        await rebuild.RunAsync(lost, await _session.FindNumberAsync(None), long.MaxValue, 4, None);
        Assert.That(rebuild.Result.FaultCount, Is.Zero, Messages);
    }

    public async Task<ulong> FindAsync(string path) => await Volume.FindPathAsync(FullPathOf(path), None);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await UnmountAsync();
        _directory.Delete(recursive: true);
    }

    private string FullPathOf(string path) => _settings.Volume + path;

    private async Task<FileResult> ApplyAsync(IFileOperation operation, string path)
    {
        var last = FileResult.Unchanged;
        await new TreeWalk(Volume, operation, (_, _, result) => last = result).RunAsync([FullPathOf(path)], None);
        return last;
    }

    private async Task<ArchiverSession> OpenAsync(bool isWindows)
    {
        var stores = await StoreSet.OpenAsync(
            _settings.Stores, new ArchiverHost().OpenStore, TimeProvider.System, None);
        var node = await ScoutFsVolume.ConnectAsync(_drive.Service.Plan.SocketPath);
        return new ArchiverSession(
            _settings, await ClientVolume.OpenAsync(node, stores.ArchiveId, isWindows, None), stores);
    }

    private async Task MountAsync()
    {
        _drive = await ServedDrive.MountAsync(++_volumeCount, dataBytes: _dataBytes ?? ServedDrive.DeviceBytes);
        _session = await OpenAsync(isWindows: true);
        _stop = new CancellationTokenSource();
        _recalls = _dataBytes is null ? ServeRecallsAsync() : RunAsync();
        while (_dataBytes is not null && !await Store.ListAsync("volumes/", None).AnyAsync())
            await Task.Delay(10);
    }

    private async Task RunAsync()
    {
        await using var session = await OpenAsync(isWindows: true);
        using var mover = new Mover(session.Volume, session.Store, _settings, _report, TimeProvider.System);
        await mover.RunAsync(_stop.Token);
    }

    private async Task ServeRecallsAsync()
    {
        var contents = FileOperations.ContentsOf(_session);
        using var server = new RecallServer(Volume, _settings.Recall, contents, _report, TimeProvider.System);
        await server.RunAsync(_stop.Token);
    }

    private async Task UnmountAsync()
    {
        await _stop.CancelAsync();
        await _recalls.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
        await _session.DisposeAsync();
        await _drive.DisposeAsync();
    }
}

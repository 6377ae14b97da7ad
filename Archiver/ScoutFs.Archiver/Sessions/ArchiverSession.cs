using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Replication;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Hosting;
using ScoutFs.Platform.Processes;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Sessions;

/// <summary>The configuration, volume and stores that most commands need.</summary>
internal sealed class ArchiverSession(
    ArchiverSettings settings, IArchiveVolume volume, StoreSet stores) : IAsyncDisposable
{
    private static readonly TimeSpan SettleTimeout = TimeSpan.FromSeconds(10);

    private readonly HashSet<string> _notices = [];
    private readonly CancellationTokenSource _ending = new();
    private Task _journaling = Task.CompletedTask;

    /// <summary>The configuration.</summary>
    public ArchiverSettings Settings { get; } = settings;

    /// <summary>The mounted volume.</summary>
    public IArchiveVolume Volume { get; } = volume;

    /// <summary>All stores of the archive. At least one was available when the session began.</summary>
    public StoreSet Stores { get; } = stores;

    /// <summary>The movers of its tape stores.</summary>
    public TapeMovers? Tapes { get; private init; }

    /// <summary>The clock.</summary>
    public TimeProvider Time => Stores.Time;

    /// <summary>The first store, which the archiver writes to; or see <see cref="CombineStoresAsync"/>.</summary>
    public ArchiveView Store { get; private set; } = stores.First;

    /// <summary>Reads the configuration, and opens the stores and the volume.</summary>
    /// <param name="host">The host.</param>
    /// <param name="file">The configuration file; null: the default.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <param name="volume">A mount point that overrides the configured one.</param>
    public static async Task<ArchiverSession> OpenAsync(
        ArchiverHost host, string? file, CancellationToken cancellationToken, string? volume = null)
    {
        var settings = host.ReadSettings(file);
        if (volume is not null)
            settings = settings with { Volume = volume };
        var stores = await host.OpenStoresAsync(settings, cancellationToken);
        try
        {
            return new ArchiverSession(
                settings, await host.OpenVolumeAsync(settings, stores.ArchiveId, cancellationToken), stores)
            {
                Tapes = TapeMovers.TryCreate(host, settings),
            };
        }
        catch
        {
            stores.Dispose();
            throw;
        }
    }

    /// <summary>Writes the journal in the background, on behalf of a user.</summary>
    public void BeginJournal(Actor actor)
    {
        Stores.Journal.Actor = actor;
        _journaling = Stores.Journal.RunAsync(Volume, Warn, _ending.Token);
    }

    /// <summary>The volume's epoch. A rollback of the volume is reported.</summary>
    public async Task<VolumeEpoch> ReadEpochAsync(CancellationToken cancellationToken)
    {
        var epoch = await VolumeEpoch.FindAsync(Volume, Store, cancellationToken);
        if (epoch.Notice is { } notice)
            Warn(notice);
        return epoch;
    }

    /// <summary>The volume's number in the archive. A rollback of volume or store is reported.</summary>
    public async Task<ulong> FindNumberAsync(CancellationToken cancellationToken) =>
        (await FindEpochAsync(cancellationToken)).Number;

    /// <summary>Finds the volume's number for a command that writes to the archive or releases files.</summary>
    public async Task<VolumeEpoch> BeginEpochAsync(CancellationToken cancellationToken)
    {
        var epoch = await FindEpochAsync(cancellationToken);
        await epoch.BeginAsync(cancellationToken);
        return epoch;
    }

    /// <summary>Prints the <see cref="PathWarnings"/> of the configuration.</summary>
    public async Task WarnOfPathsAsync(CancellationToken cancellationToken)
    {
        foreach (string warning in PathWarnings.List(Settings, await Volume.GetNamesAsync(cancellationToken)))
            Warn(warning);
    }

    /// <summary>Makes <see cref="Store"/> the union of all available stores.</summary>
    public async Task CombineStoresAsync(CancellationToken cancellationToken) =>
        Store = await UnionStore.OfAvailableAsync(Stores, Warn, cancellationToken);

    /// <summary>Fails unless this configuration may change the archive and the tags on the volume.</summary>
    public Task RequireAccessAsync(CancellationToken cancellationToken) =>
        ArchiveAccess.RequireAsync(Volume, Store, cancellationToken);

    /// <summary>Lets repairs and replication wait for data on tape.</summary>
    public void AllowTapeWaits()
    {
        var report = new MoverReport(Time, Console.Error.WriteLine);
        Stores.WaitForTape = Tapes is null ? null : (reason, end) => Tapes.WaitAsync([reason], report, end);
    }

    /// <summary>Creates a replicator for the volume's number in the archive.</summary>
    public Replicator MakeReplicator(ulong number, Action<string> report) =>
        new(Volume, number, new(Volume, Store, Settings.Archive.ReadsBack), Settings.Archive, report, Time);

    /// <summary>Copies back what the first store has lost. Until then that data would look unused.</summary>
    /// <exception cref="StoreException">An available store still has records that the first one lacks.</exception>
    public async Task FillFirstAsync(ulong number, CancellationToken cancellationToken)
    {
        using var replicator = MakeReplicator(number, Warn);
        foreach (var (store, fault) in await replicator.FillFirstAsync(cancellationToken))
        {
            if (store.Fault is null)
                throw new StoreException($"The first store cannot be filled from \"{store.Label.Name}\": {fault}");
        }
    }

    /// <summary>Brings all stores up to date, and reports those for which that fails.</summary>
    /// <returns>Whether all are complete.</returns>
    public async Task<bool> ReplicateAsync(ulong number, CancellationToken cancellationToken)
    {
        using var replicator = MakeReplicator(number, Warn);
        var faults = await replicator.SyncAsync(cancellationToken);
        foreach (var (store, fault) in faults)
            Warn(Replicator.Describe(store, fault));
        ReportNotices();
        return faults.Count == 0 && replicator.LostCount == 0;
    }

    /// <summary>Reports the notices of the stores, each only once.</summary>
    public void ReportNotices()
    {
        foreach (string notice in Stores.All.Select(store => store.Notice).OfType<string>().Where(_notices.Add))
            Warn(notice);
    }

    /// <summary>Repairs or records the damage that the command has met, and disconnects.</summary>
    public async ValueTask DisposeAsync()
    {
        Stores.WaitForTape = null;
        using var timeout = new CancellationTokenSource(SettleTimeout, Time);
        try
        {
            await CopyRepair.SettleAsync(Volume, FileOperations.ContentsOf(this), Warn, timeout.Token)
                .WaitAsync(2 * SettleTimeout, Time, CancellationToken.None);
        }
        catch (Exception exception) when (exception is StoreException or VolumeCallException or NodeException
            or IOException or OperationCanceledException or TimeoutException)
        {
            Warn($"Damage in the archive was not repaired: {exception.Message} Run \"scoutfs-archiver verify\".");
        }

        await EndJournalAsync();

        // Lost evidence costs only a read.
        await Stores.SaveEvidenceAsync(timeout.Token).WaitAsync(timeout.Token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (Tapes is not null)
            await Tapes.DisposeAsync();
        Volume.Dispose();
        Stores.Dispose();
    }

    private static void Warn(string message) => Console.Error.WriteLine(NameText.Escape(message));

    private async Task EndJournalAsync()
    {
        using var timeout = new CancellationTokenSource(SettleTimeout, Time);
        var failure = await Attempt.CatchAsync(
            () => FlushAsync(timeout.Token).WaitAsync(timeout.Token), cause => cause is OperationCanceledException);
        if (failure is not null)
            Warn("The journal was not written: the volume or the store does not respond.");
        _ending.Dispose();

        async Task FlushAsync(CancellationToken end)
        {
            await _ending.CancelAsync();
            await _journaling.WaitAsync(CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (await Stores.Journal.FlushAsync(Volume, end) is { } fault)
                Warn(fault);
        }
    }

    private async Task<VolumeEpoch> FindEpochAsync(CancellationToken cancellationToken)
    {
        var epoch = await ReadEpochAsync(cancellationToken);
        if (await epoch.FindStoreRollbackAsync(cancellationToken) is not null)
        {
            await MarkedErrors.NoteAsync(
                $"The archive {Store.Name} was rolled back, or has just become the first store. "
                + "\"scoutfs-archiver run\" completes it from the volume.");
        }

        return epoch;
    }
}

using System;
using System.Collections.Concurrent;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Hosting;
using ScoutFs.Platform.Processes;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Sessions;

/// <summary>The stores of a command that needs no volume. If the volume is mounted all the same, their failures reach
/// its <see cref="FailureLedger"/> when the command has ended. Thread-safe.</summary>
internal sealed class TrackedStores(ArchiverHost host)
{
    // A volume or another store that hangs delays the command by no more than this.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<(string Name, string Location), StoreWatchdog> _watchdogs = new();

    /// <summary>What the journal gets if the command succeeds; null: nothing.</summary>
    public (Actor Actor, string Text)? Change { get; init; }

    /// <summary>Connects to a store.</summary>
    public IObjectStore Open(StoreSettings store) => host.OpenStore(store, WatchdogOf(store));

    /// <summary>Notes a failure of a store's tape mover.</summary>
    public void NoteMoverFailure(StoreSettings store, string cause) =>
        WatchdogOf(store).Outcomes.Fail(new(StoreRequest.Drive), new(cause));

    /// <inheritdoc cref="FailureLedger.TrackAsync"/>
    public async Task<int> TrackAsync(string? config, string command, Func<Task<int>> run)
    {
        int exitCode = ExitCodes.Failed;
        try
        {
            return exitCode = await run();
        }
        finally
        {
            using var timeout = new CancellationTokenSource(Timeout, host.Time);
            var end = timeout.Token;
            if (exitCode == 0 || _watchdogs.Values.Any(one => one.Outcomes.List(isRecurring: false) is not []))
            {
                _ = await Attempt.CatchAsync(
                    () => Task.Run(() => SettleAsync(config, command, exitCode, end), end).WaitAsync(end),
                    exception => exception is StoreException or VolumeCallException or NodeException or IOException
                        or UnauthorizedAccessException or OperationCanceledException);
            }
        }
    }

    private StoreWatchdog WatchdogOf(StoreSettings store) => _watchdogs.GetOrAdd(
        (store.Name, store.Location),
        _ => new(store.Location, () => Task.FromResult<string?>(null), host.Time) { IsOnlyStore = true });

    private async Task SettleAsync(string? config, string command, int exitCode, CancellationToken end)
    {
        var settings = host.ReadSettings(config);
        using var stores = await host.OpenStoresAsync(settings, end);
        using var volume = await host.OpenVolumeAsync(settings.Volume, stores.ArchiveId, end);
        foreach (var (configured, store) in settings.Stores.Zip(stores.All))
        {
            foreach (var (request, cause) in WatchdogOf(configured).Outcomes.List(isRecurring: false))
                store.Outcomes.Fail(request, cause);
        }

        await stores.Failures.SettleAsync(volume, command, hasFailed: exitCode != 0, thrown: null);
        if (exitCode != 0 || Change is not var (actor, text))
            return;
        stores.Journal.Actor = actor;
        stores.Journal.NoteCommand(text);
        if (await stores.Journal.FlushAsync(volume, end) is { } fault)
            await MarkedErrors.NoteAsync(NameText.Escape(fault));
    }
}

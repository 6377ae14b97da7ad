using System;
using System.Collections.Concurrent;
using System.IO;
using System.Linq;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.TapeStores;
using ScoutFs.Platform.Threading;
using ScoutFs.Tape.Cartridges;
using ScoutFs.Tape.Format;
using ScoutFs.Tape.Libraries;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Archiver.TapeMoving;

/// <summary>The cartridges of a store, for the mover that holds the lease. Only it changes their records. Thread-safe.
/// </summary>
internal sealed class TapePool(
    string name, TapeSettings settings, TapeCache cache, TapeLibrary library, MoverReport report, TimeProvider time)
{
    private static readonly TimeSpan WalkTurn = TimeSpan.FromMinutes(10);

    private readonly KeyedLock<string> _updating = new();
    private readonly Lock _lock = new();
    private long _withdrawals;

    // Guarded by the empty key of _updating.
    private string? _savedDrives;

    // Guarded by _lock.
    private long _lastSequence;

    /// <summary>The store's name.</summary>
    public string Name => name;

    /// <summary>Its configuration.</summary>
    public TapeSettings Settings => settings;

    /// <summary>Its cache.</summary>
    public TapeCache Cache => cache;

    /// <summary>Connects to the store as archivers see it, with its encryption.</summary>
    public required Func<IObjectStore> OpenArchive { get; init; }

    /// <summary>Its drives.</summary>
    public TapeLibrary Library => library;

    /// <summary>The log.</summary>
    public MoverReport Report => report;

    /// <summary>The clock.</summary>
    public TimeProvider Time => time;

    /// <summary>The cartridges that commands work on. Nothing is appended to them.</summary>
    public ConcurrentDictionary<string, bool> Busy { get; } = new();

    /// <summary>The last failure of each task that has not succeeded since.</summary>
    public ConcurrentDictionary<string, string> Problems { get; } = new();

    /// <summary>By cartridge, how often an object in use was found lost.</summary>
    public ConcurrentDictionary<string, int> LossCounts { get; } = new();

    /// <summary>Increases after a copy, a checkpoint or a cartridge has stopped counting. An erasure needs a check
    /// since then.</summary>
    public long Withdrawals => Volatile.Read(ref _withdrawals);

    /// <summary>The traffic of this process.</summary>
    public TapeCounters Counters { get; } = new(report);

    /// <summary>Lends drives to other hosts.</summary>
    public required DriveLender Lender { get; init; }

    /// <summary>Is held while a scan adopts a key, which another cartridge may have too.</summary>
    public KeyedLock<string> Adopting { get; } = new();

    /// <summary>Whether an exception is a failure of the library or the cache.</summary>
    public static bool IsFailure(Exception exception) =>
        exception is StoreException or IOException or UnauthorizedAccessException;

    /// <summary>Rejects a request.</summary>
    public static TapeException Refusal(string message) => new(TapeFault.Refused, message);

    /// <summary>Runs a task of the mover once, and returns whether it has succeeded. Its failure shows in the status.
    /// </summary>
    public async Task<bool> TryAsync(string subject, Func<Task> work)
    {
        if (await Attempt.CatchAsync(work, IsFailure) is { } failure)
        {
            report.Warn(Problems[subject] = $"{subject}: {failure.Message}");
            return false;
        }

        _ = Problems.TryRemove(subject, out _);
        return true;
    }

    /// <summary>The record of a cartridge.</summary>
    public async Task<Cartridge> RequireAsync(string barcode, CancellationToken end) =>
        await cache.FindCartridgeAsync(barcode, end)
        ?? throw Refusal($"The store \"{Name}\" has no cartridge {barcode}. See \"scoutfs-archiver tape list\".");

    /// <summary>A sequence above all earlier ones. The time keeps it so if records are lost.</summary>
    public async Task<long> NextSequenceAsync(CancellationToken end)
    {
        long least = (await cache.ListCartridgesAsync(end))
            .Select(one => one.Sequence + 1).Append(time.GetUtcNow().ToUnixTimeMilliseconds()).Max();
        lock (_lock)
            return _lastSequence = Math.Max(least, _lastSequence + 1);
    }

    /// <summary>The last checkpoint; null if there is none.</summary>
    public async Task<CheckpointLink?> FindLastCheckpointAsync(CancellationToken end) =>
        (await cache.ListCartridgesAsync(end)).MaxBy(one => one.Checkpoint?.Sequence) is { Checkpoint: { } last } holder
            ? new(holder.Barcode, last.File, last.Sequence)
            : null;

    /// <summary>Changes a record, and makes it durable after all earlier changes.</summary>
    public async Task<Cartridge> UpdateAsync(string barcode, Func<Cartridge, Cartridge> change, CancellationToken end)
    {
        using var held = await _updating.EnterAsync(barcode, end);
        var old = await cache.FindCartridgeAsync(barcode, end) ?? Cartridge.Unknown(barcode);
        var changed = change(old);
        await cache.Medium.FlushAsync(end);
        await cache.WriteAsync(TapeKeys.Cartridges + barcode, changed, TapeJson.Default.Cartridge, end);
        if (old.IsKept && (!changed.IsKept || old.Checkpoint?.Sequence > (changed.Checkpoint?.Sequence ?? 0)))
            _ = Interlocked.Increment(ref _withdrawals);
        await cache.Medium.FlushAsync(end);
        return changed;
    }

    /// <summary>Makes the health of the drives durable, if it has changed.</summary>
    public async Task SaveDrivesAsync(CancellationToken end)
    {
        using var held = await _updating.EnterAsync("", end);
        string text = JsonSerializer.Serialize(library.Health, TapeJson.Default.IReadOnlyListDriveHealth);
        if (text == (_savedDrives ??= await cache.Medium.ReadTextAsync(TapeKeys.Drives, end) ?? ""))
            return;
        _ = await cache.WriteAsync(TapeKeys.Drives, text, end);
        await cache.Medium.FlushAsync(end);
        _savedDrives = text;
    }

    /// <summary>Mounts a recorded cartridge for one turn. If it contradicts its record, the record says so afterwards.
    /// The work may run again in another drive.</summary>
    public async Task UseAsync(
        string barcode,
        string activity,
        Func<MountedTape, Cartridge, Task> work,
        CancellationToken end,
        TurnKind kind = TurnKind.Other,
        Func<string, bool, Func<Func<bool>, Task>?>? lend = null)
    {
        try
        {
            await library.UseAsync(new Turn(barcode, activity, TakeTurnAsync) { Kind = kind, Lend = lend }, end);
        }
        catch (TapeException exception) when (exception.IsOfLabel)
        {
            _ = await UpdateAsync(barcode, one => one.LastFile > 0 ? one with { Doubt = exception.Message } : one, end);
            throw;
        }
        catch (TapeException exception) when (exception.Fault == TapeFault.WrongCartridge && !library.HasChanger)
        {
            throw new TapeException(exception.Fault, $"{exception.Message} Insert {barcode}.");
        }
        catch (TapeException exception)
            when (exception.Fault is TapeFault.Truncated or TapeFault.Unrecorded or TapeFault.WrongCartridge)
        {
            if (exception.Fault == TapeFault.WrongCartridge
                && await cache.FindCartridgeAsync(barcode, end) is { State: CartridgeState.Empty })
                throw Refusal($"{exception.Message} If \"scoutfs-archiver tape reuse\" was interrupted, repeat it.");
            var state = exception.Fault == TapeFault.Unrecorded ? CartridgeState.Unscanned : CartridgeState.Suspect;
            _ = await UpdateAsync(
                barcode,
                one => one.State == CartridgeState.Lost ? one : one with { State = state, Note = exception.Message },
                end);
            throw;
        }

        async Task TakeTurnAsync(MountedTape tape)
        {
            var cartridge = await cache.FindCartridgeAsync(barcode, end) ?? Cartridge.Unknown(barcode);
            if (cartridge.Label.Id.Length == 0)
                throw Refusal(Cartridge.Unknown(barcode).FindProblem()!);
            if (tape.Label != cartridge.Label)
                await tape.IdentifyAsync();
            tape.Require(cartridge.Label);
            if (cartridge.Doubt is not null)
                cartridge = await UpdateAsync(barcode, one => one with { Doubt = null }, end);
            await work(tape, cartridge);
        }
    }

    /// <summary>Reads the index of each file, in turns that let other tasks use the drive.</summary>
    /// <param name="barcode">The cartridge.</param>
    /// <param name="activity">What for.</param>
    /// <param name="visit">Gets each file, with null if it is no bundle. It returns false to end the turn.</param>
    /// <param name="betweenTurns">Runs without a drive; may be null.</param>
    /// <param name="end">Cancels the call.</param>
    /// <param name="firstFile">The file with which it begins.</param>
    /// <param name="isBackground">It gives the drive to any other task after the current file.</param>
    /// <returns>The number of the last file.</returns>
    public async Task<int> WalkAsync(
        string barcode,
        string activity,
        Func<MountedTape, int, Bundle?, Task<bool>> visit,
        Func<Task>? betweenTurns,
        CancellationToken end,
        int firstFile = 1,
        bool isBackground = false)
    {
        // After a power failure, a tape may have read errors in place of an end.
        const int MaxUnreadable = 10;
        var (file, lastBundle, isAtEnd) = (firstFile, firstFile - 1, false);
        while (true)
        {
            await UseAsync(barcode, activity, TakeTurnAsync, end);
            if (isAtEnd)
                return file - 1;
            await (betweenTurns?.Invoke() ?? Task.CompletedTask);
        }

        async Task TakeTurnAsync(MountedTape tape, Cartridge cartridge)
        {
            for (long start = time.GetTimestamp(); MayContinue(start);)
            {
                end.ThrowIfCancellationRequested();
                var (exists, bundle) = await tape.ReadIndexAsync(file, end);
                lastBundle = Math.Max(cartridge.LastFile, bundle is null ? lastBundle : file);
                isAtEnd = !exists || file > lastBundle + MaxUnreadable;
                bool goesOn = !isAtEnd && await visit(tape, file, bundle);
                file += isAtEnd ? 0 : 1;
                if (!goesOn || (isBackground && library.IsContended))
                    return;
            }
        }
    }

    /// <summary>Whether a long read that got its drive at some timestamp may keep it.</summary>
    public bool MayContinue(long start) => !library.IsContended || time.GetElapsedTime(start) < WalkTurn;

    /// <summary>Whether a member is intact.</summary>
    public Task<bool> VerifyAsync(MountedTape tape, BundleMember member, CancellationToken end) =>
        tape.VerifyAsync(member, bytes => Counters.Read.Add(bytes), end);

    /// <summary>Copies a member into the cache, and returns whether it was intact. Otherwise nothing is published.
    /// </summary>
    public Task<bool> RestoreAsync(MountedTape tape, BundleMember member, CancellationToken end) =>
        tape.TwiceAsync((member.File, member.Offset), async () =>
        {
            await using var writer = cache.Medium.Create(TapeKeys.BytesOf(member.Entry), member.Entry.Bytes);
            if (!await tape.CopyAsync(member, WriteAsync, end))
                return false;
            await writer.CompleteAsync(end);
            return true;

            ValueTask WriteAsync(ReadOnlyMemory<byte> bytes)
            {
                Counters.Read.Add(bytes.Length);
                return writer.WriteAsync(bytes, end);
            }
        });

    /// <summary>Notes that a member is unreadable.</summary>
    public async Task CondemnAsync(TapeLabel label, BundleMember member, CancellationToken end)
    {
        if (await cache.FindPlaceAsync(member.Entry, end) is not { } place || !place.IsAt(label, member))
            return;
        await cache.WritePlaceAsync(place with { IsBad = true }, end);
        _ = Interlocked.Increment(ref _withdrawals);
        bool isLoss = await cache.FindCurrentAsync(member.Entry, end) is not null
            && !await RequeueAsync(member.Entry, end);
        _ = await UpdateAsync(
            label.Barcode,
            one => one.Close(CartridgeState.Closed, "It has had a read error.") with
            {
                IsDamaged = one.IsDamaged || isLoss,
                HadReadError = true,
            },
            end);
        if (!isLoss)
            return;
        _ = LossCounts.AddOrUpdate(label.Barcode, 1, (_, count) => count + 1);
        report.Warn($"{member.Entry.Key} cannot be read from file {member.File} of the tape {label.Barcode}.");
    }

    /// <summary>Has a versioned object written again, if the cache has it.</summary>
    public async Task<bool> RequeueAsync(BundleEntry entry, CancellationToken end)
    {
        if (!await cache.IsCachedAsync(entry, end))
            return false;
        await cache.AddMarkerAsync(TapeKeys.Queue, entry, end);
        return true;
    }
}

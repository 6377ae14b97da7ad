using System;
using System.Linq;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Verifying;

/// <summary>Runs an <see cref="ArchiveCheck"/> of all inodes as a <see cref="SharedPass"/>, which other processes can
/// join or resume. For one run.</summary>
internal sealed class SharedCheck(ArchiveView store, ulong fsid, ArchiveCheck check, TimeProvider time)
{
    // The subject of a pass at whose start losses were known. Any other must not clear those that appear later.
    private const string HadLosses = "losses";

    // What was found longer ago says too little about the archive now.
    private static readonly TimeSpan MaxPause = TimeSpan.FromDays(7);

    // Processes that wait for the last slice of a pass have read it within this time.
    private static readonly TimeSpan Linger = TimeSpan.FromHours(1);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    /// <summary>The pass, once it has been found or begun.</summary>
    public SharedPass? Pass { get; private set; }

    /// <summary>Is told once that only the slices of other processes are left.</summary>
    public Action<string>? Report { get; init; }

    private string Kind => check.IsQuick ? "verify-quick" : "verify";

    /// <summary>Selects the last pass, if it is unfinished and has not paused for too long.</summary>
    public async Task<bool> TryResumeAsync(CancellationToken cancellationToken)
    {
        if (await SharedPass.ListAsync(store, fsid, Kind, time, cancellationToken) is not [var last, ..])
            return false;
        await last.RefreshAsync(cancellationToken);
        Pass = !last.IsDone && last.IdleTime < MaxPause ? last : null;
        return Pass is not null;
    }

    /// <summary>Takes slices until all are done, and records the outcome for <c>status</c>.</summary>
    /// <returns>What all processes have found.</returns>
    public async Task<CheckTotals> RunAsync(ChangePositions positions, CancellationToken cancellationToken)
    {
        await using var snapshot = await CatalogueSnapshot.TakeAsync(store, fsid, KeyRanges.None, cancellationToken);
        bool isResumed = Pass is not null;
        if ((Pass ??= await TryBeginAsync(snapshot, cancellationToken)) is not { } pass)
        {
            await check.RunAsync(positions, cancellationToken);
            await check.NoteTimeAsync(check.Totals, cancellationToken);
            return check.Totals;
        }

        // The parts of the other stores belong to the first slice.
        var recorded = new CheckTotals();
        bool hasBegun = false, hasWaited = false;
        while (!pass.IsDone)
        {
            await using var slice = await pass.TryTakeAsync(cancellationToken);
            bool checksParts = slice is { Low: 0, State: "" };
            if (!hasBegun || checksParts)
                await check.BeginAsync(checksParts, cancellationToken);
            hasBegun = true;
            if (slice is null)
            {
                if (!pass.IsDone && !hasWaited)
                    Report?.Invoke("Waiting for other processes. The work of a killed one is taken over after 40 s.");
                hasWaited = true;
                await Task.Delay(pass.IsDone ? TimeSpan.Zero : PollInterval, time, cancellationToken);
                continue;
            }

            var earlier = Parse(slice.State) ?? new CheckTotals();
            await check.CheckRangeAsync(
                snapshot,
                Math.Clamp(earlier.NextIno, slice.Low, slice.High),
                slice.High,
                positions,
                next => slice.State = TextAt(next),
                cancellationToken);
            await slice.CompleteAsync(TextAt(0), cancellationToken);
            recorded = check.Totals;

            string TextAt(ulong next) => JsonSerializer.Serialize(
                earlier.Add(check.Totals).Add(recorded, -1) with { NextIno = next }, CatalogueJson.Default.CheckTotals);
        }

        await check.EndAsync(cancellationToken);
        var all = pass.Slices.Select(slice => Parse(slice!.State) ?? new CheckTotals(Faults: 1) { IsIncomplete = true })
            .Aggregate(check.Totals.Add(recorded, -1), (sum, one) => sum.Add(one));
        if (all.OmitsStore && !check.Totals.OmitsStore)
            all = all with { Faults = all.Faults + 1 };

        // While a pass was interrupted, losses may have been found in slices that were done.
        if ((pass.Plan.Subject == HadLosses && !isResumed) || all.Copies == check.CountCopies)
            await check.RecordOutcomeAsync(all, cancellationToken);
        await check.NoteTimeAsync(all, cancellationToken);
        return all;
    }

    private static CheckTotals? Parse(string state) => StoreCalls.TryParse(state, CatalogueJson.Default.CheckTotals);

    // Null: the store takes no new objects, which must not prevent its check.
    private async Task<SharedPass?> TryBeginAsync(CatalogueSnapshot snapshot, CancellationToken cancellationToken)
    {
        string subject = (await DamageLedger.ListAsync(store, fsid, cancellationToken)).Count > 0 ? HadLosses : "";
        var work = (subject, 0UL, await snapshot.SliceCopiesAsync(0, cancellationToken));
        try
        {
            foreach (var old in await SharedPass.ListAsync(store, fsid, Kind, time, cancellationToken))
            {
                await old.RefreshAsync(cancellationToken);
                if (old.IdleTime > Linger)
                    await old.DeleteAsync(cancellationToken);
            }

            return await SharedPass.BeginAsync(store, fsid, Kind, work, time, cancellationToken);
        }
        catch (StoreException)
        {
            return null;
        }
    }
}

using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Retention;

/// <summary>Knows up to which marker of a volume a store has all records, and which periods it has lost.</summary>
/// <remarks>A store's <em>position</em> passes a marker only after it has got the records up to there, or a note of
/// their loss. The notes are names, which are only added, so stores and processes can exchange them in any order.
/// </remarks>
internal sealed class LostHistory(ArchiveView store, ulong number)
{
    private const string Whole = "whole-", Lost = "lost", Accepted = "accepted", Found = "found";

    private readonly string _notes = HistoryCoverage.FolderOf(number);
    private readonly string _markers = ArchiveKeys.Reached(number);

    /// <summary>The seq of the last marker whose records the store has, apart from recorded losses.</summary>
    public async Task<ulong> FindPositionAsync(CancellationToken cancellationToken) =>
        (await ReadPositionAsync(cancellationToken)).Seq;

    /// <summary>The recorded losses that no other store has made good.</summary>
    public async Task<List<HistoryLoss>> ListAsync(CancellationToken cancellationToken) =>
        Parse(await ListNotesAsync(cancellationToken));

    /// <summary>Those within the retention period; with the epoch of this volume, also an unrecorded one.</summary>
    public async Task<List<HistoryLoss>> ListCurrentAsync(VolumeEpoch? epoch, CancellationToken cancellationToken)
    {
        var losses = await ListAsync(cancellationToken);
        if (losses.Count > 0)
        {
            var retention = await ArchiveRetention.ReadAsync(null, store, cancellationToken);
            long start = Now() - (long)(retention ?? ArchiveRetention.Default).Period.TotalSeconds;
            _ = losses.RemoveAll(loss => loss.Until < start);
        }

        if (epoch?.Number != number || await epoch.FindStoreRollbackAsync(cancellationToken) is not { } seq
            || await FindPositionAsync(cancellationToken) >= seq)
            return losses;
        bool isAccepted = losses.Exists(loss => loss.Seq == seq && loss.IsAccepted);
        var open = await MeasureAsync(seq, cancellationToken) with { IsAccepted = isAccepted };
        return [.. losses.Where(loss => loss.Seq != seq), open];
    }

    /// <summary>The loss of all records from the store's position up to a marker.</summary>
    public async Task<HistoryLoss> MeasureAsync(ulong seq, CancellationToken cancellationToken)
    {
        ulong position = await FindPositionAsync(cancellationToken);
        var clock = await ClockLog.ReadAsync(store, number, cancellationToken);
        long from = clock.Entries.LastOrDefault(entry => entry.Seq <= position && entry.Seq < seq).Time;
        return new HistoryLoss(seq, from <= Now() ? from : 0, Now());
    }

    /// <summary>Records a loss durably.</summary>
    public Task RecordAsync(HistoryLoss loss, CancellationToken cancellationToken) =>
        WriteAsync($"{(loss.IsAccepted ? Accepted : Lost)}-{loss.Seq}-{loss.From}-{loss.Until}", cancellationToken);

    /// <summary>Ends the repair of a rollback, which brings back only what the volume still has.</summary>
    /// <returns>The loss; null: other stores had all records.</returns>
    public async Task<HistoryLoss?> CloseAsync(ulong seq, CancellationToken cancellationToken)
    {
        if (await FindPositionAsync(cancellationToken) >= seq)
            return null;
        await RecordAsync(await MeasureAsync(seq, cancellationToken), cancellationToken);
        await AdvanceAsync(seq, cancellationToken);
        return (await ListAsync(cancellationToken)).Find(loss => loss.Seq == seq);
    }

    /// <summary>Runs a copy of the records to another store, and passes the losses and the position on.</summary>
    /// <returns>What the copy has returned: whether the target has all records.</returns>
    public async Task<bool> PassOnAsync(ArchiveView target, Func<Task<bool>> copy, CancellationToken cancellationToken)
    {
        var other = new LostHistory(target, number);
        ulong position = await FindPositionAsync(cancellationToken);
        var (reached, isStated) = await other.ReadPositionAsync(cancellationToken);
        if (!isStated)
            await other.AdvanceAsync(reached, cancellationToken);

        // A store that has passed a marker without a note has the records.
        var (ours, theirs) = (await ListNotesAsync(cancellationToken), await other.ListNotesAsync(cancellationToken));
        var known = Parse(theirs).ConvertAll(loss => loss.Seq);
        var open = Parse(ours).ConvertAll(loss => loss.Seq);
        foreach (var note in ours.Except(theirs).Where(note => open.Contains(note.Loss.Seq)))
        {
            if (note.Loss.Seq > reached || known.Contains(note.Loss.Seq))
                await other.RecordAsync(note.Loss, cancellationToken);
        }

        if (!await copy())
            return false;
        foreach (ulong seq in known.Except(open).Where(seq => seq <= position))
            await other.WriteAsync($"{Found}-{seq}-0-0", cancellationToken);
        if (position > reached)
            await other.AdvanceAsync(position, cancellationToken);
        return true;
    }

    private static List<HistoryLoss> Parse(List<(string Word, HistoryLoss Loss)> notes) =>
    [
        .. from same in notes.GroupBy(note => note.Loss.Seq)
           where same.All(note => note.Word != Found)
           orderby same.Key
           select new HistoryLoss(same.Key, same.Min(note => note.Loss.From), same.Max(note => note.Loss.Until))
           {
               IsAccepted = same.Any(note => note.Loss.IsAccepted),
           },
    ];

    private static ulong? NumberOf(string? text) =>
        ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ulong value) ? value : null;

    private static ulong? PositionOf(string name) =>
        name.StartsWith(Whole, StringComparison.Ordinal) ? NumberOf(name[Whole.Length..]) : null;

    private long Now() => store.Set.Time.GetUtcNow().ToUnixTimeSeconds();

    private async Task<(ulong Seq, bool IsStated)> ReadPositionAsync(CancellationToken end)
    {
        // Only the first store has markers announced to it.
        ulong? announced = NumberOf(await store.ReadTextAsync(ArchiveKeys.Announced(number), end));
        var names = await store.ListNamesAsync(_markers, end);
        if (names.Select(name => PositionOf(name) ?? ArchiveKeys.NextSeqOf(name)).Append(announced).Max() is { } stated)
            return (stated, true);

        // Earlier releases gave a further store only its marker less one, and its head after the first replication.
        return (names.Max(NumberOf) is { } less && (await CatalogueProof.FindHeadAsync(store, number, end) is not null
            || !await StoreMark.HasProofAsync(store, end)) ? less + 1 : 0, false);
    }

    private async Task AdvanceAsync(ulong seq, CancellationToken end)
    {
        await store.FlushAsync(end);
        await store.WriteDurablyAsync($"{_markers}{Whole}{seq}", "The store has the records so far.\n", end);

        // If the credentials may not delete, these accumulate.
        var old = (await store.ListNamesAsync(_markers, end)).Where(name => PositionOf(name) < seq);
        _ = await old.ToAsyncEnumerable()
            .AllAsync(async (name, token) => await store.DiscardAsync(_markers + name, token), end);
    }

    private Task WriteAsync(string name, CancellationToken end) =>
        store.WriteDurablyAsync(_notes + name, "The records of this period were lost.\n", end);

    private async Task<List<(string Word, HistoryLoss Loss)>> ListNotesAsync(CancellationToken end)
    {
        var notes = new List<(string, HistoryLoss)>();
        foreach (string name in await store.ListNamesAsync(_notes, end))
        {
            if (name.Split('-') is [(Lost or Accepted or Found) and var word, .. var numbers]
                && Array.ConvertAll(numbers, NumberOf) is [{ } seq, { } from, { } until])
                notes.Add((word, new HistoryLoss(seq, (long)from, (long)until) { IsAccepted = word == Accepted }));
        }

        return notes;
    }
}

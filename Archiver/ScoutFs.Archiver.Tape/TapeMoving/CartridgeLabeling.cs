using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.TapeStores;
using ScoutFs.Tape.Cartridges;
using ScoutFs.Tape.Format;

namespace ScoutFs.Archiver.TapeMoving;

/// <summary>The only code that erases a cartridge.</summary>
internal sealed class CartridgeLabeling(TapePool pool)
{
    private const string Canceled = "It was canceled.";

    /// <summary>Adds a cartridge to the store.</summary>
    /// <param name="barcode">The cartridge.</param>
    /// <param name="isForced">It may have foreign or unreadable data.</param>
    /// <param name="eraseStore">It may have a label with this store ID, unless this store still uses it.</param>
    /// <param name="end">Cancels the call.</param>
    public async Task<string> LabelAsync(string barcode, bool isForced, string? eraseStore, CancellationToken end)
    {
        var used = (await pool.Cache.ListCartridgesAsync(end)).FindAll(one => one.State != CartridgeState.Lost);
        if (used.Find(one => one.Barcode == barcode) is { } known)
        {
            if (known is not { State: CartridgeState.Open, LastFile: 0 })
            {
                throw TapePool.Refusal(
                    $"The store has a cartridge {barcode} already. To erase it, run \"scoutfs-archiver tape repack\", "
                    + "and then \"tape reuse\".");
            }

            await pool.UseAsync(barcode, "identifying", async (tape, _) =>
            {
                await tape.IdentifyAsync();
                tape.Require(known.Label);
            }, end);
            return "It is labeled already.";
        }

        return await WriteAsync(barcode, WhyNot, end);

        string? WhyNot(MountedTape tape, bool hasLostData) => tape switch
        {
            { Label.IsOfTest: true } => null,
            { Label: { } old } when used.Exists(
                one => one.Barcode == old.Barcode && (one.Label.Store is "" || one.Label.Store == old.Store)) =>
                $"The cartridge is {old.Barcode}, which this store uses. Nothing was written.",
            { Label: { } old } when hasLostData && old.Store != eraseStore =>
                "It has had data of this store, but now ends after its label. Nothing was written. To give that data "
                + $"up and write a new label, add --erase-store {old.Store}.",
            { Label: { } old } when old.Store != eraseStore =>
                $"It has data of the store \"{old.StoreName}\". \"scoutfs-archiver tape scan\" reads it, or after "
                + $"the loss of a cache, \"tape recover\". To destroy the data, add --erase-store {old.Store}.",
            { Content: TapeContent.Foreign } when !isForced =>
                "It has data of another program. To destroy that, add --force.",
            { Content: TapeContent.Encrypted } when !isForced =>
                "It has data that a drive has encrypted. To destroy that, add --force.",
            { Content: TapeContent.Unreadable } when !isForced =>
                "The drive cannot read it, so it may have data. Clean the drive. To destroy any data, add --force.",
            _ => null,
        };
    }

    /// <summary>Gives a blank cartridge, or one of an earlier test, the label of a test.</summary>
    public async Task<TapeLabel> LabelForTestAsync(MountedTape tape, string barcode, CancellationToken end)
    {
        long sequence = await pool.NextSequenceAsync(end);
        var label = new TapeLabel(TapeLabel.TestStore, TapeLabel.TestStore, barcode, $"{UniqueIds.New():n}", sequence);
        await tape.RelabelAsync(label, () => tape switch
        {
            { Medium.IsWorm: true } => $"{barcode} is a WORM cartridge. The test needs an ordinary one.",
            { Content: TapeContent.Blank } or { Label.IsOfTest: true } => null,
            _ => $"{barcode} is not blank, but {$"{tape.Content}".ToLowerInvariant()}. Nothing was written.",
        });
        return label;
    }

    /// <summary>Erases a repacked cartridge, after all that is needed of it was read from other cartridges.</summary>
    public async Task<string> ReuseAsync(string barcode, CartridgeRepack repack, CancellationToken end)
    {
        var old = await pool.RequireAsync(barcode, end);
        if (old is { State: CartridgeState.Open, LastFile: 0 })
            return "It is empty already.";
        if (old.State != CartridgeState.Empty)
            throw TapePool.Refusal(
                $"It may have data that is needed. Run \"scoutfs-archiver tape repack {barcode}\" first.");

        // An interrupted reuse may have left it blank, or with the new label.
        TapeLabel? found = null;
        await pool.Library.UseAsync(barcode, "identifying", async tape =>
        {
            await tape.IdentifyAsync();
            found = tape.Label;
        }, end);
        if (!pool.Library.HasChanger && found is not null && found.Barcode != barcode)
        {
            await new SuccessorCheck(pool, old).RunAsync(end);
            throw TapePool.Refusal($"The new copies of its data are intact. Insert {barcode}, and repeat the command.");
        }

        bool isOld = found == old.Label;
        long withdrawals = pool.Withdrawals;
        if (isOld)
            await repack.RequireUnneededAsync(old, end);
        string result = await WriteAsync(barcode, (tape, _) => WhyNot(tape), end);

        await foreach (var entry in pool.Cache.ListEntriesAsync(old.Label, end))
        {
            var files = await pool.Cache.ReadPlaceFilesAsync(entry.Version, end);
            await pool.Cache.DeletePlaceFilesAsync(files.FindAll(file => file.Place.LabelId == old.Label.Id), end);
        }

        foreach (string name in await pool.Cache.Medium.ListNamesAsync(TapeKeys.IndexesOf(old.Label), end))
            await pool.Cache.DeleteAsync(TapeKeys.IndexesOf(old.Label) + name, end);
        return result;

        string? WhyNot(MountedTape tape) =>
            (isOld ? tape.Label != old.Label : tape.Content != TapeContent.Blank)
                ? $"The cartridge lacks the label that {barcode} had when it was repacked. Nothing was written."
            : pool.Withdrawals != withdrawals
                ? "Another cartridge failed or left use during the check. Nothing was written. Repeat the command."
            : null;
    }

    // The second argument of whyNot tells that the cartridge has lost all that followed its label.
    private async Task<string> WriteAsync(
        string barcode, Func<MountedTape, bool, string?> whyNot, CancellationToken end)
    {
        string store = await pool.Cache.RequireStoreIdAsync(end), id = $"{UniqueIds.New():n}";
        var label = new TapeLabel(store, pool.Name, barcode, id, await pool.NextSequenceAsync(end));
        var checkpoint = await pool.FindLastCheckpointAsync(end);
        await pool.Library.UseAsync(barcode, "labeling", async tape =>
        {
            // The label of an interrupted command stays, because a WORM cartridge takes no other. One that has had
            // data must not, because the places of that data would count again.
            await tape.IdentifyAsync();
            var alone = tape is { Label: { } own, HasPartitions: false }
                && (own.Store, own.Barcode) == (label.Store, barcode) && await tape.EndsBeforeAsync(1) ? own : null;
            if (alone is not null && !await HasHadDataAsync(alone, end))
            {
                label = alone;
            }
            else
            {
                await tape.RelabelAsync(
                    label, () => end.IsCancellationRequested ? Canceled : whyNot(tape, alone is not null), checkpoint);
            }

            var cartridge = new Cartridge(label, CartridgeState.Open, [])
            {
                Sequence = label.Sequence,
                IsWorm = tape.Medium.IsWorm,
            };
            _ = await pool.UpdateAsync(barcode, _ => cartridge, end);
        }, end);
        return "It is labeled, and ready for data.";
    }

    // The copies of its indexes show it if its record is lost.
    private async Task<bool> HasHadDataAsync(TapeLabel label, CancellationToken end) =>
        (await pool.Cache.FindCartridgeAsync(label.Barcode, end) is { LastFile: > 0 } known && known.Label == label)
        || await pool.Cache.ListIndexesAsync(label, end) is not [];
}

using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Ownership;

/// <summary>Decides which of several clones of a volume has a number in the archive. Thread-safe.</summary>
/// <remarks>
/// <para>Clones have the same FSID, and may have the same seqs, host name and archiver name. So before anything new is
/// recorded, a claim with the next step and a random token is made durable on the volume, and then in the store. The
/// number belongs to a volume that has all of the store's claims of the highest step. Nodes of a cluster see each
/// other's claims on the volume, and clones do not.</para>
/// <para>A claimant lists the claims again after it has written its own. Of two clones that claim at the same time, at
/// least one therefore sees the other and withdraws. That needs no conditional write and no clock.</para>
/// </remarks>
/// <param name="volume">The volume.</param>
/// <param name="store">The first store.</param>
/// <param name="number">The number.</param>
/// <param name="life">The <see cref="Format.EpochMarker.Life"/> that it stands for.</param>
internal sealed class VolumeClaims(IArchiveVolume volume, ArchiveView store, ulong number, ulong life)
{
    private const string NoteWord = "claim";
    private const string Text = "The volume has this claim.\n";
    private const int MaxAttempts = 8;

    private readonly string _folder = FolderOf(number);

    /// <summary>Gives a further store the newest claims of the first, before it gets what was recorded under them.
    /// </summary>
    public static async Task CopyAsync(ArchiveView first, ArchiveView replica, ulong number, CancellationToken end)
    {
        var ours = await ListAsync(first, number, 0, end);
        var theirs = await ListAsync(replica, number, 0, end);
        ulong head = HeadOf(ours);
        if (head <= HeadOf(theirs))
            return;
        foreach (var claim in ours.Where(claim => claim.Step == head))
        {
            string key = FolderOf(number) + claim.Name;
            await replica.WriteTextAsync(key, await first.ReadTextAsync(key, end) ?? Text, end);
        }

        foreach (var old in theirs.OrderByDescending(claim => claim.Step).Take(MaxAttempts))
            await replica.DiscardAsync(FolderOf(number) + old.Name, end);
    }

    /// <summary>The texts of the newest claims.</summary>
    public static async Task<string?[]> ReadLastAsync(ArchiveView store, ulong number, CancellationToken end)
    {
        var claims = await ListAsync(store, number, 0, end);
        ulong head = HeadOf(claims);
        return await Task.WhenAll(claims.Where(claim => claim.Step == head)
            .Select(claim => store.ReadTextAsync(FolderOf(number) + claim.Name, end)));
    }

    /// <summary>Takes a number from its volume, with a claim that no volume has.</summary>
    public static async Task RevokeAsync(ArchiveView store, ulong number, string text, CancellationToken end)
    {
        // The step is beyond any that the volume has, even if this store has lost the last claims.
        var claim = new Claim(0, HeadOf(await ListAsync(store, number, 0, end)) + (1UL << 40), UniqueIds.New());
        await store.WriteDurablyAsync(FolderOf(number) + claim.Name, text, end);
    }

    /// <summary>Whether an available further store has a claim that the volume should have, but lacks. Then the volume
    /// and the first store were rolled back together.</summary>
    public async Task<bool> IsTakenElsewhereAsync(CancellationToken cancellationToken)
    {
        foreach (var other in store.Set.All.Skip(1))
        {
            // Archiving continues without a store that fails.
            var claims = new VolumeClaims(volume, other, number, life);
            if (await other.CheckAsync(cancellationToken) is null && await Attempt.OrDefaultAsync(
                () => claims.IsTakenAsync(cancellationToken), exception => exception is StoreException))
                return true;
        }

        return false;
    }

    /// <summary>Whether the number belongs to a clone, or to the state before a rollback.</summary>
    public async Task<bool> IsTakenAsync(CancellationToken cancellationToken) =>
        await FindStateAsync(cancellationToken) is null;

    /// <summary>Makes a new claim, which no existing clone or snapshot of the volume has.</summary>
    /// <returns>False: the number is taken.</returns>
    public async Task<bool> TryAddAsync(CancellationToken cancellationToken)
    {
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            if (await FindStateAsync(cancellationToken) is not var (stored, held, step))
                return false;

            // An earlier attempt has failed. A store that takes no writes must not fill the root with claims.
            if (held.Any(other => other.Life == life && other.Step == step))
                await store.ProbeAsync(number, cancellationToken);
            var claim = new Claim(life, step, UniqueIds.New());
            var outdated = held.Where(other => other.Life < life || (other.Life == life && other.Step + 1 < step));
            await volume.ChangeNotesAsync(claim.Note, outdated.Select(other => other.Note), cancellationToken);
            await store.WriteDurablyAsync(_folder + claim.Name, Text, cancellationToken);
            var rivals = (await ListStoredAsync(cancellationToken)).Where(other => other.Step + 1 >= step);
            if (!(await ListHeldAsync(cancellationToken)).IsSupersetOf(rivals))
            {
                await store.DiscardAsync(_folder + claim.Name, cancellationToken);
                continue;
            }

            // If the credentials may not delete, these accumulate, and each attempt costs a request.
            foreach (var old in stored.OrderByDescending(other => other.Step).Take(MaxAttempts))
                await store.DiscardAsync(_folder + old.Name, cancellationToken);
            return true;
        }

        throw new StoreException($"Other archivers keep claiming the volume in {store.Name}. Try again.");
    }

    // Null: the number is taken.
    private async Task<(HashSet<Claim> Stored, HashSet<Claim> Held, ulong NextStep)?> FindStateAsync(
        CancellationToken cancellationToken)
    {
        // Read the store first, because claimants write the volume first.
        var stored = await ListStoredAsync(cancellationToken);
        while (true)
        {
            var held = await ListHeldAsync(cancellationToken);
            ulong head = HeadOf(stored);
            ulong own = HeadOf(held.Where(claim => claim.Life == life));

            // The store was rolled back, or was not the first one until now.
            if (own > head + 1)
                return (stored, held, own + 1);
            if (held.IsSupersetOf(stored.Where(claim => claim.Step == head)))
                return (stored, held, head + 1);

            // Another node may have replaced these claims since they were listed.
            var later = await ListStoredAsync(cancellationToken);
            if (later.SetEquals(stored))
                return null;
            stored = later;
        }
    }

    private static string FolderOf(ulong number) => StoreKeys.OfVolume(number) + "claims/";

    private static ulong HeadOf(IEnumerable<Claim> claims) => claims.Select(claim => claim.Step).DefaultIfEmpty().Max();

    private Task<HashSet<Claim>> ListStoredAsync(CancellationToken cancellationToken) =>
        ListAsync(store, number, life, cancellationToken);

    private static async Task<HashSet<Claim>> ListAsync(
        ArchiveView store, ulong number, ulong life, CancellationToken cancellationToken) =>
        await store.ListAsync(FolderOf(number), cancellationToken)
            .Select(found => Claim.TryParse(life, found.Key[FolderOf(number).Length..]))
            .OfType<Claim>()
            .ToHashSetAsync(cancellationToken: cancellationToken);

    private async Task<HashSet<Claim>> ListHeldAsync(CancellationToken cancellationToken) =>
        [.. (await volume.ListNotesAsync(cancellationToken)).Select(Claim.TryParseNote).OfType<Claim>()];

    private sealed record Claim(ulong Life, ulong Step, Guid Token)
    {
        public string Name => $"{Step}.{Token:n}";

        public string Note => $"{NoteWord}.{Life}.{Name}";

        public static Claim? TryParse(ulong life, string name) => name.Split('.') is [var first, var second]
            && ulong.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out ulong step)
            && Guid.TryParseExact(second, "N", out var token)
                ? new Claim(life, step, token)
                : null;

        public static Claim? TryParseNote(string note) => note.Split('.', 3) is [NoteWord, var first, var name]
            && ulong.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out ulong life)
                ? TryParse(life, name)
                : null;
    }
}

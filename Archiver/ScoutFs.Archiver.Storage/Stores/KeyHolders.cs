using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Age;

namespace ScoutFs.Archiver.Stores;

/// <summary>The recovery and operator keys of an encrypted store. Thread-safe.</summary>
/// <remarks>Each has objects of its own, so concurrent changes lose nothing: two copies of the store's key that it can
/// decrypt, and a record. The record has the checksums of those copies, so a node that lacks the holder's secret can
/// tell that a proof still applies.</remarks>
/// <param name="store">The medium.</param>
/// <param name="storeKey">Returns the store's key.</param>
internal sealed class KeyHolders(IObjectStore store, Func<CancellationToken, ValueTask<AgeIdentity>> storeKey)
{
    /// <summary>The folder of their objects.</summary>
    public const string Folder = "keys/";

    private const string Proven = "proven";

    /// <summary>Whether a name is the same valid file name on every system.</summary>
    public static bool IsName(string name) =>
        name.Length is > 0 and <= 64 && name[0] != '-'
        && name.All(letter => char.IsAsciiLetterLower(letter) || char.IsAsciiDigit(letter) || letter is '-' or '_');

    /// <summary>Their names, which need no key.</summary>
    public async Task<List<string>> ListNamesAsync(CancellationToken cancellationToken) =>
    [
        .. from found in (await store.ListNamesAsync(Folder, cancellationToken)).Order(StringComparer.Ordinal)
           let name = found.Split('.')[0]
           where IsName(name) && ObjectsOf(name).Contains(Folder + found)
           group name by name into same
           select same.Key,
    ];

    /// <summary>Reads and checks all of them.</summary>
    public Task<List<Holder>> ListAsync(CancellationToken cancellationToken) =>
        ListUntilAsync(static _ => false, cancellationToken);

    /// <inheritdoc cref="StoreCalls.FindRecoveryFaultAsync"/>
    public async Task<string?> FindFaultAsync(CancellationToken cancellationToken) =>
        await ListUntilAsync(holder => holder.Counts, cancellationToken) is var holders
            && holders.Exists(holder => holder.Counts) ? null
        : (holders.Find(holder => !holder.IsIntact) is { } damaged
            ? $"Its objects for the key \"{damaged.Name}\" are damaged."
            : "No recovery key has been proven to open it.")
        + " Run \"scoutfs-archiver prove-key FILE\" with your off-site copy of that key.";

    /// <summary>What some secret keys decrypt of the copies of the store's key.</summary>
    public async Task<List<AgeIdentity>> UnwrapAsync(List<AgeIdentity> secrets, CancellationToken cancellationToken)
    {
        var keys = new List<AgeIdentity>();
        foreach (string name in await ListNamesAsync(cancellationToken))
        {
            foreach (var secret in secrets)
                keys.AddRange(await UnwrapAsync(name, secret, cancellationToken));
        }

        return keys;
    }

    /// <summary>Whether a key opens a record, and so is the store's.</summary>
    public async Task<bool> HasRecordAsync(AgeIdentity key, CancellationToken cancellationToken) =>
        await (await ListNamesAsync(cancellationToken)).ToAsyncEnumerable().AnyAsync(
            async (name, end) => await store.TryDecryptTextAsync(RecordOf(name), key, end) is not null,
            cancellationToken);

    /// <summary>Lets a public key open the store. The caller has checked that no other key has the name.</summary>
    public async Task AddAsync(string name, string recipient, CancellationToken cancellationToken)
    {
        // If this call is interrupted, the record shows whose name it is.
        await RecordAsync(name, recipient, "unwritten", isProven: false, cancellationToken);
        string text = (await storeKey(cancellationToken)).ToFile(Keyring.Title);
        foreach (string copy in CopiesOf(name))
            await store.EncryptTextAsync(copy, AgeIdentity.TryParseRecipient(recipient)!, text, cancellationToken);
        await RecordAsync(
            name, recipient, await HashAsync(name, cancellationToken), isProven: false, cancellationToken);
    }

    /// <summary>Opens the store with a holder's secret alone, and records that. It repairs that holder's objects.
    /// </summary>
    /// <returns>Null if the secret is not a holder's.</returns>
    public async Task<Holder?> ProveAsync(AgeIdentity secret, CancellationToken cancellationToken)
    {
        var key = await storeKey(cancellationToken);
        foreach (var (name, recipient, _, _) in await ListAsync(cancellationToken))
        {
            int count = await CountAsync(name);
            if (secret.Id == key.Id || (count == 0 && recipient != secret.Recipient))
                continue;
            if (count < CopiesOf(name).Length)
                await AddAsync(name, secret.Recipient, cancellationToken);
            string hashes = await HashAsync(name, cancellationToken);
            if (await CountAsync(name) < CopiesOf(name).Length)
                throw NotStored(name);
            await RecordAsync(name, secret.Recipient, hashes, isProven: true, cancellationToken);
            return new Holder(name, secret.Recipient, true, true);
        }

        return null;

        async Task<int> CountAsync(string name) =>
            (await UnwrapAsync(name, secret, cancellationToken)).Count(found => found.Recipient == key.Recipient);
    }

    /// <summary>Removes a holder, unless it is the last that is proven.</summary>
    public async Task RemoveAsync(string name, CancellationToken cancellationToken)
    {
        if (!(await ListAsync(cancellationToken)).Exists(holder => holder.Counts && holder.Name != name))
        {
            throw new StoreException(
                $"{store.Name} would have no proven key without \"{name}\". Nothing was changed. Add another key, and "
                + "run \"scoutfs-archiver prove-key\" with it first.");
        }

        foreach (string key in ObjectsOf(name))
            await store.DeleteAsync(key, cancellationToken);
        await store.FlushAsync(cancellationToken);
    }

    private static string[] CopiesOf(string name) => [$"{Folder}{name}.age", $"{Folder}{name}.2.age"];

    private static string RecordOf(string name) => $"{Folder}{name}.record";

    private static string[] ObjectsOf(string name) => [.. CopiesOf(name), RecordOf(name)];

    private StoreException NotStored(string name) =>
        new($"{store.Name} does not return the objects of the key \"{name}\" as they were written. Check the store.");

    private async Task<List<Holder>> ListUntilAsync(Func<Holder, bool> isLast, CancellationToken cancellationToken)
    {
        var key = await storeKey(cancellationToken);
        var holders = new List<Holder>();
        foreach (string name in await ListNamesAsync(cancellationToken))
        {
            string? record = await store.TryDecryptTextAsync(RecordOf(name), key, cancellationToken);
            holders.Add(record?.Split('\n') is [var recipient, var hashes, var proof, ""]
                ? new Holder(name, recipient, proof == Proven, hashes == await HashAsync(name, cancellationToken))
                : new Holder(name, null, false, false));
            if (isLast(holders[^1]))
                break;
        }

        return holders;
    }

    private async Task<List<AgeIdentity>> UnwrapAsync(string name, AgeIdentity secret, CancellationToken end)
    {
        var keys = new List<AgeIdentity>();
        foreach (string copy in CopiesOf(name))
            keys.AddRange(AgeIdentity.ParseFile(await store.TryDecryptTextAsync(copy, secret, end) ?? ""));
        return keys;
    }

    // Empty if a copy is lost.
    private async Task<string> HashAsync(string name, CancellationToken cancellationToken)
    {
        byte[][]? hashes = await Attempt.OrDefaultAsync(
            () => Task.WhenAll(CopiesOf(name).Select(copy => store.ReadHashedAsync(copy, null, cancellationToken))),
            exception => exception is StoreException { IsLoss: true });
        return string.Join(' ', (hashes ?? []).Select(Convert.ToHexStringLower));
    }

    private async Task RecordAsync(string name, string recipient, string hashes, bool isProven, CancellationToken end)
    {
        if (hashes.Length == 0)
            throw NotStored(name);
        var key = await storeKey(end);
        string record = $"{recipient}\n{hashes}\n{(isProven ? Proven : "unproven")}\n";
        await store.FlushAsync(end);
        await store.EncryptTextAsync(RecordOf(name), key.PublicKey, record, end);
        await store.FlushAsync(end);
        if (await store.TryDecryptTextAsync(RecordOf(name), key, end) != record)
            throw NotStored(name);
    }

    /// <summary>One key.</summary>
    /// <param name="Name">Chosen by the administrator.</param>
    /// <param name="Recipient">Its public key; null if its record is lost.</param>
    /// <param name="IsProven">Its secret has opened the store.</param>
    /// <param name="IsIntact">Its objects are as they were written.</param>
    internal sealed record Holder(string Name, string? Recipient, bool IsProven, bool IsIntact)
    {
        /// <summary>It would open the store after the loss of all hosts.</summary>
        public bool Counts => IsProven && IsIntact;
    }
}

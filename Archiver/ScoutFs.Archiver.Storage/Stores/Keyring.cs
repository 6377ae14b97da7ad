using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Age;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Stores;

/// <summary>Finds or creates the key of an encrypted store. Thread-safe.</summary>
/// <remarks>No object is read or written with a key before the store has shown that it is the right one.</remarks>
/// <param name="store">The medium.</param>
/// <param name="keyFile">Has the store's key, or that of one of its <see cref="Holders"/>.</param>
/// <param name="files">The files of this host.</param>
internal sealed class Keyring(IObjectStore store, string keyFile, SecretFiles files)
{
    /// <summary>The comment in a file with a store's key.</summary>
    public const string Title = "Key of a scoutfs-archiver store";

    /// <summary>The comment in a file with a holder's key.</summary>
    public const string HolderTitle = "Recovery or operator key for scoutfs-archiver";

    private const string RecoveryHolder = "recovery";

    private volatile Unlocked? _unlocked;

    /// <summary>The other keys that open the store.</summary>
    public KeyHolders Holders => new(store, RequireAsync);

    /// <summary>"init" is running, so the plain mark may be missing.</summary>
    public bool IsBeingSetUp { get; set; }

    /// <summary>The recovery key that <see cref="SetUpAsync"/> has created, until it is moved away.</summary>
    public string? UnmovedRecoveryFile => files.Read(RecoveryFile, isConfigured: false) is null ? null : RecoveryFile;

    /// <summary><see cref="SetUpAsync"/> has given a new store a key that existed before.</summary>
    public bool HasReusedKey { get; private set; }

    /// <summary>The message for a store without a key.</summary>
    public string NoArchive =>
        $"There is no archive in {store.Name}. Mount its disk, or run \"scoutfs-archiver init\". "
        + StoreMark.LostCacheAdvice;

    // Unique, so that it cannot replace another store's key where the administrator keeps them.
    private string RecoveryFile =>
        $"{keyFile}.{string.Concat((_unlocked?.Mark?.Id ?? "").Where(char.IsAsciiHexDigit).Take(8))}.{RecoveryHolder}";

    /// <summary>Whether a medium without a mark has objects of an encrypted store.</summary>
    public static async Task<bool> HasRemainsAsync(IObjectStore medium, CancellationToken cancellationToken) =>
        await medium.FindLengthAsync(StoreMark.EncryptedKey, cancellationToken) is not null
        || (await medium.ListNamesAsync(KeyHolders.Folder, cancellationToken))
            .Exists(name => name.EndsWith(".age", StringComparison.Ordinal));

    /// <summary>The store's key; null if there is no archive.</summary>
    /// <exception cref="StoreException">The key file does not open the store.</exception>
    public async ValueTask<AgeIdentity?> FindAsync(CancellationToken cancellationToken)
    {
        if (_unlocked is { } known)
            return known.Key;
        var mark = await FindMarkAsync(cancellationToken);
        if (mark is null && !(IsBeingSetUp && await HasDataAsync(cancellationToken)))
            return null;
        if (mark is { IsOfTapeCache: true })
            throw StoreMark.NeedsTape(store);
        if (mark is { Format: not StoreMark.EncryptedFormat })
        {
            throw new StoreException(
                $"{store.Name} is not an encrypted store. Remove its encryption.keyFile from the configuration. To "
                + "encrypt an archive, add an empty encrypted store, and then remove the plain one.");
        }

        var key = await UnlockAsync(mark?.KeyId, cancellationToken);
        _unlocked = new Unlocked(key, mark);
        return key;
    }

    /// <summary>The store's key. There must be an archive.</summary>
    public async ValueTask<AgeIdentity> RequireAsync(CancellationToken cancellationToken) =>
        await FindAsync(cancellationToken) ?? throw new StoreException(NoArchive);

    /// <summary>Fails unless the store is available, and still the one whose key was found.</summary>
    public async Task RequireCurrentAsync(CancellationToken cancellationToken)
    {
        if (_unlocked is { } known && await FindMarkAsync(cancellationToken) == known.Mark)
            return;
        _unlocked = null;
        throw new StoreException($"{store.Name} was unmounted or replaced while it was in use. Check the store.");
    }

    /// <summary>Creates what is missing of the store's key, its mark and a recovery key. It may be repeated.</summary>
    public async Task SetUpAsync(CancellationToken cancellationToken)
    {
        var key = await FindAsync(cancellationToken) ?? ReadOrCreate(keyFile, Title);
        if (_unlocked?.Mark is null)
        {
            // Of two nodes with different keys, the second then finds that its key is wrong.
            var mark =
                new StoreMark { Format = StoreMark.EncryptedFormat, Id = $"{UniqueIds.New():n}", KeyId = key.Id };
            _ = await store.TryWriteNewTextAsync(StoreMark.Key, mark.ToJson(), cancellationToken);
            await store.FlushAsync(cancellationToken);
            _unlocked = null;
        }

        if (await Holders.ListAsync(cancellationToken) is not [])
            return;
        var recovery = ReadOrCreate(RecoveryFile, HolderTitle);
        await Holders.AddAsync(RecoveryHolder, recovery.Recipient, cancellationToken);
    }

    /// <summary>Removes a holder, unless this node needs it to open the store.</summary>
    public async Task RemoveAsync(string name, CancellationToken cancellationToken)
    {
        var others = (await Holders.ListAsync(cancellationToken)).Where(holder => holder.Name != name)
            .Select(holder => holder.Recipient)
            .Append((await RequireAsync(cancellationToken)).Recipient);
        if (files.ReadKeys(keyFile, isConfigured: true)?.Exists(key => others.Contains(key.Recipient)) != true)
        {
            throw new StoreException(
                $"This node opens {store.Name} with the key \"{name}\". Nothing was changed. Run \"scoutfs-archiver "
                + "export-key FILE\", and set encryption.keyFile to that file first.");
        }

        await Holders.RemoveAsync(name, cancellationToken);
    }

    private Task<StoreMark?> FindMarkAsync(CancellationToken cancellationToken) =>
        Attempt.UnlessMissingAsync(() => StoreMark.ReadAnyAsync(store, cancellationToken));

    private async Task<bool> HasDataAsync(CancellationToken cancellationToken) =>
        await HasRemainsAsync(store, cancellationToken)
        || await store.ListAsync(StoreKeys.Volumes, cancellationToken).AnyAsync(cancellationToken);

    // The key is read back from its file, with the checks of every later start.
    private AgeIdentity ReadOrCreate(string path, string title)
    {
        string? text = files.Read(path, isConfigured: true);
        if (title != HolderTitle && text?.Contains(HolderTitle, StringComparison.Ordinal) == true)
        {
            throw new StoreException(
                $"{store.Name} holds no archive, and {path} is a recovery or operator key. Mount the store's disk. For "
                + "a new store, name a key file that does not exist yet.");
        }

        HasReusedKey |= title == Title && text is not null;
        if (text is null)
            files.Create(path, AgeIdentity.New().ToFile(title));
        return files.ReadKeys(path, isConfigured: true)?[0] ?? throw new StoreException($"{path} has disappeared.");
    }

    private async Task<AgeIdentity> UnlockAsync(string? id, CancellationToken cancellationToken)
    {
        List<AgeIdentity> keys = [];
        string problem;
        try
        {
            keys = files.ReadKeys(keyFile, isConfigured: true) ?? [];
            problem = keys is [] ? $"There is no file {keyFile}." : $"{keyFile} has the key {keys[0].Id}.";
        }
        catch (StoreException exception)
        {
            problem = exception.Message;
        }

        if (keys.Find(key => key.Id == id) is { } own)
            return own;

        // The mark may be lost or damaged, so a key is also right if it opens what the store has encrypted.
        foreach (var key in keys.Concat(await Holders.UnwrapAsync(keys, cancellationToken)))
        {
            if (key.Id == id
                || await store.TryDecryptTextAsync(StoreMark.EncryptedKey, key, cancellationToken) is not null
                || await Holders.HasRecordAsync(key, cancellationToken))
                return key;
        }

        string holders = string.Concat(
            (await Holders.ListNamesAsync(cancellationToken)).Select(name => $" or \"{name}\""));
        throw new StoreException(
            $"{store.Name} needs the key {id ?? "with which it was written"}{holders}. {problem} Copy the key file "
            + "from another node, or use the recovery key in its place.");
    }

    private sealed record Unlocked(AgeIdentity Key, StoreMark? Mark);
}

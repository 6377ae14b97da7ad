using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Age;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Stores;

/// <summary>Keeps objects as age files for the store's key.</summary>
/// <remarks>An object is reported as unreadable only while the store is available and has the key that was used. All
/// other failures to decrypt are an outage.</remarks>
internal sealed class EncryptedStore(IObjectStore inner, string keyFile, SecretFiles files) : OwningStore(inner)
{
    /// <inheritdoc/>
    public override Keyring Keyring { get; } = new(inner, keyFile, files);

    /// <inheritdoc/>
    public override IObjectWriter Create(string key, long expectedBytes) =>
        IsPlain(key) ? Inner.Create(key, expectedBytes) : base.Create(StoredKeyOf(key), expectedBytes);

    /// <inheritdoc/>
    public override async Task<Stream> OpenAsync(
        string key, long offset, long? length, CancellationToken cancellationToken)
    {
        if (IsPlain(key) || length == 0)
            return await Inner.OpenAsync(key, offset, length, cancellationToken);
        if (await Keyring.FindAsync(cancellationToken) is not { } identity)
            throw new StoreException(Keyring.NoArchive, isMissing: key == StoreMark.Key || Keyring.IsBeingSetUp);
        var stream = await DecryptAsync(StoredKeyOf(key), identity, offset, length, cancellationToken);
        return ReadOnlyStream.Of(stream, async (buffer, end) =>
        {
            try
            {
                return await stream.ReadAsync(buffer, end);
            }
            catch (InvalidDataException exception)
            {
                throw await ConfirmDamageAsync(key, exception, end);
            }
        });
    }

    /// <inheritdoc/>
    public override async Task<long?> FindLengthAsync(string key, CancellationToken cancellationToken) =>
        await Inner.FindLengthAsync(StoredKeyOf(key), cancellationToken) is { } bytes ? LengthOf(key, bytes) : null;

    /// <inheritdoc/>
    public override IAsyncEnumerable<StoredObject> ListAsync(string folder, CancellationToken cancellationToken) =>
        Inner.ListAsync(folder, cancellationToken)
            .Select(found => found with { Bytes = LengthOf(found.Key, found.Bytes) });

    /// <inheritdoc/>
    public override async Task<Assessment?> AssessAsync(string key, CancellationToken cancellationToken)
    {
        if (await Inner.AssessAsync(key, cancellationToken) is not { } found)
            return null;
        return key == StoreMark.Key
            ? found with { Fault = found.Fault ?? await Keyring.Holders.FindFaultAsync(cancellationToken) }
            : found with { Bytes = LengthOf(key, found.Bytes) };
    }

    /// <inheritdoc/>
    protected override async ValueTask<IObjectWriter> CreateAsync(
        string key, long expectedBytes, CancellationToken cancellationToken) =>
        new AgeWriter(Inner, key, expectedBytes, (await Keyring.RequireAsync(cancellationToken)).PublicKey);

    // "init" needs these before there is a key. None says anything about a file.
    private static bool IsPlain(string key) =>
        ObjectKind.Label.Has(key) || ObjectKind.Reserve.Has(key) || ObjectKind.SetupProbe.Has(key);

    private static string StoredKeyOf(string key) => key == StoreMark.Key ? StoreMark.EncryptedKey : key;

    private static long LengthOf(string key, long stored) => IsPlain(key) ? stored : AgeHeader.PlainLengthOf(stored);

    private async Task<Stream> DecryptAsync(
        string key, AgeIdentity identity, long offset, long? length, CancellationToken cancellationToken)
    {
        // The object may have been replaced between the requests for header and range, or a gateway has answered.
        for (bool isRepeated = false; ; isRepeated = true)
        {
            try
            {
                return await Inner.DecryptAsync(key, identity, offset, length, cancellationToken);
            }
            catch (Exception exception) when (exception is InvalidDataException
                || (key == StoreMark.EncryptedKey && exception is StoreException { IsUnreadable: true }))
            {
                if (isRepeated)
                    throw await ConfirmDamageAsync(key, exception, cancellationToken);
            }
        }
    }

    private async Task<StoreException> ConfirmDamageAsync(string key, Exception cause, CancellationToken end)
    {
        await Keyring.RequireCurrentAsync(end);
        string message = $"{key} in {Name} is damaged: {cause.Message.TrimEnd('.')}.";
        return key == StoreMark.EncryptedKey
            ? new StoreException($"{message} Delete it, and run \"scoutfs-archiver init\".", inner: cause)
            : new StoreException(message, inner: cause) { IsUnreadable = true };
    }
}

using System;
using System.Collections.Generic;
using System.IO;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Archiver.Stores;

/// <summary>The storage of an archive: objects with keys, which are written whole and never modified in
/// place.</summary>
/// <remarks>Thread-safe. Failures throw <see cref="StoreException"/>.</remarks>
internal interface IObjectStore : IDisposable
{
    /// <summary>A human-readable name of the store.</summary>
    string Name { get; }

    /// <summary>A lasting property of the store that the administrator should know of; null: none.</summary>
    string? Notice => null;

    /// <summary>Its keys; null: it is not encrypted, or only forwards to a store that is.</summary>
    Keyring? Keyring => null;

    /// <summary>Gives the objects that exist already the permissions that new ones get.</summary>
    void Protect()
    {
        // Most stores have no permissions for single objects.
    }

    /// <summary>Starts writing an object.</summary>
    /// <param name="key">Its name.</param>
    /// <param name="expectedBytes">The approximate length, which determines the part size of the upload.</param>
    IObjectWriter Create(string key, long expectedBytes);

    /// <summary>Reads bytes of an object from the medium, never from a cache of this host.</summary>
    /// <param name="key">Its name.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="length">Bytes; null: to the end. The stream ends early where the object does.</param>
    /// <param name="cancellationToken">Cancels this call, but not later reads of the stream.</param>
    /// <exception cref="StoreException">The object does not exist (<c>IsMissing</c>).</exception>
    Task<Stream> OpenAsync(string key, long offset, long? length, CancellationToken cancellationToken);

    /// <summary>Length of an object; null when there is none.</summary>
    Task<long?> FindLengthAsync(string key, CancellationToken cancellationToken);

    /// <summary>Objects whose keys begin with a folder, which ends in "/".</summary>
    IAsyncEnumerable<StoredObject> ListAsync(string folder, CancellationToken cancellationToken);

    /// <summary>Deletes an object, if there is one.</summary>
    Task DeleteAsync(string key, CancellationToken cancellationToken);

    /// <summary>Throws unless the response comes from the archive, not from a gateway or an empty mount
    /// point.</summary>
    Task RequireAvailableAsync(CancellationToken cancellationToken);

    /// <summary>Says whether an object can count as a copy, now and in the future, without reading it.</summary>
    /// <param name="key">Its name. <see cref="StoreMark.Key"/> stands for what all objects depend on, such as the
    /// store's key and lifecycle rules; a copy counts only if that does too.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>Null if there is no such object.</returns>
    Task<Assessment?> AssessAsync(string key, CancellationToken cancellationToken);

    /// <summary>Requests that an object in a cold storage class becomes readable. It may be repeated.</summary>
    Task RequestRestoreAsync(string key, CancellationToken cancellationToken);

    /// <summary>The barcodes of the media that have an object. Empty if no removable medium has it.</summary>
    Task<IReadOnlyList<string>> LocateAsync(string key, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<string>>([]);

    /// <summary>The state of its removable media; null if it has none.</summary>
    Task<MediaHealth?> ReadMediaHealthAsync(CancellationToken cancellationToken) => Task.FromResult<MediaHealth?>(null);

    /// <summary>Removes the remains of incomplete writes that started before a given time.</summary>
    Task DropUnfinishedAsync(DateTime before, CancellationToken cancellationToken);

    /// <summary>Does a bounded amount of the work that is due after a cleaning.</summary>
    /// <returns>Whether to call it again.</returns>
    Task<bool> MaintainAsync(CancellationToken cancellationToken) => Task.FromResult(false);

    /// <summary>Makes all previously completed writes and deletions durable.</summary>
    Task FlushAsync(CancellationToken cancellationToken);
}

using System;
using System.Collections.Generic;
using System.IO;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Archiver.Stores;

/// <summary>Where the archive lies: objects with keys, which are written whole and never changed in part.</summary>
/// <remarks>Any thread. Failures are <see cref="StoreException"/>.</remarks>
internal interface IObjectStore : IDisposable
{
    /// <summary>The store, for people.</summary>
    string Name { get; }

    /// <summary>Begins an object.</summary>
    /// <param name="key">Its name.</param>
    /// <param name="expectedBytes">About how long it will be: how it is cut for its way.</param>
    IObjectWriter Create(string key, long expectedBytes);

    /// <summary>Reads bytes of an object.</summary>
    /// <param name="key">Its name.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="length">Bytes; null: to the end.</param>
    /// <param name="cancellationToken">Ends the call, not reading of the stream.</param>
    /// <exception cref="StoreException">Missing, when there is no such object.</exception>
    Task<Stream> OpenAsync(string key, long offset, long? length, CancellationToken cancellationToken);

    /// <summary>Length of an object; null when there is none.</summary>
    Task<long?> FindLengthAsync(string key, CancellationToken cancellationToken);

    /// <summary>Objects whose keys begin with a folder, which ends in "/".</summary>
    IAsyncEnumerable<StoredObject> ListAsync(string folder, CancellationToken cancellationToken);

    /// <summary>Deletes an object, if there is one.</summary>
    Task DeleteAsync(string key, CancellationToken cancellationToken);

    /// <summary>Deletes an object that does no harm if the credentials may not delete it.</summary>
    async Task DiscardAsync(string key, CancellationToken cancellationToken)
    {
        try
        {
            await DeleteAsync(key, cancellationToken);
        }
        catch (StoreException exception) when (exception.IsDenied)
        {
            // It stays.
        }
    }

    /// <summary>Fails unless it is the archive that answers, and not a gateway or an empty mount point.</summary>
    Task RequireAvailableAsync(CancellationToken cancellationToken);

    /// <summary>Requests that an object in a cold storage class becomes readable. It may be repeated.</summary>
    Task RequestRestoreAsync(string key, CancellationToken cancellationToken);

    /// <summary>Removes what is left of objects that were begun before a time and never completed.</summary>
    Task DropUnfinishedAsync(DateTime before, CancellationToken cancellationToken);

    /// <summary>Returns when every object that was completed before is there after a loss of power, too.</summary>
    Task FlushAsync(CancellationToken cancellationToken);
}

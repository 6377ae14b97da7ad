using System;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Archiver.Stores;

/// <summary>Writes one object, which appears atomically. Not thread-safe.</summary>
/// <remarks>Disposing it before it is published drops what was written.</remarks>
internal interface IObjectWriter : IAsyncDisposable
{
    /// <summary>Adds bytes; they are copied before it returns.</summary>
    ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken);

    /// <summary>Publishes the object under its key, replacing any existing object.</summary>
    Task CompleteAsync(CancellationToken cancellationToken);

    /// <summary>Publishes the object only if its key is free.</summary>
    /// <returns>False: an object has the key, and stays. It may be this one, if a request was repeated.</returns>
    Task<bool> TryCompleteNewAsync(CancellationToken cancellationToken);
}

using System;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Archiver.Stores;

/// <summary>Writes one object, which appears atomically. Not thread-safe.</summary>
/// <remarks>Disposing it before it is published drops what was written.</remarks>
internal interface IObjectWriter : IAsyncDisposable
{
    /// <summary>Before the first write: continues an interrupted write of this key and exact length, and lets a later
    /// one continue this one, if the store can. The object must be published with <see cref="TryCompleteNewAsync"/>,
    /// which returns false if it has bytes of another write, so that the caller compares it.</summary>
    /// <returns>The number of leading bytes that the caller must leave out.</returns>
    Task<long> ResumeAsync(CancellationToken cancellationToken) => Task.FromResult(0L);

    /// <summary>Drops what was kept for a later <see cref="ResumeAsync"/>, because the source has changed.</summary>
    Task AbortAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Adds bytes; they are copied before it returns.</summary>
    ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken);

    /// <summary>Publishes the object under its key, replacing any existing object.</summary>
    Task CompleteAsync(CancellationToken cancellationToken);

    /// <summary>Publishes the object only if its key is free.</summary>
    /// <returns>False: an object has the key, and stays. It may be this one, if a request was repeated.</returns>
    Task<bool> TryCompleteNewAsync(CancellationToken cancellationToken);
}

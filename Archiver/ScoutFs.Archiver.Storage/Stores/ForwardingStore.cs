using System;
using System.Collections.Generic;
using System.IO;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Archiver.Stores;

/// <summary>Passes every call on to another store, which may have to be connected first.</summary>
internal abstract class ForwardingStore : IObjectStore
{
    /// <inheritdoc/>
    public abstract string Name { get; }

    /// <inheritdoc/>
    public virtual string? Notice => null;

    /// <inheritdoc/>
    public virtual Keyring? Keyring => null;

    /// <summary>Does nothing: the other store belongs to the code that opened it.</summary>
    public virtual void Protect()
    {
    }

    /// <inheritdoc/>
    public virtual IObjectWriter Create(string key, long expectedBytes) => new Writer(this, key, expectedBytes);

    /// <inheritdoc/>
    public virtual async Task<Stream> OpenAsync(
        string key, long offset, long? length, CancellationToken cancellationToken) =>
        await (await GetInnerAsync(cancellationToken)).OpenAsync(key, offset, length, cancellationToken);

    /// <inheritdoc/>
    public virtual async Task<long?> FindLengthAsync(string key, CancellationToken cancellationToken) =>
        await (await GetInnerAsync(cancellationToken)).FindLengthAsync(key, cancellationToken);

    /// <inheritdoc/>
    public virtual async IAsyncEnumerable<StoredObject> ListAsync(
        string folder, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var found in (await GetInnerAsync(cancellationToken)).ListAsync(folder, cancellationToken))
            yield return found;
    }

    /// <inheritdoc/>
    public virtual async Task DeleteAsync(string key, CancellationToken cancellationToken) =>
        await (await GetInnerAsync(cancellationToken)).DeleteAsync(key, cancellationToken);

    /// <inheritdoc/>
    public virtual async Task RequireAvailableAsync(CancellationToken cancellationToken) =>
        await (await GetInnerAsync(cancellationToken)).RequireAvailableAsync(cancellationToken);

    /// <inheritdoc/>
    /// <remarks>Abstract, because a wrapper that changes keys, bytes or risks must not inherit an answer.</remarks>
    public abstract Task<Assessment?> AssessAsync(string key, CancellationToken cancellationToken);

    /// <inheritdoc/>
    public virtual async Task RequestRestoreAsync(string key, CancellationToken cancellationToken) =>
        await (await GetInnerAsync(cancellationToken)).RequestRestoreAsync(key, cancellationToken);

    /// <inheritdoc/>
    public virtual async Task<IReadOnlyList<string>> LocateAsync(string key, CancellationToken cancellationToken) =>
        await (await GetInnerAsync(cancellationToken)).LocateAsync(key, cancellationToken);

    /// <inheritdoc/>
    public virtual async Task<MediaHealth?> ReadMediaHealthAsync(CancellationToken cancellationToken) =>
        await (await GetInnerAsync(cancellationToken)).ReadMediaHealthAsync(cancellationToken);

    /// <inheritdoc/>
    public virtual async Task DropUnfinishedAsync(DateTime before, CancellationToken cancellationToken) =>
        await (await GetInnerAsync(cancellationToken)).DropUnfinishedAsync(before, cancellationToken);

    /// <inheritdoc/>
    public virtual async Task<bool> MaintainAsync(CancellationToken cancellationToken) =>
        await (await GetInnerAsync(cancellationToken)).MaintainAsync(cancellationToken);

    /// <inheritdoc/>
    public virtual async Task FlushAsync(CancellationToken cancellationToken) =>
        await (await GetInnerAsync(cancellationToken)).FlushAsync(cancellationToken);

    /// <summary>Does nothing: the other store belongs to the code that opened it.</summary>
    public virtual void Dispose()
    {
    }

    /// <summary>The store that calls go to.</summary>
    protected abstract ValueTask<IObjectStore> GetInnerAsync(CancellationToken cancellationToken);

    /// <summary>Begins an object at its first use.</summary>
    protected virtual async ValueTask<IObjectWriter> CreateAsync(
        string key, long expectedBytes, CancellationToken cancellationToken) =>
        (await GetInnerAsync(cancellationToken)).Create(key, expectedBytes);

    /// <summary>Writes bytes of an object.</summary>
    protected virtual ValueTask WriteAsync(
        IObjectWriter writer, string key, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken) =>
        writer.WriteAsync(bytes, cancellationToken);

    /// <summary>Ends a write after which the key has an object.</summary>
    protected virtual Task OnStoredAsync(string key, CancellationToken cancellationToken) => Task.CompletedTask;

    private sealed class Writer(ForwardingStore store, string key, long expectedBytes) : IObjectWriter
    {
        private IObjectWriter? _inner;

        public async Task<long> ResumeAsync(CancellationToken cancellationToken) =>
            await (await OpenAsync(cancellationToken)).ResumeAsync(cancellationToken);

        public Task AbortAsync(CancellationToken cancellationToken) =>
            _inner?.AbortAsync(cancellationToken) ?? Task.CompletedTask;

        public async ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken) =>
            await store.WriteAsync(await OpenAsync(cancellationToken), key, bytes, cancellationToken);

        public async Task CompleteAsync(CancellationToken cancellationToken)
        {
            await (await OpenAsync(cancellationToken)).CompleteAsync(cancellationToken);
            await store.OnStoredAsync(key, cancellationToken);
        }

        public async Task<bool> TryCompleteNewAsync(CancellationToken cancellationToken)
        {
            bool isNew = await (await OpenAsync(cancellationToken)).TryCompleteNewAsync(cancellationToken);
            await store.OnStoredAsync(key, cancellationToken);
            return isNew;
        }

        public ValueTask DisposeAsync() => _inner?.DisposeAsync() ?? ValueTask.CompletedTask;

        private async ValueTask<IObjectWriter> OpenAsync(CancellationToken cancellationToken) =>
            _inner ??= await store.CreateAsync(key, expectedBytes, cancellationToken);
    }
}

using System;
using System.Buffers;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Stores;

/// <summary>A store whose calls fail when a <see cref="StoreWatchdog"/> abandons them.</summary>
/// <remarks>Every I/O error, also of a stream, becomes a <see cref="StoreException"/> here.</remarks>
internal sealed class WatchedStore(IObjectStore inner, StoreWatchdog watchdog) : IObjectStore
{
    private const int ListBatch = 1000;
    private const int MaxReadBytes = 1 << 20;

    /// <inheritdoc/>
    public string Name => inner.Name;

    /// <inheritdoc/>
    public IObjectWriter Create(string key, long expectedBytes) =>
        new Writer(inner.Create(key, expectedBytes), Begin(StoreRequest.Write, key, expectedBytes));

    /// <inheritdoc/>
    public async Task<Stream> OpenAsync(string key, long offset, long? length, CancellationToken cancellationToken)
    {
        var reader = new Reader(Begin(StoreRequest.Read, key, offset));
        try
        {
            await watchdog.MeasureAsync(
                () => reader.OpenAsync(end => inner.OpenAsync(key, offset, length, end), cancellationToken));
            return reader;
        }
        catch
        {
            await reader.DisposeAsync();
            throw;
        }
    }

    /// <inheritdoc/>
    public Task<long?> FindLengthAsync(string key, CancellationToken cancellationToken) =>
        Begin(StoreRequest.Find, key)
            .GetAsync(end => inner.FindLengthAsync(key, end), isWrite: false, cancellationToken);

    /// <inheritdoc/>
    public async IAsyncEnumerable<StoredObject> ListAsync(
        string folder, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var session = Begin(StoreRequest.List, folder);
        var batches = inner.ListAsync(folder, cancellationToken).Chunk(ListBatch).GetAsyncEnumerator(cancellationToken);
        try
        {
            while (await session.GetAsync(_ => batches.MoveNextAsync().AsTask(), isWrite: false, cancellationToken))
            {
                foreach (var found in batches.Current)
                    yield return found;
            }
        }
        finally
        {
            await session.CloseAsync(batches.DisposeAsync);
        }
    }

    /// <inheritdoc/>
    public Task DeleteAsync(string key, CancellationToken cancellationToken) =>
        Begin(StoreRequest.Delete, key)
            .FinishAsync(end => inner.DeleteAsync(key, end), isWrite: false, cancellationToken);

    /// <inheritdoc/>
    public Task RequireAvailableAsync(CancellationToken cancellationToken) =>
        new Session(watchdog).RunAsync(inner.RequireAvailableAsync, isWrite: false, cancellationToken);

    /// <inheritdoc/>
    public Task<Assessment?> AssessAsync(string key, CancellationToken cancellationToken) =>
        Begin(StoreRequest.Find, key).GetAsync(end => inner.AssessAsync(key, end), isWrite: false, cancellationToken);

    /// <inheritdoc/>
    public Task RequestRestoreAsync(string key, CancellationToken cancellationToken) =>
        Begin(StoreRequest.Restore, key)
            .FinishAsync(end => inner.RequestRestoreAsync(key, end), isWrite: false, cancellationToken);

    /// <inheritdoc/>
    public Task DropUnfinishedAsync(DateTime before, CancellationToken cancellationToken) =>
        Begin(StoreRequest.Delete, "")
            .FinishAsync(end => inner.DropUnfinishedAsync(before, end), isWrite: true, cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<string>> LocateAsync(string key, CancellationToken cancellationToken) =>
        Begin(StoreRequest.Find, key).GetAsync(end => inner.LocateAsync(key, end), isWrite: false, cancellationToken);

    /// <inheritdoc/>
    public Task<MediaHealth?> ReadMediaHealthAsync(CancellationToken cancellationToken) =>
        new Session(watchdog).GetAsync(inner.ReadMediaHealthAsync, isWrite: false, cancellationToken);

    /// <inheritdoc/>
    public async Task<bool> MaintainAsync(CancellationToken cancellationToken)
    {
        bool result = false;
        await Begin(StoreRequest.Maintain, "")
            .FinishAsync(async end => result = await inner.MaintainAsync(end), isWrite: true, cancellationToken);
        return result;
    }

    /// <inheritdoc/>
    public Task FlushAsync(CancellationToken cancellationToken) =>
        Begin(StoreRequest.Flush, "").FinishAsync(inner.FlushAsync, isWrite: true, cancellationToken);

    /// <inheritdoc/>
    public void Protect() => inner.Protect();

    /// <inheritdoc/>
    public void Dispose() => inner.Dispose();

    private Session Begin(string verb, string key, long bytes = 0) => new(watchdog, new(verb, key, bytes));

    // The calls on one stream, writer or listing. None starts after one was abandoned.
    private sealed class Session(StoreWatchdog watchdog, StoreRequest? request = null)
    {
        private Task? _abandoned;

        public bool MayAbandon => !watchdog.IsOnlyStore;

        public long BytesRead { get; set; }

        public async Task FinishAsync(Func<CancellationToken, Task> call, bool isWrite, CancellationToken end)
        {
            await RunAsync(call, isWrite, end);
            watchdog.Outcomes.Succeed(request!);
        }

        public async Task RunAsync(
            Func<CancellationToken, Task> call, bool isWrite, CancellationToken cancellationToken)
        {
            try
            {
                await WatchAsync(call, isWrite, cancellationToken);
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                throw Note(new($"A request to {watchdog.Name} failed: {exception.Message}", inner: exception));
            }
            catch (StoreException exception)
            {
                _ = Note(exception);
                throw;
            }

            StoreException Note(StoreException failure)
            {
                if (request is not null)
                    watchdog.Outcomes.Fail(request with { Bytes = request.Bytes + BytesRead }, failure);
                return failure;
            }
        }

        public async Task<T> GetAsync<T>(Func<CancellationToken, Task<T>> call, bool isWrite, CancellationToken end)
        {
            T result = default!;
            await RunAsync(async token => result = await call(token), isWrite, end);
            return result;
        }

        private async Task WatchAsync(
            Func<CancellationToken, Task> call, bool isWrite, CancellationToken cancellationToken)
        {
            if (!MayAbandon)
            {
                await watchdog.TimeAsync(call, isWrite, cancellationToken);
                return;
            }

            if (_abandoned is not null)
                throw new StoreException("An earlier request for this object was abandoned.");
            watchdog.RequireResponsive();
            using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var token = end.Token;
            var running = Task.Run(() => call(token), CancellationToken.None);
            try
            {
                await watchdog.WaitAsync(running, isWrite, cancellationToken);
            }
            catch
            {
                _abandoned = running;
                await end.CancelAsync();
                throw;
            }

            await running;
        }

        // After an abandoned call the resource is closed when that call returns.
        public async ValueTask CloseAsync(Func<ValueTask> close)
        {
            if (!MayAbandon)
            {
                await watchdog.TimeAsync(_ => close().AsTask(), isWrite: true, CancellationToken.None);
                return;
            }

            var closing = Task.Run(async () =>
            {
                await (_abandoned ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                await close();
            });
            if (_abandoned is null)
            {
                await watchdog.WaitAsync(closing, isWrite: false, CancellationToken.None)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private sealed class Reader(Session session) : ReadOnlyStream
    {
        private Stream _inner = Null;

        public Task OpenAsync(Func<CancellationToken, Task<Stream>> open, CancellationToken cancellationToken) =>
            session.RunAsync(async end => _inner = await open(end), isWrite: false, cancellationToken);

        // An abandoned read may fill its buffer at any later time. So it gets its own, which a failure never returns
        // to the pool.
        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            int count = Math.Min(buffer.Length, MaxReadBytes);
            if (!session.MayAbandon)
            {
                await session.RunAsync(
                    async end => count = await _inner.ReadAsync(buffer, end), isWrite: false, cancellationToken);
                session.BytesRead += count;
                return count;
            }

            byte[] own = ArrayPool<byte>.Shared.Rent(count);
            await session.RunAsync(
                async end => count = await _inner.ReadAsync(own.AsMemory(0, count), end),
                isWrite: false,
                cancellationToken);
            own.AsSpan(0, count).CopyTo(buffer.Span);
            ArrayPool<byte>.Shared.Return(own);
            session.BytesRead += count;
            return count;
        }

        protected override void Dispose(bool disposing)
        {
            // Closing a file may hang too, and no caller needs to wait for it.
            if (disposing)
                _ = session.CloseAsync(() => _inner.DisposeAsync()).AsTask();
            base.Dispose(disposing);
        }
    }

    // An abandoned write may still read the caller's buffer, but its object is never completed.
    private sealed class Writer(IObjectWriter inner, Session session) : IObjectWriter
    {
        public async ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken) =>
            await session.RunAsync(end => inner.WriteAsync(bytes, end).AsTask(), isWrite: true, cancellationToken);

        public Task CompleteAsync(CancellationToken cancellationToken) =>
            session.FinishAsync(inner.CompleteAsync, isWrite: true, cancellationToken);

        public async Task<bool> TryCompleteNewAsync(CancellationToken cancellationToken)
        {
            bool isNew = false;
            await session.FinishAsync(
                async end => isNew = await inner.TryCompleteNewAsync(end), isWrite: true, cancellationToken);
            return isNew;
        }

        public ValueTask DisposeAsync() => session.CloseAsync(inner.DisposeAsync);
    }
}

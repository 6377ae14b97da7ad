using System;
using System.IO;
using System.Net.Http;
using System.Threading;
using System.Threading.Tasks;
using Amazon.Runtime;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Stores;

/// <summary>A download that requests the remainder when its response stalls or is truncated. Not thread-safe.</summary>
/// <remarks>Failures are <see cref="StoreException"/>: they say nothing about the object.</remarks>
/// <param name="first">The body.</param>
/// <param name="resume">Requests what follows a number of bytes.</param>
/// <param name="name">The object, for messages.</param>
/// <param name="stallTimeout">How long one read may wait.</param>
internal sealed class ResumingStream(
    Stream first,
    Func<long, CancellationToken, Task<Stream>> resume,
    string name,
    TimeSpan stallTimeout) : ReadOnlyStream
{
    private const int MaxAttempts = 3;

    private Stream _inner = first;
    private long _done;

    /// <inheritdoc/>
    public override async ValueTask<int> ReadAsync(
        Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        for (int attempt = 1; ; attempt++)
        {
            using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            end.CancelAfter(stallTimeout);
            try
            {
                int count = await _inner.ReadAsync(buffer, end.Token);
                _done += count;
                return count;
            }
            catch (Exception exception) when (exception is IOException or HttpRequestException
                or OperationCanceledException or AmazonClientException)
            {
                cancellationToken.ThrowIfCancellationRequested();
                bool hasProgressed = attempt == 1 && _done > 0;
                if (attempt == MaxAttempts || exception is AmazonClientException
                    || (!hasProgressed && RetryBudget.Current?.TrySpend() == false))
                {
                    string reason = end.IsCancellationRequested ? "The response has stalled." : exception.Message;
                    throw new StoreException($"Cannot read {name}: {reason}", inner: exception);
                }
            }

            await _inner.DisposeAsync();
            _inner = await resume(_done, cancellationToken);
        }
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        if (disposing)
            _inner.Dispose();
        base.Dispose(disposing);
    }
}

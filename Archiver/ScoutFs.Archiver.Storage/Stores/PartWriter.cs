using System;
using System.Collections.Generic;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Stores;

/// <summary>Uploads a small object with one request, and a large one in parallel parts of equal size.</summary>
internal abstract class PartWriter : IObjectWriter
{
    /// <summary>The largest object that is sent in one request, and the minimum part size of larger ones.</summary>
    public const int MinPartBytes = 16 << 20;

    // S3 allows 10,000 parts. The margin is for files that grow while they are read.
    private const int MaxParts = 9000;

    // How many parts may be in flight while the next one is filled.
    private const int MaxSending = 3;

    private readonly CancellationTokenSource _ending = new();
    private readonly Queue<Task<string>> _sending = new();
    private readonly List<string> _sent = [];
    private readonly int _partBytes;

    // The part that is being filled. One that is being sent belongs to its upload.
    private UploadBuffer? _part;

    /// <summary>Begins an object of about some length.</summary>
    protected PartWriter(long expectedBytes)
    {
        const int Unit = 1 << 20;
        _partBytes = (int)Math.Clamp(((expectedBytes / MaxParts / Unit) + 1) * Unit, MinPartBytes, Array.MaxLength);
        _part = new(BufferPool.Shared.Rent((int)Math.Clamp(expectedBytes, 0, _partBytes)));
    }

    /// <summary>After <see cref="EndPartsAsync"/>: the object, or null if it has parts.</summary>
    protected UploadBuffer? Whole => _part;

    /// <summary>After the same: what identifies each part.</summary>
    protected IReadOnlyList<string> Parts => _sent;

    /// <inheritdoc/>
    public async ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        while (bytes.Length > 0)
        {
            // Send a full part only when more data follows, so that a small object takes one request.
            if (_part!.Length == _partBytes)
            {
                await BeginPartAsync(cancellationToken);
                _part = new UploadBuffer(await RentAsync(cancellationToken));
            }

            bytes = bytes[_part.Append(bytes.Span, _partBytes)..];
        }
    }

    /// <inheritdoc/>
    public abstract Task CompleteAsync(CancellationToken cancellationToken);

    /// <inheritdoc/>
    public abstract Task<bool> TryCompleteNewAsync(CancellationToken cancellationToken);

    /// <inheritdoc/>
    public virtual async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        Task uploads = Task.WhenAll(_sending);
        await uploads.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _ending.Dispose();
        _part?.Dispose();
    }

    /// <summary>Runs before the first part is sent.</summary>
    protected virtual Task BeginAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Sends a part, numbered from 1, and returns what identifies it. Calls are concurrent.</summary>
    protected abstract Task<string> SendPartAsync(int number, Stream body, string md5, CancellationToken end);

    /// <summary>Sends the last part, if there are any, and waits for all.</summary>
    protected async Task EndPartsAsync(CancellationToken cancellationToken)
    {
        if (_sent.Count + _sending.Count == 0)
            return;
        await BeginPartAsync(cancellationToken);
        while (_sending.Count > 0)
            await EndPartAsync(cancellationToken);
    }

    private async Task<BufferPool.Rental> RentAsync(CancellationToken cancellationToken)
    {
        while (_sending.Count > 0)
        {
            // Upload the first part alone: some services date an upload only by its parts.
            if (_sent.Count > 0 && _sending.Count <= MaxSending && BufferPool.Shared.TryRent(_partBytes) is { } more)
                return more;
            await EndPartAsync(cancellationToken);
        }

        return BufferPool.Shared.Rent(_partBytes);
    }

    private async Task BeginPartAsync(CancellationToken cancellationToken)
    {
        var (part, number) = (_part!, _sent.Count + _sending.Count + 1);
        if (number == 1)
            await BeginAsync(cancellationToken);
        _part = null;
        _sending.Enqueue(Task.Run(
            async () =>
            {
                using (part)
                    return await part.SendAsync((body, md5) => SendPartAsync(number, body, md5, _ending.Token));
            },
            CancellationToken.None));
    }

    // Waits for the oldest upload.
    private async Task EndPartAsync(CancellationToken cancellationToken)
    {
        _sent.Add(await _sending.Peek().WaitAsync(cancellationToken));
        _ = _sending.Dequeue();
    }
}

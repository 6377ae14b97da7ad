using System;
using System.IO;
using System.Runtime.ExceptionServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Contents;

/// <summary>Reads members of one container with one request, if they are asked for in their order. Not thread-safe.
/// </summary>
internal sealed class ContainerCursor : IAsyncDisposable
{
    // Another request is cheaper than reading past more than this.
    private const int MaxGapBytes = 64 << 20;
    private const int BufferBytes = 64 << 10;

    private readonly ContainerStore _containers;
    private readonly MemberReader _members;
    private readonly string _container;
    private readonly byte[] _skipped = new byte[BufferBytes];
    private BufferedStream? _stream;
    private (string? Key, long Position, long? End) _open;
    private ExceptionDispatchInfo? _failure;

    /// <summary>Creates a cursor without opening anything.</summary>
    /// <param name="store">The store.</param>
    /// <param name="container">Generation 0.</param>
    /// <param name="onlyKey">The only generation to read; null: the one that readers get.</param>
    public ContainerCursor(ArchiveView store, string container, string? onlyKey = null)
    {
        (_containers, _container) = (new ContainerStore(store), container);
        _members = new MemberReader(_containers, container, FillAsync) { OnlyKey = onlyKey };
    }

    /// <summary>Where the last wanted member ends in generation 0; null: unknown.</summary>
    public long? EndOffset { get; init; }

    /// <summary>The most that one request asks for, unless a member is longer; null: no limit.</summary>
    public long? RangeBytes { get; set; }

    /// <summary>The verified data of a member.</summary>
    /// <exception cref="DamagedCopyException">It is not what was copied. Other members can still be read.</exception>
    /// <exception cref="StoreException">The container cannot be read. Later calls fail without a request.</exception>
    public async Task<ReadOnlyMemory<byte>> ReadAsync(CopyRecord copy, CancellationToken cancellationToken)
    {
        _failure?.Throw();
        try
        {
            return await _members.ReadAsync(copy, cancellationToken);
        }
        catch (StoreException exception) when (exception.IsUnreadable)
        {
            // The bad sector may be in another member.
            return await new MemberReader(_containers, _container, _containers.FillAsync) { OnlyKey = _members.OnlyKey }
                .ReadAsync(copy, cancellationToken);
        }
        catch (StoreException exception)
        {
            _failure = ExceptionDispatchInfo.Capture(exception);
            throw;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_stream is not null)
            await _stream.DisposeAsync();
        (_stream, _open) = (null, default);
    }

    private async Task<bool> FillAsync(
        string key, long offset, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        var (openKey, position, end) = _open;
        long stop = offset + buffer.Length;

        // After a failure or a short read, the next call opens the object again.
        _open = default;
        if (key != openKey || offset - position is < 0 or > MaxGapBytes || stop > end)
        {
            await DisposeAsync();
            (position, end) = (offset, key == _container && stop <= EndOffset ? EndOffset : null);
            if (RangeBytes is { } limit)
                end = Math.Max(stop, offset + limit);
            _stream = new BufferedStream(
                await _containers.OpenAsync(key, offset, end - offset, cancellationToken), BufferBytes);
        }

        while (position < stop)
        {
            var into = position < offset
                ? _skipped.AsMemory(0, (int)Math.Min(BufferBytes, offset - position))
                : buffer[(int)(position - offset)..];
            int count = await _stream!.ReadAsync(into, cancellationToken);
            if (count == 0)
                return false;
            position += count;
        }

        _open = (key, position, end);
        return true;
    }
}

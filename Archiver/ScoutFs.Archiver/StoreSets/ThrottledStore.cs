using System;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.StoreSets;

/// <summary>A store whose file data moves within a bandwidth limit.</summary>
/// <remarks>Other objects are exempt: a delayed heartbeat would make this archiver look dead.</remarks>
internal sealed class ThrottledStore(StoreSet set, IObjectStore inner, BandwidthLimit limit, bool isUrgent)
    : ArchiveView(set)
{
    /// <inheritdoc/>
    public override string Name => inner.Name;

    /// <inheritdoc/>
    public override async Task<Stream> OpenAsync(
        string key, long offset, long? length, CancellationToken cancellationToken)
    {
        var stream = await inner.OpenAsync(key, offset, length, cancellationToken);
        return StoreKeys.IsOfContents(key) ? new Reader(stream, limit, isUrgent) : stream;
    }

    /// <inheritdoc/>
    protected override ValueTask<IObjectStore> GetInnerAsync(CancellationToken cancellationToken) => new(inner);

    /// <inheritdoc/>
    protected override async ValueTask WriteAsync(
        IObjectWriter writer, string key, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        bool isData = StoreKeys.IsOfContents(key);
        while (!bytes.IsEmpty)
        {
            int count = Math.Min(bytes.Length, limit.StepBytes);
            if (isData)
                await limit.PayAsync(count, isUrgent, cancellationToken);
            await writer.WriteAsync(bytes[..count], cancellationToken);
            bytes = bytes[count..];
        }
    }

    private sealed class Reader(Stream inner, BandwidthLimit limit, bool isUrgent) : ReadOnlyStream
    {
        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            int count = await inner.ReadAsync(buffer[..Math.Min(buffer.Length, limit.StepBytes)], cancellationToken);
            if (count > 0)
                await limit.PayAsync(count, isUrgent, cancellationToken);
            return count;
        }

        protected override void Dispose(bool disposing)
        {
            if (disposing)
                inner.Dispose();
            base.Dispose(disposing);
        }
    }
}

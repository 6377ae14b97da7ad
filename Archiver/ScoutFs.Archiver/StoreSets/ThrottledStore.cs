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
        return !StoreKeys.IsOfContents(key) ? stream : ReadOnlyStream.Of(stream, async (buffer, end) =>
        {
            int count = await stream.ReadAsync(buffer[..Math.Min(buffer.Length, limit.StepBytes)], end);
            if (count > 0)
                await limit.PayAsync(count, isUrgent, end);
            return count;
        });
    }

    /// <inheritdoc/>
    public override Task<Assessment?> AssessAsync(string key, CancellationToken cancellationToken) =>
        inner.AssessAsync(key, cancellationToken);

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
}

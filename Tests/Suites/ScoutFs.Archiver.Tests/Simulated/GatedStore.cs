using System;
using System.Collections.Concurrent;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Tests.Simulated;

/// <summary>A store whose reads and writes a test can delay or fail.</summary>
internal sealed class GatedStore(IObjectStore inner) : ForwardingStore
{
    public override string Name => inner.Name;

    public static implicit operator ArchiveView(GatedStore store) => store.AsArchive();

    /// <summary>The key and offset of each read.</summary>
    public ConcurrentQueue<(string Key, long Offset)> Reads { get; } = [];

    public Func<string, long, Task> BeforeRead { get; set; } = (_, _) => Task.CompletedTask;

    /// <summary>Gets the key and the number of bytes.</summary>
    public Func<string, int, Task> BeforeWrite { get; set; } = (_, _) => Task.CompletedTask;

    public override async Task<Stream> OpenAsync(
        string key, long offset, long? length, CancellationToken cancellationToken)
    {
        Reads.Enqueue((key, offset));
        await BeforeRead(key, offset).WaitAsync(cancellationToken);
        return await inner.OpenAsync(key, offset, length, cancellationToken);
    }

    public override async Task<Assessment?> AssessAsync(string key, CancellationToken cancellationToken) =>
        await (await GetInnerAsync(cancellationToken)).AssessAsync(key, cancellationToken);

    protected override ValueTask<IObjectStore> GetInnerAsync(CancellationToken cancellationToken) => new(inner);

    protected override async ValueTask WriteAsync(
        IObjectWriter writer, string key, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        await BeforeWrite(key, bytes.Length).WaitAsync(cancellationToken);
        await writer.WriteAsync(bytes, cancellationToken);
    }
}

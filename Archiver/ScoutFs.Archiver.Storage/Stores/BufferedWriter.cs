using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Stores;

/// <summary>Collects an object, and publishes it with one call.</summary>
/// <param name="publish">Gets the bytes, and whether it may replace an object. It returns false if it would have to.
/// </param>
internal sealed class BufferedWriter(Func<ScratchFile, bool, CancellationToken, Task<bool>> publish) : IObjectWriter
{
    private readonly ScratchFile _bytes = new();

    /// <inheritdoc/>
    public ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        _bytes.Append(bytes.Span);
        return ValueTask.CompletedTask;
    }

    /// <inheritdoc/>
    public Task CompleteAsync(CancellationToken cancellationToken) => publish(_bytes, true, cancellationToken);

    /// <inheritdoc/>
    public Task<bool> TryCompleteNewAsync(CancellationToken cancellationToken) =>
        publish(_bytes, false, cancellationToken);

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        _bytes.Dispose();
        return ValueTask.CompletedTask;
    }
}

using System;
using System.Threading.Tasks;
using ScoutFs.Driver;

namespace ScoutFs.Service.Tests;

/// <summary>A system that holds nothing of files.</summary>
internal sealed class TestFileCaches : IPageCacheControl
{
    /// <inheritdoc/>
    public void DropAttributes(ulong ino)
    {
    }

    /// <inheritdoc/>
    public async ValueTask<bool> HoldAsync(ulong ino, Func<ValueTask> step)
    {
        await step();
        return true;
    }

    /// <inheritdoc/>
    public async ValueTask InvalidateAsync(ulong ino, ulong offset, ulong length, Func<ValueTask<bool>> step) =>
        _ = await step();

    /// <inheritdoc/>
    public bool HasWaitingChanges(ulong ino) => false;

    /// <inheritdoc/>
    public ValueTask ReplaceAsync(ulong ino, ulong offset, ulong length, Func<ValueTask> step) => step();

    /// <inheritdoc/>
    public bool TakeWriteError(ulong ino) => false;
}

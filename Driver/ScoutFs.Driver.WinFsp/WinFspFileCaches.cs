using System;
using System.Threading.Tasks;

namespace ScoutFs.Driver.WinFsp;

/// <summary>Controls the file data that Windows caches, which is the pages of mapped files.</summary>
/// <remarks>
/// <para>All other writes reach the engine before the application's call returns. Windows writes mapped pages back when
/// the last handle is closed, and offers no earlier flush that reports completion. So a file counts as dirty while it
/// is open for writing: agents get no stable data_version and cannot release it, and it is reported to them again
/// later.</para>
/// <para>A process that only reads a mapped file sees the new data once Windows has been notified.</para>
/// </remarks>
/// <param name="open">Files that are open.</param>
/// <param name="changed">Notifies Windows that the file at a path has changed.</param>
/// <param name="isCached">The system cache is on.</param>
/// <param name="agent">The open through which the agent calls, which it does not map; null if there is none.</param>
internal sealed class WinFspFileCaches(OpenFiles open, Action<string> changed, bool isCached, OpenFile? agent)
    : IPageCacheControl
{
    /// <inheritdoc/>
    public void DropAttributes(ulong ino)
    {
        foreach (string path in open.PathsOf(ino))
            changed(path);
    }

    /// <inheritdoc/>
    public async ValueTask<bool> HoldAsync(ulong ino, Func<ValueTask> step)
    {
        await step();
        return true;
    }

    /// <inheritdoc/>
    public async ValueTask InvalidateAsync(ulong ino, ulong offset, ulong length, Func<ValueTask<bool>> step)
    {
        if (await step())
            DropAttributes(ino);
    }

    /// <inheritdoc/>
    public bool HasWaitingChanges(ulong ino) => open.IsOpenForWriting(ino, agent);

    /// <inheritdoc/>
    /// <remarks>A notification does not refresh the size at which Windows places a cached append.</remarks>
    public bool HasCachedWriter(ulong ino) => isCached && open.IsOpenForWriting(ino, agent);

    /// <inheritdoc/>
    public async ValueTask ReplaceAsync(ulong ino, ulong offset, ulong length, Func<ValueTask> step)
    {
        await step();
        DropAttributes(ino);
    }

    /// <inheritdoc/>
    public bool TakeWriteError(ulong ino) => open.IsOpenForWriting(ino, agent);
}

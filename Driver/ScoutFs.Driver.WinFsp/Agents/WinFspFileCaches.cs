using System;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Contents;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Driver.WinFsp.Agents;

/// <summary>Controls the file data that Windows caches, which is the pages of mapped files.</summary>
/// <remarks>
/// <para>All other writes reach the engine before the application's call returns. Windows writes mapped pages back when
/// the last handle is closed, and offers no earlier flush that reports completion. So a file counts as dirty while it
/// is open for writing: agents get no stable data_version and cannot release it, and it is reported to them again
/// later.</para>
/// <para>A process that only reads a mapped file sees the new data once Windows has been notified.</para>
/// <para>With the system cache on, a notification does not refresh the size at which Windows places a cached append.
/// Contents are therefore replaced only while no open writes through that cache.</para>
/// </remarks>
/// <param name="fs">The mounted volume.</param>
/// <param name="open">Files that are open.</param>
/// <param name="sections">Flushes the pages that closed handles have left.</param>
/// <param name="dirty">Keeps Windows from mapping a file during its release.</param>
/// <param name="changed">Notifies Windows that the file at a path has changed.</param>
/// <param name="agent">The open through which the agent calls; null if there is none.</param>
internal sealed class WinFspFileCaches(
    FileSystem fs, OpenFiles open, Sections sections, DirtyPageClaims dirty, Action<string> changed, OpenFile? agent)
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
        await sections.FlushAsync(ino);
        await step();
        return true;
    }

    /// <inheritdoc/>
    public async ValueTask InvalidateAsync(ulong ino, ulong offset, ulong length, Func<ValueTask<bool>> step)
    {
        // The agent's own pages are not written while a part of the file is offline, because that needs a recall.
        if (agent is { IsProbablyMappedForWriting: true }
            && (await fs.GetAttributesAsync(ino, default)).Item.OfflineBlocks != 0UL)
        {
            return;
        }

        await sections.FlushAsync(ino, agent);
        if (await dirty.RunReleaseAsync(ino, step))
            DropAttributes(ino);
    }

    /// <inheritdoc/>
    public bool HasWaitingChanges(ulong ino) =>
        open.ListOf(ino).Exists(file => IsWriter(file) || (file != agent && file.MayHaveDirtyPages));

    /// <inheritdoc/>
    public async ValueTask ReplaceAsync(ulong ino, ulong offset, ulong length, Func<ValueTask> step)
    {
        await RunUncachedAsync(ino, step);
        DropAttributes(ino);
        sections.MarkStale(ino, null);
    }

    /// <inheritdoc/>
    public async ValueTask ExtendAsync(ulong ino, Func<ValueTask> step)
    {
        ulong before = await SizeOfAsync(ino);
        await RunUncachedAsync(ino, step);
        if (agent is { IsCached: true } && await SizeOfAsync(ino) != before)
            agent.HasStaleSize = true;
    }

    /// <inheritdoc/>
    public bool TakeWriteError(ulong ino) => open.ListOf(ino).Exists(IsWriter);

    private bool IsWriter(OpenFile file) => file != agent && file.MayWriteData && sections.IsInUse(file);

    private async ValueTask RunUncachedAsync(ulong ino, Func<ValueTask> step)
    {
        await sections.FlushAsync(ino);
        if (!open.TryBeginReplacing(ino, agent))
            return;
        try
        {
            await step();
        }
        finally
        {
            open.EndReplacing(ino);
        }
    }

    private async ValueTask<ulong> SizeOfAsync(ulong ino) => (await fs.GetAttributesAsync(ino, default)).Item.Size;
}

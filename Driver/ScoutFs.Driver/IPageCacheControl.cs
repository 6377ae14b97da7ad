using System;
using System.Threading.Tasks;

namespace ScoutFs.Driver;

/// <summary>Keeps the OS page cache coherent with archive operations. Front ends implement it.</summary>
/// <remarks>
/// <para>The coherence rule: before a file's data, size, version or times are reported to an archive agent, released,
/// moved or given away, its cached state is written back or known to be older. Pages that are being written are never
/// dropped.</para>
/// <para>To avoid deadlock, no method waits for a recall, because its caller may be the agent that stages the file. A
/// process that excludes other writers while it waits for a recall counts as no writer: it has changed nothing
/// yet.</para>
/// <para>Thread-safe. Call it without holding engine locks.</para>
/// </remarks>
public interface IPageCacheControl
{
    /// <summary>Invalidates the cached attributes of an inode that is in use.</summary>
    void DropAttributes(ulong ino);

    /// <summary>An entry was added to a directory that is in use. Completes when the OS no longer has the name cached
    /// as missing, nor a listing without it.</summary>
    Task DropNameAsync(ulong directory, byte[] name)
    {
        DropAttributes(directory);
        return Task.CompletedTask;
    }

    /// <summary>Writes back dirty mmap pages, then runs a step while no application writes the file: every acknowledged
    /// write has also completed in the application, and no new one starts.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="step">The step, which runs once.</param>
    /// <returns>False if a write may have run concurrently, so that the step's result is stale.</returns>
    ValueTask<bool> HoldAsync(ulong ino, Func<ValueTask> step);

    /// <summary>Writes back the dirty mmap pages of many files. It is much cheaper than
    /// <see cref="HoldAsync"/> for each, and does not wait for a write(2) in progress.</summary>
    /// <param name="inos">Inode numbers, which may be of any type or unused.</param>
    /// <returns>False if it was not done, so that each file needs <see cref="HoldAsync"/>.</returns>
    ValueTask<bool> TryWriteBackAsync(ulong[] inos) => new(false);

    /// <summary>Like <see cref="HoldAsync"/>, and then drops unused cached pages so that the next read fetches
    /// them.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="length">Bytes; may reach past the end of the file.</param>
    /// <param name="step">The step, which returns whether to drop the pages. It does not run if the OS may hold
    /// modified pages that it cannot write.</param>
    ValueTask InvalidateAsync(ulong ino, ulong offset, ulong length, Func<ValueTask<bool>> step);

    /// <summary>Whether the file has mmap writeback that waits for a recall and will then create a new
    /// version.</summary>
    bool HasWaitingChanges(ulong ino);

    /// <summary>Like <see cref="HoldAsync"/>, for a step that replaces file data. Afterward no process sees the old
    /// data or the old size.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte, the start of a block.</param>
    /// <param name="length">Bytes; may reach past the end of the file.</param>
    /// <param name="step">The step. It does not run if the OS caches data or the size of the file for a writer and
    /// cannot drop them, because the next write could overwrite the new data.</param>
    ValueTask ReplaceAsync(ulong ino, ulong offset, ulong length, Func<ValueTask> step);

    /// <summary>Like <see cref="HoldAsync"/>, for a step that may extend a file. An OS that places appends at its
    /// cached size has the new one before the next write.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="step">The step, which runs on the same condition as in <see cref="ReplaceAsync"/>.</param>
    async ValueTask ExtendAsync(ulong ino, Func<ValueTask> step) => _ = await HoldAsync(ino, step);

    /// <summary>Whether a cached write to the file was rejected since the last call, so that a reader may have seen
    /// data that the file never had.</summary>
    bool TakeWriteError(ulong ino);
}

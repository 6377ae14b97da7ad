using System;
using System.Threading.Tasks;

namespace ScoutFs.Driver.WinFsp;

/// <summary>What Windows holds of files: pages that programs have mapped.</summary>
/// <remarks>
/// <para>Everything else comes to the engine before a program's call returns. The system gives mapped pages back when
/// the last handle of a file is closed, and cannot be asked for them earlier by a way that says when it has. So a file
/// is unsettled while anybody has it open for writing: agents get no version that they could remember, and cannot
/// release it; they hear of it again.</para>
/// <para>Whoever only reads a mapped file sees its new contents once the system was told of the change.</para>
/// </remarks>
/// <param name="open">Files that are open.</param>
/// <param name="changed">Tells the system that a file has changed, by its path.</param>
/// <param name="agent">The open file by which an agent calls, and through which it maps nothing; null: it has
/// none.</param>
internal sealed class WinFspFileCaches(OpenFiles open, Action<string> changed, OpenFile? agent) : IPageCacheControl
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
    public async ValueTask ReplaceAsync(ulong ino, ulong offset, ulong length, Func<ValueTask> step)
    {
        await step();
        DropAttributes(ino);
    }

    /// <inheritdoc/>
    public bool TakeWriteError(ulong ino) => open.IsOpenForWriting(ino, agent);
}

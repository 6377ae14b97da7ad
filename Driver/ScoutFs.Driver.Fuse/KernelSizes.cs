using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse;

/// <summary>Sees to it that the kernel takes no open file for shorter than other nodes have made it.</summary>
/// <remarks>It never asks for a size on behalf of a mapping, and drops answers that have crossed a word to forget
/// attributes, though their callers get them. Behind the end that it knows a program gets SIGBUS, and in the last page
/// it clears what is there. Any thread.</remarks>
/// <param name="fs">The filesystem.</param>
/// <param name="notifier">Way to the kernel.</param>
internal sealed class KernelSizes(FileSystem fs, FuseNotifier notifier)
{
    private const int FewInodes = 1024;

    // Inodes that may be longer than the kernel knows; locked by itself, as is the limit.
    private readonly HashSet<ulong> _doubted = [];
    private int _limit = FewInodes;

    /// <summary>Inodes may grow without the kernel knowing it.</summary>
    public void Doubt(params ReadOnlySpan<ulong> inos)
    {
        lock (_doubted)
        {
            foreach (ulong ino in inos)
                _ = _doubted.Add(ino);
            if (_doubted.Count < _limit)
                return;
            _ = _doubted.RemoveWhere(ino => !fs.IsInUse(ino));
            _limit = Math.Max(FewInodes, 2 * _doubted.Count);
        }
    }

    /// <summary>Returns when the kernel knows that a file is as long as at the call, or that cannot be learnt.
    /// </summary>
    public async ValueTask SettleAsync(PagedFile file, CancellationToken interrupted)
    {
        if (await file.Sizing.EnterAsync(interrupted) != FsError.None)
            return;
        try
        {
            lock (_doubted)
            {
                if (!_doubted.Remove(file.Ino))
                    return;
            }

            var (error, item) = await fs.GetAttributesAsync(file.Ino, interrupted);
            if (error != FsError.None)
                Doubt(file.Ino);
            else if (item.Size != 0UL)
                await notifier.RaiseSizeAsync(file.Ino, item.Size);
        }
        finally
        {
            file.Sizing.Leave();
        }
    }
}

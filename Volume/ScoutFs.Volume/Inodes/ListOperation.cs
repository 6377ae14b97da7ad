using System;
using System.Collections.Generic;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Inodes;

/// <summary>A readdir entry.</summary>
/// <param name="Pos">The entry's position; readdir resumes at the next one.</param>
/// <param name="Ino">Target.</param>
/// <param name="Type">Type of the target.</param>
/// <param name="Name">Name.</param>
public readonly record struct ListedEntry(ulong Pos, ulong Ino, DirentType Type, byte[] Name);

/// <summary>Lists a batch of a directory's entries in order of their positions.</summary>
/// <param name="directory">Directory.</param>
/// <param name="fromPos">First position; 0 and 1 are the caller's "." and "..".</param>
/// <param name="entries">Receives up to <paramref name="limit"/> entries.</param>
/// <param name="limit">Maximum number of entries.</param>
/// <param name="budget">Buffer space available for the entries.</param>
public struct ListOperation(
    ulong directory, ulong fromPos, List<ListedEntry> entries, int limit, ReaddirBudget budget) : IOperation
{
    private ReaddirBudget _budget = budget;

    /// <summary>None, NotFound, NotDirectory or Corrupt.</summary>
    public FsError Error { get; private set; }

    /// <summary>True at the end of the list.</summary>
    public bool IsEnd { get; private set; }

    /// <summary>Position of the first entry that did not fit in the buffer; 0 if there may be none.</summary>
    public ulong NextPos { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        if (!InodeAccess.Load(context, directory, LockMode.Read, out var parent, out var error))
            return false;
        if (error == FsError.None && !InodeAccess.IsDirectory(parent.Item))
            error = FsError.NotDirectory;
        Error = error;
        if (error != FsError.None)
            return true;

        // Keep the entries of an earlier attempt and resume after the last one.
        ulong pos = entries.Count > 0 ? entries[^1].Pos + 1 : Math.Max(fromPos, 2);
        var last = Keys.Readdir(directory, _budget.LastPos);
        var from = Keys.Readdir(directory, pos);
        while (entries.Count < limit)
        {
            if (from > last)
            {
                IsEnd = true;
                return true;
            }

            if (!context.Next(parent.Lock, from, last, out bool isFound, out var key, out var value))
                return false;
            if (!isFound)
            {
                IsEnd = true;
                return true;
            }

            // After the maximum position, readdir would wrap around and restart.
            if (value.Length <= Disk.SizeOf<DirentHeader>() || key.Second == ulong.MaxValue)
            {
                context.Counters.AddGated(Counter.CorruptDirentReaddirNameLen);
                Error = FsError.Corrupt;
                return true;
            }

            var name = value[Disk.SizeOf<DirentHeader>()..];
            if (!_budget.Fits(name.Length))
            {
                NextPos = key.Second;
                return true;
            }

            _budget.Take(name.Length);
            ref readonly var header = ref Disk.Ref<DirentHeader>(value);
            entries.Add(new ListedEntry(key.Second, header.Ino, (DirentType)header.Type, name.ToArray()));
            from = key.Next();
        }

        return true;
    }
}

using System;
using System.Globalization;
using System.IO;

namespace ScoutFs.Soak.Archive;

/// <summary>Changes files in every way there is. Each change is known by its number, which stands in every word that it
/// writes.</summary>
internal sealed class ArchiveWriter(Board board, string directory, ulong seed, Abilities abilities)
    : Worker(board, directory, seed, abilities)
{
    private const int Word = sizeof(long);
    private const int Block = 4096;

    private static readonly Act[] Acts =
    [
        Act.Write, Act.Write, Act.Write, Act.WriteDirect, Act.Store, Act.Store, Act.Append, Act.Append, Act.Extend,
        Act.Extend, Act.Truncate, Act.Replace, Act.CopyRange, Act.Allocate, Act.Sync, Act.SyncData, Act.SyncMapped,
        Act.Read,
    ];

    private readonly FileModel.SyncPoint _point = new();

    /// <inheritdoc/>
    protected override bool IsWriter => true;

    /// <inheritdoc/>
    protected override void Work(FileModel model, OpenFile file)
    {
        var act = Acts[Prng.NextInt32(Acts.Length)];
        if (!Abilities.Has(act))
            act = Act.Write;
        switch (act)
        {
            case Act.Sync or Act.SyncData or Act.SyncMapped:
                Sync(model, file, act);
                return;
            case Act.Read:
                Read(model, file, act, 0, model.CapacityBytes);
                return;
            case Act.Store when !model.IsMapped:
                act = Act.Write;
                break;
        }

        var use = act switch
        {
            Act.Write => Use.Write,
            Act.Store => Use.Store,
            Act.WriteDirect or Act.CopyRange => Use.Direct,
            _ => Use.Shape,
        };
        if (!model.TryEnter(use))
            return;
        file.Refresh();
        switch (act)
        {
            case Act.Truncate:
                Truncate(model, file);
                break;
            case Act.Replace:
                Replace(model);
                break;
            case Act.Allocate:
                Allocate(model, file);
                break;
            default:
                Write(model, file, act);
                break;
        }

        // A thread that was stopped leaves it taken: what it did is not complete.
        model.Leave(use);
        Board.Add(Count.Writes);
    }

    private void Write(FileModel model, OpenFile file, Act act)
    {
        long size = model.SizeBytes;
        var (offset, length) = act switch
        {
            Act.Append => (size, Draw(model.CapacityBytes - size)),
            Act.Extend => DrawRange(model.CapacityBytes),
            Act.WriteDirect => DrawBlocks(size),

            // Not in the last page: when the kernel writes that out, it clears what an append is just putting behind
            // the end, on any filesystem on FUSE.
            Act.Store => DrawRange(size / Block * Block),
            _ => DrawRange(size),
        };
        if (length <= 0)
            return;
        long since = Environment.TickCount64;
        int source = act == Act.CopyRange ? OpenSource(model) : -1;
        long change = Board.Begin();
        model.Fill(Caller.Words[..(int)(length / Word)], change, offset / Word);
        if (source >= 0)
            Require(model, Act.Write, Caller.Write(Act.Write, source, model.Index, 0, length));
        int index = model.Index;
        long number = model.BeginEvent(act, offset, length, change);
        var outcome = act switch
        {
            Act.Store => Caller.Store(file.Mapping(), index, offset, length),
            Act.Append => Caller.Write(act, file.AtEnd(), index, offset, length),
            Act.WriteDirect => Caller.Write(act, file.Direct(), index, offset, length),
            Act.CopyRange => Caller.CopyRange(source, file.Plain(), index, offset, length),
            _ => Caller.Write(act, file.Plain(), index, offset, length),
        };
        model.EndEvent(number, outcome.Error);
        bool isDone = Accept(model, act, outcome, since);
        if (isDone)
            model.Finish(change, offset, offset + length);
        else
            Board.End(change);
        if (act is Act.Append or Act.Extend)
            SetSize(model, file, Math.Max(size, offset + length), isDone);
        if (source >= 0)
            Require(model, Act.Close, Caller.Close(source, index));
    }

    private void Truncate(FileModel model, OpenFile file)
    {
        long old = model.SizeBytes;
        long size = Prng.NextInt32(4) switch
        {
            0 => 0,
            1 => Draw(old),
            2 => Prng.NextInt32((model.CapacityBytes / Block) + 1) * (long)Block,
            _ => Draw(model.CapacityBytes),
        };
        long since = Environment.TickCount64;
        long change = Board.Begin();
        if (size < old)
            model.BeginZero(change, size, old);
        long number = model.BeginEvent(Act.Truncate, old, size - old, change);
        var outcome = Caller.Truncate(file.Plain(), model.Index, size);
        model.EndEvent(number, outcome.Error);
        bool isDone = Accept(model, Act.Truncate, outcome, since);
        if (isDone)
            model.Finish(change, size, Math.Max(size, old));
        else
            Board.End(change);
        SetSize(model, file, size, isDone);
    }

    // As editors save: a new file takes the name of the old one.
    private void Replace(FileModel model)
    {
        long length = Draw(model.CapacityBytes);
        long change = Board.Begin();
        long number = model.BeginEvent(Act.Replace, 0, length, change);
        string path = Path.Combine(Directory, model.Name);
        var open = Caller.Open(path + ".new", Libc.ReadWrite | Libc.Create | Libc.Empty, model.Index);
        Require(model, Act.Open, open);
        int file = (int)open.Value;
        model.Fill(Caller.Words[..(int)(length / Word)], change, 0);
        Require(model, Act.Write, Caller.Write(Act.Write, file, model.Index, 0, length));
        if (Prng.NextInt32(2) == 0)
            Require(model, Act.Sync, Caller.Sync(Act.Sync, file, model.Index));
        Require(model, Act.Close, Caller.Close(file, model.Index));
        model.BeginZero(change, length, model.CapacityBytes);
        var outcome = Caller.Rename(path + ".new", path, model.Index);
        model.EndEvent(number, outcome.Error);
        Require(model, Act.Replace, outcome);
        model.Generation++;
        model.SizeBytes = length;
        model.Finish(change, 0, model.CapacityBytes);
    }

    private void Allocate(FileModel model, OpenFile file)
    {
        long size = model.SizeBytes;
        bool keepsSize = Prng.NextInt32(2) == 0;
        var (offset, length) = DrawRange(keepsSize || model.IsKept ? model.CapacityBytes : size);
        if (length <= 0)
            return;
        long since = Environment.TickCount64;
        long number = model.BeginEvent(Act.Allocate, offset, length);
        var outcome = Caller.Allocate(file.Plain(), model.Index, keepsSize, offset, length);
        model.EndEvent(number, outcome.Error);
        bool isDone = Accept(model, Act.Allocate, outcome, since);
        if (!keepsSize)
            SetSize(model, file, Math.Max(size, offset + length), isDone);
    }

    private void Sync(FileModel model, OpenFile file, Act act)
    {
        model.BeginSync(_point);
        file.Refresh();
        if (act == Act.SyncMapped && !file.HasMapping)
            act = Act.Sync;
        long since = Environment.TickCount64;
        long number = model.BeginEvent(act, 0, 0);
        var outcome = act == Act.SyncMapped
            ? Caller.SyncMapped(file.Mapping(), model.Index, model.CapacityBytes)
            : Caller.Sync(act, file.Plain(), model.Index);
        model.EndEvent(number, outcome.Error);
        if (!Accept(model, act, outcome, since))
            return;
        model.FinishSync(_point);
        Board.Add(Count.Syncs);
    }

    // After an error the file says itself which size it has; nobody else can have changed it.
    private void SetSize(FileModel model, OpenFile file, long size, bool isDone)
    {
        if (!isDone)
            Require(model, Act.Stat, Caller.Stat(file.Plain(), model.Index, out _, out size));
        model.SizeBytes = size;
    }

    private int OpenSource(FileModel model)
    {
        string name = string.Create(CultureInfo.InvariantCulture, $"source{Libc.ThreadId()}");
        string path = Path.Combine(Directory, name);
        var open = Caller.Open(path, Libc.ReadWrite | Libc.Create | Libc.Empty, model.Index);
        Require(model, Act.Open, open);
        Require(model, Act.Unlink, Caller.Unlink(path, model.Index));
        return (int)open.Value;
    }

    // A length of whole words: often a few bytes, often blocks, sometimes all.
    private long Draw(long mostBytes)
    {
        if (mostBytes < Word)
            return 0;
        long length = Prng.NextInt32(4) switch
        {
            0 => Word * (1 + Prng.NextInt32(8)),
            1 => Block * (1 + Prng.NextInt32(4)),
            2 => Word * (1 + Prng.NextInt32(4 * Block / Word)),
            _ => Word * (1 + Prng.NextInt32((int)(mostBytes / Word))),
        };
        return Math.Min(length, mostBytes / Word * Word);
    }

    private (long Offset, long Length) DrawRange(long endBytes)
    {
        if (endBytes < Word)
            return (0, 0);
        if (Prng.NextInt32(3) == 0)
            return DrawBlocks(endBytes);
        long offset = Word * Prng.NextInt32((int)(endBytes / Word));
        return (offset, Draw(Math.Min(endBytes - offset, 8 * Block)));
    }

    private (long Offset, long Length) DrawBlocks(long endBytes)
    {
        int blocks = (int)(endBytes / Block);
        if (blocks == 0)
            return (0, 0);
        int first = Prng.NextInt32(blocks);
        return (first * (long)Block, (1 + Prng.NextInt32(Math.Min(blocks - first, 16))) * (long)Block);
    }
}

using System;
using System.Globalization;
using System.IO;
using System.Threading;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Archive;

/// <summary>A thread that uses the files, and knows which answers are right.</summary>
internal abstract unsafe class Worker(Board board, string directory, ulong seed, Abilities abilities)
{
    private Caller? _caller;
    private OpenFile[] _files = [];
    private readonly long[] _least = new long[FileModel.MaxBytes / sizeof(long)];

    protected Board Board { get; } = board;

    protected string Directory { get; } = directory;

    /// <summary>What it may do.</summary>
    public Abilities Abilities { get; } = abilities;

    protected Prng Prng { get; } = new(seed);

    protected Caller Caller => _caller!;

    /// <summary>It writes, and so opens files for writing.</summary>
    protected abstract bool IsWriter { get; }

    /// <summary>Works until the board says otherwise, or the node is dead.</summary>
    public void Run()
    {
        using var caller = new Caller(Board);
        _caller = caller;
        _files = Array.ConvertAll(Board.Files, file => new OpenFile(caller, this, Directory, file, IsWriter));
        try
        {
            while (Board.Phase is Phase.Working or Phase.Dying && Board.IsWatched)
            {
                var file = Board.Files[Prng.NextInt32(Board.Files.Length)];
                Work(file, _files[file.Index]);
                if (Prng.NextInt32(20) == 0)
                    _files[file.Index].Close(withMapping: Prng.NextInt32(4) == 0);
            }

            foreach (var file in _files)
                file.Close();
        }
        catch (StoppedException)
        {
            // The node is dead, or somebody has found a failure.
        }
    }

    /// <summary>Sees to it that a call succeeded.</summary>
    /// <exception cref="StoppedException">It failed, as it does on a dead node; otherwise that is a failure.
    /// </exception>
    public void Require(FileModel file, Act act, Outcome outcome)
    {
        if (!outcome.IsOk)
            throw Refuse(file, act, outcome);
    }

    /// <summary>Does something to a file.</summary>
    protected abstract void Work(FileModel model, OpenFile file);

    /// <summary>Like <see cref="Require"/>, but data may have been refused by the agent since a time.</summary>
    /// <returns>Whether the call succeeded.</returns>
    protected bool Accept(FileModel file, Act act, Outcome outcome, long sinceMs)
    {
        if (outcome.IsOk)
            return true;
        if (outcome.Error is not (Outcome.Eio or Outcome.Efault)
            || !Board.IsRefused(file, sinceMs))
            throw Refuse(file, act, outcome);
        Board.Add(Count.Errors);
        return false;
    }

    /// <summary>Reads and judges a part of a file.</summary>
    protected void Read(FileModel model, OpenFile file, Act act, long offset, long length)
    {
        long since = Environment.TickCount64;
        var least = _least.AsSpan(0, (int)(length / sizeof(long)));
        model.Done.Slice((int)(offset / sizeof(long)), least.Length).CopyTo(least);
        long shape = model.Shape;
        long size = model.SizeBytes;
        Thread.MemoryBarrier();
        file.Refresh();
        var outcome = act switch
        {
            Act.ReadMapped => Caller.ReadMapped(file.Mapping(), model.Index, offset, length),
            Act.Seek => ReadSparse(file.Plain(), model, length),
            Act.ReadDirect => Caller.Read(act, file.Direct(), model.Index, offset, length),
            _ => Caller.Read(act, file.Plain(), model.Index, offset, length),
        };

        // Behind the last page there is nothing to read in memory, and behind the last byte zeros.
        long expected = Math.Clamp(size - offset, 0, length);
        bool isMapped = act == Act.ReadMapped;
        if (isMapped && outcome.Error == Outcome.Efault && (expected == 0 || model.Shape != shape || shape < 0))
            return;
        if (!Accept(model, act, outcome, since))
            return;
        Board.Add(Count.Reads);
        bool isStable = shape >= 0 && model.Shape == shape;
        long found = outcome.Value;
        if (isStable && (isMapped ? found < expected && !Board.IsRefused(model, since) : found != expected))
        {
            Require(model, Act.Stat, Caller.Stat(file.Plain(), model.Index, out _, out long now));
            throw Fail(model, string.Create(
                CultureInfo.InvariantCulture,
                $"{act} {offset}+{length} returned {found} bytes, but the file has {size}. stat says {now} now."));
        }

        if (isMapped && found < length)
            length = found / sizeof(long) * sizeof(long);
        var words = Caller.Words[..(int)(length / sizeof(long))];
        words[(int)Math.Min(words.Length, found / sizeof(long))..].Clear();
        long wrong = model.FindWrong(words, offset / sizeof(long), least);
        if (wrong >= 0)
            throw Fail(model, Describe(model, act, words, wrong, offset / sizeof(long), least));
    }

    /// <summary>Keeps a failure.</summary>
    protected StoppedException Fail(FileModel file, string text)
    {
        Board.Fail(string.Create(
            CultureInfo.InvariantCulture,
            $"{file.Name}: {text}\nThread {Libc.ThreadId()} found it. Last events of {file.Name}:\n{file.Events(60)}"));
        return new StoppedException();
    }

    private StoppedException Refuse(FileModel file, Act act, Outcome outcome) =>
        Board.Phase is Phase.Dying or Phase.Dead || Board.HasFailed
            ? new StoppedException()
            : Fail(file, $"{act} failed with {outcome}.");

    // As a program that copies files with holes.
    private Outcome ReadSparse(int number, FileModel model, long length)
    {
        var words = Caller.Words[..(int)(length / sizeof(long))];
        var copy = new ulong[words.Length];
        var stat = Caller.Stat(number, model.Index, out _, out long size);
        if (!stat.IsOk)
            return stat;
        long end = Math.Min(size, length);
        for (long at = 0; at < end;)
        {
            var data = Caller.Seek(number, model.Index, at, toData: true);
            if (data.Error == Outcome.Enxio || (data.IsOk && data.Value >= end))
                break;
            if (!data.IsOk)
                return data;
            var hole = Caller.Seek(number, model.Index, data.Value, toData: false);
            if (hole.Error == Outcome.Enxio)
                break;
            if (!hole.IsOk)
                return hole;
            at = Math.Min(hole.Value, end);
            if (at <= data.Value)
                break;
            var read = Caller.Read(Act.Read, number, model.Index, data.Value, at - data.Value);
            if (!read.IsOk)
                return read;
            words[..(int)(read.Value / sizeof(long))].CopyTo(copy.AsSpan((int)(data.Value / sizeof(long))));
        }

        copy.CopyTo(words);
        return new Outcome(end, 0);
    }

    private string Describe(
        FileModel model, Act act, ReadOnlySpan<ulong> words, long wrong, long first, ReadOnlySpan<long> least)
    {
        int at = (int)(wrong - first);
        ulong found = words[at];
        int count = 1;
        while (at + count < words.Length && FileModel.ChangeOf(words[at + count]) == FileModel.ChangeOf(found))
            count++;
        string text = string.Create(
            CultureInfo.InvariantCulture,
            $"{act} finds wrong contents at byte {wrong * 8} (block {wrong / 512}), {count * 8L} bytes.\n"
            + $"Expected: {model.DescribeLeast(least[at], wrong)}, or later\n"
            + $"Found:    {model.Describe(found, wrong)}\n");
        long block = wrong / 512 * 4096;
        int inBlock = (int)(wrong % 512);
        foreach (var (again, flags) in new[] { (Act.Read, 0), (Act.ReadDirect, Libc.Direct) })
        {
            var open = Caller.Open(Path.Combine(Directory, model.Name), flags, model.Index);
            if (!open.IsOk)
                continue;
            var read = Caller.Read(again, (int)open.Value, model.Index, block, 4096);
            string what = read.IsOk && read.Value > inBlock * 8
                ? model.Describe(Caller.Words[inBlock], wrong)
                : $"{read}";
            text += $"{again} now: {what}\n";
            _ = Caller.Close((int)open.Value, model.Index);
        }

        return text;
    }
}

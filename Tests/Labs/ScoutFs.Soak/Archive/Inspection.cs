using System;
using System.Globalization;
using System.IO;
using System.Runtime.InteropServices;
using System.Threading;

namespace ScoutFs.Soak.Archive;

/// <summary>Compares all files with the model and with the agent's copies, while nobody writes.</summary>
internal sealed class Inspection(Board board, string directory, string? archive) : IDisposable
{
    private readonly Caller _caller = new(board);

    /// <inheritdoc/>
    public void Dispose() => _caller.Dispose();

    /// <summary>Looks at everything.</summary>
    /// <param name="isAfterKill">What was not synced may be lost; what is there from now on must stay.</param>
    public void Run(bool isAfterKill)
    {
        try
        {
            var found = new ulong[board.Files.Length][];
            foreach (var file in board.Files)
                found[file.Index] = Inspect(file, isAfterKill);
            if (isAfterKill)
            {
                board.Epoch = board.Begin();
                foreach (var file in board.Files)
                    file.SetLeft(found[file.Index]);
            }

            if (archive is null)
                return;

            // All states first: the agent goes on releasing, so each later one would need another commit.
            var states = Array.ConvertAll(board.Files, ReadState);
            foreach (var file in board.Files)
                RequireCopy(file, states[file.Index].Ino, states[file.Index].State);
        }
        catch (StoppedException)
        {
            // The board has the failure.
        }
    }

    private ulong[] Inspect(FileModel file, bool isAfterKill)
    {
        int number = Open(file);
        InodeState before = default;
        InodeState after = default;
        if (archive is not null)
        {
            // Changes made through a mapping may wait for the rest of a file from the archive, without a version yet.
            Require(file, Act.StatMore, _caller.StatMore(number, file.Index, out before));
            if (before.CountOffline != 0)
                Require(file, Act.Sync, _caller.Sync(Act.Sync, number, file.Index));
            Require(file, Act.StatMore, _caller.StatMore(number, file.Index, out before));
            RequireSectors(file, number, before);
        }

        Require(file, Act.Stat, _caller.Stat(number, file.Index, out long ino, out long size));
        var read = _caller.Read(Act.Read, number, file.Index, 0, FileModel.MaxBytes);
        Require(file, Act.Read, read);
        if (archive is not null)
            Require(file, Act.StatMore, _caller.StatMore(number, file.Index, out after));
        Require(file, Act.Close, _caller.Close(number, file.Index));
        string when = isAfterKill ? "After the kill" : "When everybody had closed it";
        long expected = isAfterKill ? file.SyncedSizeBytes : file.SizeBytes;
        if (read.Value != size || (expected >= 0 && expected != size) || size % sizeof(long) != 0)
        {
            throw Fail(file, string.Create(
                CultureInfo.InvariantCulture,
                $"{when} it has {size} bytes, of which {read.Value} can be read; {expected} expected."));
        }

        // Behind the end there must be nothing that was written, either.
        var words = _caller.Words;
        words[(int)(size / sizeof(long))..].Clear();
        var least = isAfterKill ? file.Synced : file.Done;
        long wrong = file.FindWrong(words, 0, least);
        if (wrong >= 0)
        {
            throw Fail(file, string.Create(
                CultureInfo.InvariantCulture,
                $"{when} it is wrong at byte {wrong * 8} (block {wrong / 512}) of {size}.\n"
                + $"Expected: {file.DescribeLeast(least[(int)wrong], wrong)}, or later\n"
                + $"Found:    {file.Describe(words[(int)wrong], wrong)}"));
        }

        ulong[] found = words[..(int)(size / sizeof(long))].ToArray();
        if (before.Version != after.Version)
        {
            throw Fail(file, string.Create(
                CultureInfo.InvariantCulture,
                $"{when} version {before.Version} became {after.Version}, though nobody writes."));
        }

        if (archive is not null)
            Compare(file, ino, before.Version, found, when);
        return found;
    }

    private void Compare(FileModel file, long ino, long version, ReadOnlySpan<ulong> contents, string when)
    {
        if (new CopyStore(archive!).Find(ino, version) is { } copy
            && AgentThread.Difference(file, copy, MemoryMarshal.AsBytes(contents)) is { } difference)
        {
            string what = string.Create(CultureInfo.InvariantCulture, $"version {version} of inode {ino}");
            throw Fail(file, $"{when} {what} has other contents than the agent's copy of it. {difference}");
        }
    }

    private (long Ino, InodeState State) ReadState(FileModel file)
    {
        int number = Open(file);
        Require(file, Act.Stat, _caller.Stat(number, file.Index, out long ino, out _));
        Require(file, Act.StatMore, _caller.StatMore(number, file.Index, out var state));
        RequireSectors(file, number, state);
        Require(file, Act.Close, _caller.Close(number, file.Index));
        return (ino, state);
    }

    private void RequireSectors(FileModel file, int number, InodeState state)
    {
        Require(file, Act.Stat, _caller.CheckSectors(number, file.Index, state, out string? fault));
        if (fault is not null)
            throw Fail(file, fault);
    }

    // The agent has heard of the last change, and has a copy of what it left.
    private void RequireCopy(FileModel file, long ino, InodeState state)
    {
        long last = Math.Max(state.MetaSeq, state.DataSeq);
        long start = Environment.TickCount64;
        while (board.Position < last)
        {
            Thread.Sleep(5);
            if (board.HasFailed)
                throw new StoppedException();
            if (Environment.TickCount64 - start > HangWatch.StepTimeout.TotalMilliseconds)
            {
                throw Fail(file, string.Create(
                    CultureInfo.InvariantCulture,
                    $"It was changed in transaction {last}, but the agent has heard of none after {board.Position} for "
                    + $"{HangWatch.StepTimeout.TotalSeconds} s."));
            }
        }

        if (!new CopyStore(archive!).Has(ino, state.Version))
        {
            throw Fail(file, string.Create(
                CultureInfo.InvariantCulture,
                $"The agent has missed a change: it has seen to everything up to transaction {board.Position}, but has "
                + $"no copy of version {state.Version} of inode {ino}, with data_seq {state.DataSeq} and meta_seq "
                + $"{state.MetaSeq}. It has {string.Join(", ", new CopyStore(archive!).Versions(ino))}."));
        }
    }

    private int Open(FileModel file)
    {
        var open = _caller.Open(Path.Combine(directory, file.Name), Libc.ReadOnly, file.Index);
        Require(file, Act.Open, open);
        return (int)open.Value;
    }

    private void Require(FileModel file, Act act, Outcome outcome)
    {
        if (!outcome.IsOk)
            throw Fail(file, $"{act} failed with {outcome} while nobody writes.");
    }

    private StoppedException Fail(FileModel file, string text)
    {
        board.Fail($"{file.Name}: {text}\nLast events of {file.Name}:\n{file.Events(60)}");
        return new StoppedException();
    }
}

using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Threading;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Archive;

/// <summary>One thread of the agent, with calls of its own.</summary>
internal sealed unsafe class AgentThread(Board board, string directory, CopyStore store, Prng prng) : IDisposable
{
    private const int Block = 4096;
    private const int MaxStages = 3;

    // Longer than any way in which contents can be missing for good reason: a copy is complete before its release.
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(5);

    private readonly Caller _caller = new(board, isAgent: true);
    private readonly Dictionary<(long Ino, long Version), long> _missing = [];
    private readonly long[] _least = new long[FileModel.MaxBytes / sizeof(long)];
    private int _root = -1;

    public Prng Prng => prng;

    /// <inheritdoc/>
    public void Dispose() => _caller.Dispose();

    /// <summary>Opens the root of the volume, on which most calls are made.</summary>
    public void Open() => _root = (int)Require(null, Act.Open, _caller.Open(directory, Libc.ReadOnly, -1));

    public void Close() => _ = Require(null, Act.Close, _caller.Close(_root, -1));

    public long CommittedSeq() => Require(null, Act.StatFsMore, _caller.CommittedSeq(_root));

    /// <summary>Inodes that changed in a range of transactions, each once.</summary>
    public HashSet<long> Changed(long from, long to)
    {
        var inodes = new HashSet<long>();
        Span<(long Seq, long Ino)> found = stackalloc (long, long)[1 + prng.NextInt32(64)];
        foreach (bool byData in new[] { false, true })
        {
            var next = (Seq: from, Ino: 0L);
            while (Require(null, Act.WalkInodes, _caller.Walk(_root, byData, next, to, found)) is var count and > 0)
            {
                foreach (var (_, ino) in found[..(int)count])
                    _ = inodes.Add(ino);
                next = (found[(int)count - 1].Seq, found[(int)count - 1].Ino + 1);
            }
        }

        return inodes;
    }

    /// <summary>Copies an inode if its contents are new.</summary>
    /// <param name="ino">The inode.</param>
    /// <param name="mayRepeat">Copy it also when there is a copy, and compare them.</param>
    public void Copy(long ino, bool mayRepeat)
    {
        // What must be in it is looked up first: what happens later may be seen or not.
        if (FindFile(ino) is not { } file)
            return;
        int calm = board.Calm;
        long since = Environment.TickCount64;
        file.Done.CopyTo(_least);
        Thread.MemoryBarrier();
        if (!TryOpen(file, ino, Libc.ReadOnly, out int number))
            return;
        try
        {
            _ = Require(file, Act.StatMore, _caller.StatMore(number, file.Index, out var before));
            bool isKnown = store.Has(ino, before.Version);
            if (isKnown && !mayRepeat)
                return;
            if (before.CountOffline != 0 && !isKnown)
                throw Lost(file, ino, before);
            var read = _caller.Read(Act.Read, number, file.Index, 0, FileModel.MaxBytes);
            if (!read.IsOk && board.IsRefused(file, since))
                return;
            long length = Require(file, Act.Read, read);
            _ = Require(file, Act.StatMore, _caller.StatMore(number, file.Index, out var after));
            if (before.Version != after.Version)
            {
                board.Add(Count.VoidCopies);
                return;
            }

            // While a program waits for the rest of the file, others read in the kernel's cache what it is about to
            // write; or was, if the agent refused.
            if (isKnown && (after.CountOffline != 0 || board.IsRefused(file, since)))
                return;
            var contents = new ReadOnlySpan<byte>(_caller.Memory, (int)length);
            if (isKnown)
                Compare(file, ino, before.Version, contents);
            else
                Keep(file, ino, before.Version, contents, calm);
        }
        finally
        {
            Close(file, number);
        }
    }

    /// <summary>Copies a file again that there is a copy of.</summary>
    public void CopyAnyAgain()
    {
        Copy(InodeOf(board.Files[prng.NextInt32(Board.FileCount)]), mayRepeat: true);
    }

    /// <summary>Inodes that have the names of the files now.</summary>
    public HashSet<long> LiveInodes() => [.. board.Files.Select(InodeOf)];

    /// <summary>Releases a file, or a part of it, under the version of a copy.</summary>
    /// <param name="mayGoBehind">The part may go beyond the end of the file, as the calls allow.</param>
    public void ReleaseAny(bool mayGoBehind)
    {
        var file = board.Files[prng.NextInt32(Board.FileCount)];
        if (file.IsKept)
            return;
        long ino = InodeOf(file);
        if (store.Versions(ino) is not [.., var version] || !TryOpen(file, ino, Libc.ReadWrite, out int number))
            return;
        _ = Require(file, Act.StatMore, _caller.StatMore(number, file.Index, out var state));
        if (state.CountOnline == 0)
        {
            Close(file, number);
            return;
        }

        _ = Require(file, Act.Stat, _caller.Stat(number, file.Index, out _, out long size));
        long blocks = Math.Max(1, mayGoBehind ? file.CapacityBytes / Block : (size + Block - 1) / Block);
        var (first, count) = prng.NextInt32(2) == 0
            ? (0, blocks)
            : (prng.NextInt32((int)blocks), 1 + prng.NextInt32((int)blocks));
        count = Math.Min(count, blocks - first);
        long nr = file.BeginEvent(Act.Release, first * Block, count * Block, version: version);
        var outcome = _caller.Release(number, file.Index, first * Block, count * Block, version);
        file.EndEvent(nr, outcome.Error);
        if (outcome.Error == Outcome.Estale)
        {
            board.Add(Count.RefusedReleases);
        }
        else
        {
            _ = Require(file, Act.Release, outcome);
            board.Add(Count.Releases);

            // The check commits the release, and kills must also meet releases that are not committed.
            if (prng.NextInt32(2) == 0)
                RequireSectors(file, number);
        }

        Close(file, number);
    }

    /// <summary>Sees to all who wait for data.</summary>
    /// <returns>Whether there were any.</returns>
    public bool ServeWaiters(bool mayRefuse, bool mayMove)
    {
        Span<Waiter> waiters = stackalloc Waiter[32];
        int count = (int)Require(null, Act.DataWaiting, _caller.Waiting(_root, waiters));
        foreach (var waiter in waiters[..count])
            Serve(waiter, mayRefuse, mayMove);
        return count > 0;
    }

    private void Serve(Waiter waiter, bool mayRefuse, bool mayMove)
    {
        const int Reads = 1, All = 7;
        if (FindFile(waiter.Ino) is not { } file || !TryOpen(file, waiter.Ino, Libc.ReadWrite, out int number))
        {
            // It has no name any more, so that nobody can open it.
            Ignore(board.Refuse(null, () => _caller.Refuse(_root, -1, waiter.Ino, All)));
            return;
        }

        if (mayRefuse && prng.NextInt32(60) == 0)
        {
            var refused = board.Refuse(
                file, () => _caller.Refuse(_root, file.Index, waiter.Ino, file.IsMapped ? Reads : All));
            file.Note(Act.DataWaitErr, waiter.Block * Block, refused.Value, error: refused.Error);
            Ignore(refused);
            board.Add(Count.Refusals);
        }
        else
        {
            Stage(file, number, waiter, mayMove);
        }

        Close(file, number);
    }

    private void Stage(FileModel file, int number, Waiter waiter, bool mayMove)
    {
        const int Reads = 1;
        _ = Require(file, Act.StatMore, _caller.StatMore(number, file.Index, out var state));
        if (state.CountOffline == 0)
            return;
        if (store.Find(waiter.Ino, state.Version) is not { } contents)
        {
            // The version may have changed since the contents were complete again.
            var key = (waiter.Ino, state.Version);
            long now = Environment.TickCount64;
            if (!_missing.TryAdd(key, now) && now - _missing[key] > WaitTimeout.TotalMilliseconds)
                throw Lost(file, waiter.Ino, state);
            Thread.Sleep(5);
            return;
        }

        // Readers may get only what they wait for; writers need the whole file.
        long first = waiter.Operations == Reads ? waiter.Block * Block : 0;
        long end = waiter.Operations == Reads && prng.NextInt32(2) == 0 ? first + (4 * Block) : contents.Length;
        for (long at = first; at < Math.Min(end, contents.Length);)
        {
            long length = Math.Min((1 + prng.NextInt32(32)) * (long)Block, contents.Length - at);
            var piece = contents.AsSpan((int)at, (int)length);
            var outcome = mayMove && prng.NextInt32(MaxStages) == 0
                ? Move(file, number, at, piece, state.Version)
                : _caller.Stage(number, file.Index, at, piece, state.Version);
            file.Note(Act.Stage, at, length, version: state.Version, error: outcome.Error);
            if (!outcome.IsOk)
            {
                // Somebody may have changed the file, so that neither version nor size are right.
                _ = Require(file, Act.StatMore, _caller.StatMore(number, file.Index, out var now));
                if (now.Version == state.Version)
                    _ = Require(file, Act.Stage, outcome);
                return;
            }

            at += length;
        }

        board.Add(Count.Recalls);
    }

    // The piece is written to a file without a name, whose blocks then become the file's.
    private Outcome Move(FileModel file, int number, long offset, ReadOnlySpan<byte> piece, long version)
    {
        // It needs no place in the directory, which a program that replaces the file may have locked, while it waits
        // for one that waits for the archive.
        int from = (int)Require(
            file, Act.Open, _caller.Open(directory, Libc.ReadWrite | Libc.Unnamed, file.Index));
        piece.CopyTo(new Span<byte>(_caller.Memory, piece.Length));
        _ = Require(file, Act.Write, _caller.Write(Act.Write, from, file.Index, 0, piece.Length));
        var outcome = _caller.MoveBlocks(number, file.Index, from, offset, piece.Length, version);
        file.Note(Act.MoveBlocks, offset, piece.Length, version: version, error: outcome.Error);
        Close(file, from);

        // Another thread has brought back some of these blocks; a stage may write over them.
        return outcome.Error == Outcome.Einval
            ? _caller.Stage(number, file.Index, offset, piece, version)
            : outcome;
    }

    private void Keep(FileModel file, long ino, long version, ReadOnlySpan<byte> contents, int calm)
    {
        // While files are compared with what a kill left, nobody but the comparison knows what is right.
        var words = _caller.Words[..(contents.Length / sizeof(long))];
        long wrong = file.FindWrong(words, 0, _least);
        if (calm % 2 == 0 && board.Calm == calm && wrong >= 0)
        {
            throw Fail(file, string.Create(
                CultureInfo.InvariantCulture,
                $"The agent's copy of version {version} is wrong at byte {wrong * 8} of {contents.Length}.\n"
                + $"Expected: {file.DescribeLeast(_least[wrong], wrong)}, or later\n"
                + $"Found:    {file.Describe(words[(int)wrong], wrong)}"));
        }

        store.Add(ino, version, contents);
        file.Note(Act.Copy, 0, contents.Length, version: version);
        board.Add(Count.Copies);
    }

    private void Compare(FileModel file, long ino, long version, ReadOnlySpan<byte> contents)
    {
        if (store.Find(ino, version) is not { } copy)
            return;
        board.Add(Count.Audits);
        if (Difference(file, copy, contents) is { } difference)
            throw Fail(file, $"Version {version} has two contents. {difference}");
    }

    /// <summary>First difference between two contents of one version, or null.</summary>
    public static string? Difference(FileModel file, ReadOnlySpan<byte> copy, ReadOnlySpan<byte> contents)
    {
        int same = copy.CommonPrefixLength(contents);
        if (same == copy.Length && same == contents.Length)
            return null;
        int at = same / sizeof(long);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"The copy has {copy.Length} bytes, the file {contents.Length}; they differ from byte {at * 8} on.\n"
            + $"Copy: {WordAt(copy)}\nFile: {WordAt(contents)}");

        string WordAt(ReadOnlySpan<byte> bytes) => bytes.Length < (at + 1) * sizeof(long)
            ? "the end"
            : file.Describe(BitConverter.ToUInt64(bytes[(at * sizeof(long))..]), at);
    }

    private FileModel? FindFile(long ino)
    {
        var outcome = _caller.PathOf(_root, ino, out string path);
        if (outcome.Error == Outcome.Enoent)
            return null;
        _ = Require(null, Act.InoPath, outcome);
        string name = Path.GetFileName(path);
        return board.Files.FirstOrDefault(file => file.Name == name);
    }

    private long InodeOf(FileModel file)
    {
        int number = (int)Require(
            file, Act.Open, _caller.Open(Path.Combine(directory, file.Name), Libc.ReadOnly, file.Index));
        _ = Require(file, Act.Stat, _caller.Stat(number, file.Index, out long ino, out _));
        Close(file, number);
        return ino;
    }

    // False: the name belongs to another inode by now.
    private bool TryOpen(FileModel file, long ino, int flags, out int number)
    {
        number = (int)Require(
            file, Act.Open, _caller.Open(Path.Combine(directory, file.Name), flags, file.Index));
        _ = Require(file, Act.Stat, _caller.Stat(number, file.Index, out long found, out _));
        if (found == ino)
            return true;
        Close(file, number);
        return false;
    }

    private void Close(FileModel file, int number) => _ = Require(file, Act.Close, _caller.Close(number, file.Index));

    private void Ignore(Outcome outcome)
    {
        // Who waited may have gone meanwhile, and the inode with it.
        if (outcome.Error != Outcome.Estale)
            _ = Require(null, Act.DataWaitErr, outcome);
    }

    private long Require(FileModel? file, Act act, Outcome outcome)
    {
        if (outcome.IsOk)
            return outcome.Value;
        if (board.AgentPhase is Phase.Dying or Phase.Dead || board.HasFailed)
            throw new StoppedException();
        throw Fail(file, $"The agent's {act} failed with {outcome}.");
    }

    // That could only be right if somebody else were the agent.
    private StoppedException Lost(FileModel file, long ino, InodeState state) => Fail(
        file,
        string.Create(
            CultureInfo.InvariantCulture,
            $"{state.CountOffline} blocks of inode {ino} are offline, but version {state.Version} was never copied. "
            + $"There are copies of {string.Join(", ", store.Versions(ino))}."));

    // Applications are running, so only a file without online blocks is sure to have no writeback in flight.
    private void RequireSectors(FileModel file, int number)
    {
        _ = Require(file, Act.StatMore, _caller.StatMore(number, file.Index, out var state));
        if (state.CountOnline != 0)
            return;
        _ = Require(file, Act.Stat, _caller.CheckSectors(number, file.Index, state, out string? fault));
        if (fault is not null)
            throw Fail(file, fault);
    }

    private StoppedException Fail(FileModel? file, string text)
    {
        string events = file is null ? "" : $"\nLast events of {file.Name}:\n{file.Events(60)}";
        board.Fail($"{file?.Name}: {text}{events}");
        return new StoppedException();
    }
}

using System;
using System.Collections.Generic;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Data;

/// <summary>Which versions of contents somebody outside may remember, and which files may be overwritten in place
/// (archive §9.16).</summary>
/// <remarks>
/// <para>Contents are overwritten in place: after a crash a file has the version that was committed last, and any
/// mixture of old and new bytes. So that is allowed only while nobody outside can know that version. It is
/// <i>claimed</i> once somebody may; a file is <i>open for overwriting</i> while the version that was committed last is
/// not claimed.</para>
/// <para>A file that is not here is closed, and all of it is durable; after a mount these are all. What is durable goes
/// when there is much, which costs a file that is overwritten later a version more.</para>
/// <para>Guarded by the gate.</para>
/// </remarks>
public sealed class ContentVersions
{
    /// <summary>Files kept over a commit although all of them is durable.</summary>
    internal const int KeptFiles = 4096;

    private readonly OperationRunner _runner;
    private readonly DataBuffers _buffers;
    private readonly Dictionary<ulong, Entry> _entries = [];
    private readonly List<ulong> _idle = [];
    private TurnNeed? _turn;
    private ulong _givenSeq;
    private ulong _prunedAt;
    private int _countOpening;

    /// <summary>Creates the table of a mount, empty.</summary>
    internal ContentVersions(OperationRunner runner, DataBuffers buffers)
    {
        _runner = runner;
        _buffers = buffers;
    }

    /// <summary>Files that are known.</summary>
    public int Count => _entries.Count;

    private ulong CommitStamp => _runner.Transaction.CommitStamp;

    /// <summary>Whether bytes that the last commit shows may be overwritten in place.</summary>
    public bool IsOpen(ulong ino)
    {
        var entry = _entries.GetValueOrDefault(ino);
        return !IsGiven(IsDurable(entry) ? entry.Seq : entry.CommittedSeq);
    }

    /// <summary>Whether the version that a file has now is durable and not claimed: then it may go on to mean whatever
    /// its blocks are overwritten with.</summary>
    public bool IsOpenAsItIs(ulong ino)
    {
        var entry = _entries.GetValueOrDefault(ino);
        return IsDurable(entry) && !IsGiven(entry.Seq);
    }

    /// <summary>Whether the version that a file has now is claimed.</summary>
    public bool IsClaimed(ulong ino) => IsGiven(_entries.GetValueOrDefault(ino).Seq);

    /// <summary>Bytes from the start of a file that its blocks show in the state of the last commit.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="size">Its size now.</param>
    public ulong ShownBytes(ulong ino, ulong size)
    {
        var entry = _entries.GetValueOrDefault(ino);
        return IsDurable(entry) ? size : entry.ShownBytes;
    }

    /// <summary>Notes that a file got a new version, in the transaction that is held.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="before">Its inode before the change.</param>
    /// <param name="dataSeq">Its data_seq after it; 0 for a version that somebody outside has chosen.</param>
    public void Raised(ulong ino, in InodeItem before, ulong dataSeq)
    {
        Changed(ino, before);
        Known(ino).Seq = dataSeq;
    }

    /// <summary>Notes that extents of a file have changed under the version that it has, in the transaction that is
    /// held.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="before">Its inode before the change.</param>
    public void Changed(ulong ino, in InodeItem before)
    {
        if (_entries.Count >= KeptFiles && _prunedAt != CommitStamp)
            Prune();
        ref var entry = ref Known(ino);
        if (IsDurable(entry))
        {
            entry.CommittedSeq = entry.Seq;
            entry.ShownBytes = before.OnlineBlocks == 0UL ? 0 : before.Size.Value;
        }

        entry.DurableAt = CommitStamp + 1;
        entry.WriteStamp = _buffers.WriteStamp;
    }

    /// <summary>Notes that blocks of a file were overwritten under the version that it has.</summary>
    public void Overwritten(ulong ino)
    {
        ref var entry = ref Known(ino);
        entry.WriteStamp = _buffers.WriteStamp;
        entry.IsInUse = true;
    }

    /// <summary>Notes, after <see cref="Changed"/>, that a file got blocks that the last commit shows in another one:
    /// nothing of it may be overwritten before the next.</summary>
    public void MovedIn(ulong ino)
    {
        ref var entry = ref Known(ino);
        entry.CommittedSeq = 0;
        entry.ShownBytes = ulong.MaxValue;
    }

    /// <summary>Claims the version that a file has now. False: a write has opened the file and goes first.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="claim">What has to be durable before anybody may learn the version.</param>
    public bool TryClaim(ulong ino, out VersionClaim claim)
    {
        var entry = _entries.GetValueOrDefault(ino);
        claim = new VersionClaim(entry.DurableAt, entry.WriteStamp);
        if (entry.OpeningCount > 0)
            return false;
        Claim(ino);
        return true;
    }

    /// <summary>Claims the version that a file has now for somebody who knows it already.</summary>
    public void Claim(ulong ino)
    {
        if (_entries.ContainsKey(ino))
            Known(ino).Seq = 0;
    }

    /// <summary>Claims every version up to a committed seq that is about to be given out: whoever knows it has looked
    /// at all changes up to there, and will not do so again.</summary>
    /// <returns>The seq to give out: one before the versions that writes have opened files with.</returns>
    public ulong GiveOut(ulong seq)
    {
        if (_countOpening > 0)
        {
            foreach (var entry in _entries.Values)
            {
                if (entry.OpeningCount > 0 && entry.Seq > _givenSeq)
                    seq = Math.Min(seq, entry.Seq - 1);
            }
        }

        _givenSeq = Math.Max(_givenSeq, seq);
        return seq;
    }

    /// <summary>Claims the versions of some inodes, all of which is durable: another mount may look at them, or change
    /// them.</summary>
    public void ClaimInodes(ulong firstIno, ulong lastIno)
    {
        foreach (ulong ino in _entries.Keys)
        {
            if (ino >= firstIno && ino <= lastIno)
                Known(ino) = new Entry { OpeningCount = Known(ino).OpeningCount };
        }
    }

    /// <summary>Claims versions by their place in the index of data_seq, in which another mount may look.</summary>
    public void ClaimSeqs(ulong firstSeq, ulong lastSeq)
    {
        foreach (ulong ino in _entries.Keys)
        {
            ref var entry = ref Known(ino);
            if (entry.Seq >= firstSeq && entry.Seq <= lastSeq)
                entry.Seq = 0;
            if (entry.CommittedSeq >= firstSeq && entry.CommittedSeq <= lastSeq)
                entry.CommittedSeq = 0;
        }
    }

    /// <summary>What has to be durable for the contents of a file to be; false when only its inode can tell.</summary>
    public bool TryGet(ulong ino, out VersionClaim state)
    {
        bool isKnown = _entries.TryGetValue(ino, out var entry);
        state = new VersionClaim(entry.DurableAt, entry.WriteStamp);
        return isKnown;
    }

    /// <summary>Lets a write that has opened a file go before whoever would claim its version.</summary>
    public void BeginOpening(ulong ino)
    {
        Known(ino).OpeningCount++;
        _countOpening++;
    }

    /// <summary>Ends <see cref="BeginOpening"/>.</summary>
    public void EndOpening(ulong ino)
    {
        Known(ino).OpeningCount--;
        _countOpening--;
        _turn?.Complete();
        _turn = null;
    }

    /// <summary>The need of whoever would claim a version that a write has opened a file with.</summary>
    public IPrerequisite Turn => _turn ??= new TurnNeed();

    private bool IsGiven(ulong seq) => seq <= _givenSeq;

    private bool IsDurable(in Entry entry) => entry.DurableAt <= CommitStamp;

    private ref Entry Known(ulong ino) => ref CollectionsMarshal.GetValueRefOrAddDefault(_entries, ino, out _);

    // Once a transaction. Files that are overwritten all the time stay.
    private void Prune()
    {
        _prunedAt = CommitStamp;
        _idle.Clear();
        foreach (ulong ino in _entries.Keys)
        {
            ref var entry = ref Known(ino);
            if (!IsDurable(entry) || entry.WriteStamp > _buffers.FlushedStamp || entry.OpeningCount > 0)
                continue;
            if (!entry.IsInUse)
                _idle.Add(ino);
            entry.IsInUse = false;
        }

        foreach (ulong ino in _idle)
            _ = _entries.Remove(ino);
    }

    // Without a value: claimed and durable.
    private struct Entry
    {
        // Commits after which version, size and extents are durable.
        public ulong DurableAt;

        // data_seq of the version that the file has, and of the one that was committed last; 0 once it is claimed.
        // The second counts while there is a difference.
        public ulong Seq;
        public ulong CommittedSeq;

        // While there is a difference: how much of its blocks the last commit shows.
        public ulong ShownBytes;
        public long WriteStamp;

        // Writes that wait to be the first to overwrite something.
        public int OpeningCount;
        public bool IsInUse;
    }

    private sealed class TurnNeed : IPrerequisite
    {
        private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Complete() => _ended.SetResult();

        public async ValueTask<FsError> ResolveAsync(CancellationToken cancellationToken) =>
            await _ended.Task.OrCancelledAsync(cancellationToken);
    }
}

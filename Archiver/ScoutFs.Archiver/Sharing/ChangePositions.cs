using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Sharing;

/// <summary>Tracks, for each shard, the seq up to which changes have been processed.</summary>
/// <remarks>
/// <para>A processed change stays processed, so the greatest position of any mover is valid. The tags that a mover
/// writes are durable only once the volume has committed them. Until then its position is valid for that mover only,
/// not for one that resumes after a crash.</para>
/// <para>A file that cannot be copied holds back the position of its shard. After a restart the later changes are
/// examined again and found to be done. So does a change that is deferred.</para>
/// <para>Thread-safe.</para>
/// </remarks>
internal sealed class ChangePositions
{
    private const int MaxCauseLength = 500;

    private readonly Lock _mutex = new();

    // Guarded by _mutex.
    private readonly ulong[] _done = new ulong[ShardAssignment.Count];
    private readonly ulong[] _committed = new ulong[ShardAssignment.Count];
    private readonly Queue<(ulong Position, IReadOnlyCollection<int> Shares, ulong DurableAt)> _waiting = new();
    private readonly Dictionary<ulong, ulong> _failed = [];
    private readonly ulong[] _learned = new ulong[ShardAssignment.Count];

    // The value is the seq with which the change is durably done; the maximum while it is not done.
    private readonly Dictionary<ChangedInode, ulong> _deferred = [];

    // Includes failures of an earlier run or mount, until their changes have been retried.
    private readonly Dictionary<ulong, FailedFile> _causes = [];

    /// <summary>Everything that was finished is durable.</summary>
    public bool IsSettled
    {
        get
        {
            lock (_mutex)
                return _waiting.Count == 0 && _deferred.Count == 0;
        }
    }

    /// <summary>Returns, for each shard, the position to resume from after a crash.</summary>
    public ulong[] ToDurable()
    {
        lock (_mutex)
        {
            ulong[] durable = [.. _committed];
            var failed = _failed.Select(file => new ChangedInode(file.Value, file.Key));
            foreach (var (seq, ino) in _deferred.Keys.Concat(failed))
            {
                int shard = ShardAssignment.ShardOf(ino);
                durable[shard] = Math.Min(durable[shard], seq - 1);
            }

            return durable;
        }
    }

    /// <summary>Merges the positions of another mover.</summary>
    public void Learn(IReadOnlyList<ulong> positions)
    {
        lock (_mutex)
        {
            for (int shard = 0; shard < Math.Min(positions.Count, _done.Length); shard++)
            {
                _committed[shard] = Math.Max(_committed[shard], positions[shard]);
                _done[shard] = Math.Max(_done[shard], positions[shard]);
                _learned[shard] = Math.Max(_learned[shard], positions[shard]);
            }
        }
    }

    /// <summary>Checks whether a change has been processed.</summary>
    public bool IsDone(ulong ino, ulong seq)
    {
        lock (_mutex)
            return seq <= _done[ShardAssignment.ShardOf(ino)];
    }

    /// <summary>The unprocessed changes of a volume up to a seq.</summary>
    public IAsyncEnumerable<ChangedInode> ListOpenAsync(IArchiveVolume volume, ulong lastSeq, CancellationToken end) =>
        FirstOpen() is var first && first <= lastSeq
            ? volume.ListChangesAsync(first, lastSeq, end).Where(change => !IsDone(change.Ino, change.Seq))
            : AsyncEnumerable.Empty<ChangedInode>();

    /// <summary>Notes that changes up to a position are done, and will be durable once the volume has committed a
    /// seq.</summary>
    public void Finish(ulong position, IReadOnlyCollection<int> shards, ulong durableAt)
    {
        lock (_mutex)
        {
            foreach (int shard in shards)
                _done[shard] = Math.Max(_done[shard], position);
            _waiting.Enqueue((position, shards, durableAt));
        }
    }

    /// <summary>Whether the stored position of any mover has passed a change.</summary>
    public bool IsDoneInStore(ChangedInode change)
    {
        lock (_mutex)
            return change.Seq <= _learned[ShardAssignment.ShardOf(change.Ino)];
    }

    /// <summary>Keeps the durable position before a change that is processed out of order.</summary>
    public void Defer(ChangedInode change)
    {
        lock (_mutex)
            _deferred[change] = ulong.MaxValue;
    }

    /// <summary>Notes that a deferred change is done or has failed, durably once the volume has committed a
    /// seq.</summary>
    public void FinishDeferred(ChangedInode change, ulong durableAt)
    {
        lock (_mutex)
            _deferred[change] = durableAt;
    }

    /// <summary>Notes that a file could not be copied.</summary>
    public void Fail(ulong ino, ulong seq, string cause, string? path = null, bool isDamaged = false) =>
        Fail(new FailedFile(
            ino,
            seq,
            NameText.Escape(cause[..Math.Min(cause.Length, MaxCauseLength)]),
            path is null ? null : NameText.Escape(path),
            isDamaged));

    /// <summary>Takes over a failure that another instance has noted.</summary>
    public void Fail(FailedFile file)
    {
        lock (_mutex)
        {
            _ = _failed.TryAdd(file.Ino, file.Seq);
            _causes[file.Ino] = file;
        }
    }

    /// <summary>Takes over the failures of a mover that has stopped.</summary>
    public void Inherit(IEnumerable<FailedFile> files)
    {
        lock (_mutex)
        {
            foreach (var file in files)
                _ = _causes.TryAdd(file.Ino, file);
        }
    }

    /// <summary>Files that have failed and not been archived since, oldest change first.</summary>
    public IReadOnlyList<FailedFile> ListCauses()
    {
        lock (_mutex)
        {
            foreach (var (ino, file) in _causes)
            {
                if (!_failed.ContainsKey(ino) && IsDone(ino, file.Seq) && !_deferred.ContainsKey(new(file.Seq, ino)))
                    _ = _causes.Remove(ino);
            }

            return [.. _causes.Values.OrderBy(file => file.Seq)];
        }
    }

    /// <summary>Files that could not be copied, with the seq of their change.</summary>
    public IReadOnlyDictionary<ulong, ulong> ListFailed()
    {
        lock (_mutex)
            return _failed.ToDictionary();
    }

    /// <summary>Records that a failed file has been copied or deleted, unless a change after a seq has failed
    /// since.</summary>
    public void Recover(ulong ino, ulong lastSeq = ulong.MaxValue)
    {
        lock (_mutex)
        {
            if (_causes.GetValueOrDefault(ino)?.Seq > lastSeq)
                return;
            _ = _failed.Remove(ino);
            _ = _causes.Remove(ino);
        }
    }

    /// <summary>Makes positions durable whose changes the volume has committed.</summary>
    public void Commit(ulong committedSeq)
    {
        lock (_mutex)
        {
            foreach (var (change, _) in _deferred.Where(change => change.Value <= committedSeq))
                _ = _deferred.Remove(change);
            while (_waiting.TryPeek(out var next) && next.DurableAt <= committedSeq)
            {
                _ = _waiting.Dequeue();
                foreach (int shard in next.Shares)
                    _committed[shard] = Math.Max(_committed[shard], next.Position);
            }
        }
    }

    /// <summary>Reverts to the durable positions after the mount was lost with its uncommitted changes.</summary>
    public void Lose()
    {
        lock (_mutex)
        {
            _waiting.Clear();
            ulong[] durable = ToDurable();
            durable.CopyTo(_committed, 0);
            durable.CopyTo(_done, 0);
            _failed.Clear();
            _deferred.Clear();
        }
    }

    /// <summary>The first seq that is unprocessed in any of the given shards, by default of all.</summary>
    public ulong FirstOpen(IReadOnlyCollection<int>? shards = null)
    {
        lock (_mutex)
            return shards?.Count == 0 ? ulong.MaxValue : (shards?.Min(shard => _done[shard]) ?? _done.Min()) + 1;
    }
}

using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Planning;

/// <summary>Up to which seq the changes of each share have been dealt with.</summary>
/// <remarks>
/// <para>"Dealt with" is true for ever and whoever says it, so that the greatest of all movers' positions holds. What a
/// mover has noted at files is durable only when the volume has committed it: until then its position counts for the
/// mover itself, not for whoever goes on after a crash.</para>
/// <para>A file that cannot be copied for now holds back the position of its share. After a restart the changes behind
/// it are looked at again, and found done.</para>
/// <para>Contract: any thread.</para>
/// </remarks>
internal sealed class ChangePositions
{
    private const int MaxCauseLength = 500;

    private readonly Lock _latch = new();

    // Guarded by _latch.
    private readonly ulong[] _done = new ulong[ShardAssignment.Count];
    private readonly ulong[] _committed = new ulong[ShardAssignment.Count];
    private readonly Queue<(ulong Position, IReadOnlyCollection<int> Shares, ulong DurableAt)> _waiting = new();
    private readonly Dictionary<ulong, ulong> _failed = [];

    // Also of failures in an earlier run or mount, until their changes have been tried again.
    private readonly Dictionary<ulong, FailedFile> _causes = [];

    /// <summary>Everything that was finished is durable.</summary>
    public bool IsSettled
    {
        get
        {
            lock (_latch)
                return _waiting.Count == 0;
        }
    }

    /// <summary>Where to go on after a crash, by share.</summary>
    public ulong[] ToDurable()
    {
        lock (_latch)
        {
            ulong[] durable = [.. _committed];
            foreach (var (ino, seq) in _failed)
            {
                int share = ShardAssignment.ShareOf(ino);
                durable[share] = Math.Min(durable[share], seq - 1);
            }

            return durable;
        }
    }

    /// <summary>Takes over what another mover knows.</summary>
    public void Learn(IReadOnlyList<ulong> positions)
    {
        lock (_latch)
        {
            for (int share = 0; share < Math.Min(positions.Count, _done.Length); share++)
            {
                _committed[share] = Math.Max(_committed[share], positions[share]);
                _done[share] = Math.Max(_done[share], positions[share]);
            }
        }
    }

    /// <summary>Whether a change has been dealt with.</summary>
    public bool IsDone(ulong ino, ulong seq)
    {
        lock (_latch)
            return seq <= _done[ShardAssignment.ShareOf(ino)];
    }

    /// <summary>Notes that changes up to a position are done, and will be durable once the volume has committed a
    /// seq.</summary>
    public void Finish(ulong position, IReadOnlyCollection<int> shares, ulong durableAt)
    {
        lock (_latch)
        {
            foreach (int share in shares)
                _done[share] = Math.Max(_done[share], position);
            _waiting.Enqueue((position, shares, durableAt));
        }
    }

    /// <summary>Notes that a file could not be copied.</summary>
    public void Fail(ulong ino, ulong seq, string cause, string? path = null)
    {
        var file = new FailedFile(
            ino,
            seq,
            NameText.Escape(cause[..Math.Min(cause.Length, MaxCauseLength)]),
            path is null ? null : NameText.Escape(path));
        lock (_latch)
        {
            _ = _failed.TryAdd(ino, seq);
            _causes[ino] = file;
        }
    }

    /// <summary>Takes over the failures of a mover that has stopped.</summary>
    public void Inherit(IEnumerable<FailedFile> files)
    {
        lock (_latch)
        {
            foreach (var file in files)
                _ = _causes.TryAdd(file.Ino, file);
        }
    }

    /// <summary>Files that have failed and not been archived since, oldest change first.</summary>
    public IReadOnlyList<FailedFile> ListCauses()
    {
        lock (_latch)
        {
            foreach (var (ino, file) in _causes)
            {
                if (!_failed.ContainsKey(ino) && IsDone(ino, file.Seq))
                    _ = _causes.Remove(ino);
            }

            return [.. _causes.Values.OrderBy(file => file.Seq)];
        }
    }

    /// <summary>Files that could not be copied, with the seq of their change.</summary>
    public IReadOnlyDictionary<ulong, ulong> ListFailed()
    {
        lock (_latch)
            return _failed.ToDictionary();
    }

    /// <summary>Notes that such a file has been copied, or is gone.</summary>
    public void Recover(ulong ino)
    {
        lock (_latch)
        {
            _ = _failed.Remove(ino);
            _ = _causes.Remove(ino);
        }
    }

    /// <summary>Notes what the volume has committed.</summary>
    public void Commit(ulong committedSeq)
    {
        lock (_latch)
        {
            while (_waiting.TryPeek(out var next) && next.DurableAt <= committedSeq)
            {
                _ = _waiting.Dequeue();
                foreach (int share in next.Shares)
                    _committed[share] = Math.Max(_committed[share], next.Position);
            }
        }
    }

    /// <summary>The mount has ended, with what it had not committed.</summary>
    public void Lose()
    {
        lock (_latch)
        {
            _waiting.Clear();
            ulong[] durable = ToDurable();
            durable.CopyTo(_committed, 0);
            durable.CopyTo(_done, 0);
            _failed.Clear();
        }
    }

    /// <summary>The first seq whose changes some of these shares have not dealt with.</summary>
    public ulong FirstOpen(IReadOnlyCollection<int> shares)
    {
        lock (_latch)
            return shares.Count == 0 ? ulong.MaxValue : shares.Min(share => _done[share]) + 1;
    }
}

using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Quorum;

/// <summary>Knows on which quorum slots members run the Linux module, by what they wrote to their blocks.</summary>
/// <remarks>
/// <para>Their messages come by UDP, which protects nothing. So such a message counts only from a slot that a Linux
/// member has begun to use; those of all other slots come protected, and nobody can speak for them by UDP.</para>
/// <para>Any thread may call, also when it has been disposed of.</para>
/// </remarks>
public sealed class LinuxSlots : IDisposable
{
    // Nodes of this product send heartbeats so, too. Nobody need read the disk for each.
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    // Whoever sends anything else may lead in a moment. A member is there for longer than this before it stands.
    private static readonly TimeSpan ElectionPollInterval = TimeSpan.FromMilliseconds(100);

    private readonly QuorumRecords _records;
    private readonly TimeProvider _time;
    private readonly Lock _latch = new();

    // Guarded by _latch.
    private readonly long?[] _looks = new long?[FormatConstants.QuorumSlots];
    private int _members;
    private int _underWay;
    private bool _isClosed;

    /// <summary>Knows nothing yet.</summary>
    /// <param name="records">Quorum blocks of the volume, which become its own.</param>
    /// <param name="time">Clock.</param>
    public LinuxSlots(QuorumRecords records, TimeProvider time)
    {
        _records = records;
        _time = time;
    }

    /// <summary>Bit n: the member in slot n runs the Linux module, as far as is known.</summary>
    public ushort Members => (ushort)Volatile.Read(ref _members);

    /// <summary>Whether the member in a slot runs the Linux module, as far as is known.</summary>
    /// <remarks>Looks again now and then, meanwhile: the next one there may be of the other kind, and a follower
    /// says nothing until it is elected.</remarks>
    public bool Has(int slot)
    {
        if (TryBeginPoll(slot, PollInterval))
            _ = PollAsync(slot);
        return (Members & (1 << slot)) != 0;
    }

    /// <summary>Takes what somebody has read.</summary>
    public void Learn(QuorumSnapshot snapshot)
    {
        lock (_latch)
        {
            foreach (var (slot, block) in snapshot.Slots)
                Note(slot.Nr, block);
        }
    }

    /// <summary>Whether a message that came by UDP is from whom it says; looks at the disk where that is not known.
    /// </summary>
    public async ValueTask<bool> IsGenuineAsync(QuorumMessage message)
    {
        if ((Members & (1 << message.From)) != 0)
            return Has(message.From);
        bool isHeartbeat = message.Kind == QuorumMessageKind.Heartbeat;
        if (!TryBeginPoll(message.From, isHeartbeat ? PollInterval : ElectionPollInterval))
            return false;
        await PollAsync(message.From);
        return (Members & (1 << message.From)) != 0;
    }

    /// <summary>Reads nothing any more; what is being read ends first.</summary>
    public void Dispose()
    {
        lock (_latch)
        {
            _isClosed = true;
            if (_underWay > 0)
                return;
        }

        _records.Dispose();
    }

    private bool TryBeginPoll(int slot, TimeSpan interval)
    {
        lock (_latch)
        {
            bool isKnown = _looks[slot] is { } last && _time.GetElapsedTime(last) < interval;
            if (_isClosed || isKnown || _underWay >= FormatConstants.QuorumSlots)
                return false;
            _looks[slot] = _time.GetTimestamp();
            _underWay++;
            return true;
        }
    }

    private async Task PollAsync(int slot)
    {
        var (error, block) = await _records.ReadAsync(slot, CancellationToken.None);
        lock (_latch)
        {
            if (error == FsError.None)
                Note(slot, block);
            _underWay--;
            if (!_isClosed || _underWay > 0)
                return;
        }

        _records.Dispose();
    }

    private void Note(int slot, in QuorumBlock block)
    {
        int bit = 1 << slot;
        _looks[slot] = _time.GetTimestamp();
        _members = QuorumSnapshot.HasLinux(block) ? _members | bit : _members & ~bit;
    }
}

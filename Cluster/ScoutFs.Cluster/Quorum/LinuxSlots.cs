using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Quorum;

/// <summary>Tracks which quorum slots have kernel-module members, according to their quorum blocks.</summary>
/// <remarks>
/// <para>Their messages arrive by unauthenticated UDP. Such a message is therefore accepted only from a slot whose
/// BEGIN event a kernel-module member wrote, so that UDP cannot be used to spoof any other slot.</para>
/// <para>Thread-safe, also after disposal.</para>
/// </remarks>
public sealed class LinuxSlots : IDisposable
{
    // User-mode nodes also send heartbeats by UDP; do not read the disk for each one.
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    // The sender of any other message may be elected soon. A new member waits longer than this before an election.
    private static readonly TimeSpan ElectionPollInterval = TimeSpan.FromMilliseconds(100);

    private readonly QuorumRecords _records;
    private readonly TimeProvider _time;
    private readonly Lock _mutex = new();

    // Guarded by _mutex.
    private readonly long?[] _polledAt = new long?[FormatConstants.QuorumSlots];
    private int _members;
    private int _readsInFlight;
    private bool _isClosed;

    /// <summary>Creates a tracker that knows no members yet.</summary>
    /// <param name="records">Quorum blocks of the volume; this object takes ownership.</param>
    /// <param name="time">Clock.</param>
    public LinuxSlots(QuorumRecords records, TimeProvider time)
    {
        _records = records;
        _time = time;
    }

    /// <summary>Bit n: slot n is known to have a kernel-module member.</summary>
    public ushort Members => (ushort)Volatile.Read(ref _members);

    /// <summary>Whether a slot is known to have a kernel-module member.</summary>
    /// <remarks>Periodically rereads the block in the background: the slot's next member may be of the other kind, and
    /// a follower sends nothing that would reveal it.</remarks>
    public bool Has(int slot)
    {
        if (TryBeginPoll(slot, PollInterval))
            _ = PollAsync(slot);
        return (Members & (1 << slot)) != 0;
    }

    /// <summary>Updates the slots from quorum blocks that the caller has read.</summary>
    public void Learn(QuorumSnapshot snapshot)
    {
        lock (_mutex)
        {
            foreach (var (slot, block) in snapshot.Slots)
                Note(slot.Nr, block);
        }
    }

    /// <summary>Whether a UDP message names a slot with a kernel-module member; reads the disk if that is
    /// unknown.</summary>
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

    /// <summary>Starts no more reads; the records are disposed of when the reads in flight complete.</summary>
    public void Dispose()
    {
        lock (_mutex)
        {
            _isClosed = true;
            if (_readsInFlight > 0)
                return;
        }

        _records.Dispose();
    }

    private bool TryBeginPoll(int slot, TimeSpan interval)
    {
        lock (_mutex)
        {
            bool isKnown = _polledAt[slot] is { } last && _time.GetElapsedTime(last) < interval;
            if (_isClosed || isKnown || _readsInFlight >= FormatConstants.QuorumSlots)
                return false;
            _polledAt[slot] = _time.GetTimestamp();
            _readsInFlight++;
            return true;
        }
    }

    private async Task PollAsync(int slot)
    {
        var (error, block) = await _records.ReadAsync(slot, CancellationToken.None);
        lock (_mutex)
        {
            if (error == FsError.None)
                Note(slot, block);
            _readsInFlight--;
            if (!_isClosed || _readsInFlight > 0)
                return;
        }

        _records.Dispose();
    }

    private void Note(int slot, in QuorumBlock block)
    {
        int bit = 1 << slot;
        _polledAt[slot] = _time.GetTimestamp();
        _members = QuorumSnapshot.HasLinux(block) ? _members | bit : _members & ~bit;
    }
}

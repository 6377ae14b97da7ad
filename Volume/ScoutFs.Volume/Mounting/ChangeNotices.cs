using System;
using System.Threading.Tasks;
using ScoutFs.Volume.Locking;

namespace ScoutFs.Volume.Mounting;

/// <summary>Reports this mount's changes to the kernels of other mounts, for both front ends and for archive calls. It
/// omits the notices that no mount needs.</summary>
/// <remarks>Thread-safe.</remarks>
public sealed class ChangeNotices : IChangeNotices
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private readonly Mount _mount;
    private readonly IChangeNotices _channel;
    private readonly TimeProvider _time;

    // Files that no other node has open for reading. Opening one takes the lock, which ends the grant. Guarded by the
    // mount-wide lock.
    private readonly (ulong Ino, ulong Grant)[] _unwatched = new (ulong, ulong)[1024];

    // A notice that timed out. None is awaited until it completes, so an unresponsive node delays each node only once.
    private volatile Task _overdue = Task.CompletedTask;
    private volatile Func<ChangeNotice, Task<bool>>? _frontEnd;

    /// <summary>Creates the notices of a mount, which the channel delivers.</summary>
    internal ChangeNotices(Mount mount, IChangeNotices channel, TimeProvider time)
    {
        _mount = mount;
        _channel = channel;
        _time = time;
        channel.SetRecipient(ReceiveAsync);
    }

    /// <summary>Number of cluster locks that were granted to this mount so far.</summary>
    internal ulong GrantCount
    {
        get
        {
            lock (_mount.Gate)
                return _mount.Locks.GrantStamp;
        }
    }

    /// <inheritdoc/>
    public Task<bool> SendAsync(ChangeNotice notice) => _channel.SendAsync(notice);

    /// <inheritdoc/>
    public void SendLater(ChangeNotice notice) => _channel.SendLater(notice);

    /// <inheritdoc/>
    public void SetRecipient(Func<ChangeNotice, Task<bool>> recipient) => _frontEnd = recipient;

    /// <summary>Returns when the other kernels know of a change, or after 5 seconds.</summary>
    /// <remarks>Recipients may need the inode's cluster lock, so the caller must not keep it.</remarks>
    public async ValueTask ReportAsync(ChangeNotice notice)
    {
        ulong grant;
        lock (_mount.Gate)
        {
            grant = notice.Kind is NoticeKind.Extended or NoticeKind.Truncated ? WriteGrantOf(notice.Ino) : 0;
            if (grant != 0 && SlotOf(notice.Ino) == (notice.Ino, grant))
                return;
        }

        if (!_overdue.IsCompleted)
        {
            SendLater(notice);
            return;
        }

        var sent = SendAsync(notice);
        try
        {
            if (await sent.WaitAsync(Timeout, _time))
                return;
            lock (_mount.Gate)
                SlotOf(notice.Ino) = (notice.Ino, grant);
        }
        catch (TimeoutException)
        {
            _overdue = sent;
        }
    }

    /// <summary>Records that this mount has created a file, which no other mount can have open yet.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="grantCount"><see cref="GrantCount"/> from before the creation.</param>
    internal void OnCreated(ulong ino, ulong grantCount)
    {
        lock (_mount.Gate)
        {
            if (_mount.Locks.GrantStamp == grantCount)
                SlotOf(ino) = (ino, WriteGrantOf(ino));
        }
    }

    private async Task<bool> ReceiveAsync(ChangeNotice notice)
    {
        if (notice.Kind is not (NoticeKind.SpaceWanted or NoticeKind.SpaceAnswer))
            return _frontEnd is { } frontEnd && await frontEnd(notice);
        await _mount.SpaceWaits.ReceiveAsync(notice);
        return false;
    }

    private ulong WriteGrantOf(ulong ino) => _mount.Locks.WriteGrantOf(LockRange.InodeGroup(ino));

    private ref (ulong Ino, ulong Grant) SlotOf(ulong ino) => ref _unwatched[ino % (ulong)_unwatched.Length];
}

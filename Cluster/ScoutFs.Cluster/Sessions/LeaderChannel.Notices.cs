using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Sessions;

/// <content>Change notices to and from other mounts; see docs/internals/protocol.md.</content>
public sealed partial class LeaderChannel : IChangeNotices
{
    private volatile Func<ChangeNotice, Task<bool>>? _recipient;

    // Guarded by _mutex.
    private readonly NoticeBacklog _backlog = new();
    private bool _isSendingBacklog;

    /// <inheritdoc/>
    public void SetRecipient(Func<ChangeNotice, Task<bool>> recipient) => _recipient = recipient;

    /// <inheritdoc/>
    public async Task<bool> SendAsync(ChangeNotice notice)
    {
        PendingCall call;
        lock (_mutex)
        {
            // A write under a lock that the mount holds must not wait for an election.
            if (!_session.IsOpen || _link is not { } link)
            {
                _backlog.Add(notice);
                return true;
            }

            // No agent of another node will answer while this leader lasts.
            if (!link.Features.HasFlag(LinkFeatures.Notices))
                return notice.Kind != NoticeKind.SpaceWanted;
            var wire = new WireNotice { Ino = notice.Ino, Size = notice.SizeBytes, Kind = (byte)notice.Kind };
            _ = _session.Request(WireCommand.Notice, Disk.Bytes(in wire), call = new PendingCall());
            link.NotifyFrames();
        }

        var (error, response) = await CallAsync<WireNotice>(call, CancellationToken.None);
        if (error == FsError.Cancelled)
            SendLater(notice);
        return error != FsError.None || response.IsWatched != 0;
    }

    /// <inheritdoc/>
    public void SendLater(ChangeNotice notice)
    {
        lock (_mutex)
            _backlog.Add(notice);
        _ = SendBacklogAsync();
    }

    private async Task SendBacklogAsync()
    {
        while (true)
        {
            ChangeNotice notice;
            lock (_mutex)
            {
                if (_isSendingBacklog || _isExiting || !_session.IsOpen || _link is null
                    || !_backlog.TryTake(out notice))
                {
                    return;
                }

                _isSendingBacklog = true;
            }

            _ = await SendAsync(notice);
            lock (_mutex)
                _isSendingBacklog = false;
        }
    }

    private async Task AckNoticeAsync(ulong token, WireNotice notice)
    {
        // The recipient is gone, but the session lasts as long as the leader withholds the farewell.
        bool isWatched = !IsExiting && _recipient is { } recipient
            && await recipient(new ChangeNotice((NoticeKind)notice.Kind, notice.Ino, notice.Size));
        notice.IsWatched = isWatched ? (byte)1 : (byte)0;
        Respond(WireCommand.Notice, token, Disk.Bytes(in notice));
    }
}

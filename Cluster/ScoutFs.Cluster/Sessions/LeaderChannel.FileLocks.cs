using System;
using ScoutFs.Cluster.FileLocks;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cluster.Sessions;

/// <content>Carries the messages of file locks; see docs/internals/protocol.md.</content>
public sealed partial class LeaderChannel : IFileLockClientPort
{
    /// <summary>File locks between this mount and others.</summary>
    public FileLockClient FileLocks { get; }

    bool IFileLockClientPort.IsConnected => _session.IsOpen;

    ulong IFileLockClientPort.SendFileLock(ReadOnlySpan<byte> payload)
    {
        ulong id = _session.Request(WireCommand.FileLock, payload, state: null);
        _link?.NotifyFrames();
        return id;
    }

    // Called with _mutex held, so that the client sees the leader's messages in order with its own calls.
    private bool OnFileLock(IFrameLink link, in ReceivedFrame received)
    {
        if (!link.Features.HasFlag(LinkFeatures.FileLocks) || received.Error != 0)
            return false;
        if (received.IsResponse)
            return FileLocks.OnResponse(received.Id, received.Payload);
        if (!FileLocks.OnRequest(received.Payload))
            return false;
        _session.Respond(_session.Term, WireCommand.FileLock, received.Id, error: 0, default);
        link.NotifyFrames();
        return true;
    }
}

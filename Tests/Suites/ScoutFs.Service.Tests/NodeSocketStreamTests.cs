using System;
using System.IO;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;
using Grpc.Core;
using NUnit.Framework;
using ScoutFs.AdminApi;
using ScoutFs.Cluster.Grpc.Admin;

namespace ScoutFs.Service.Tests;

/// <summary>A proxy plays a node that exits while the client has read only the start of its response.</summary>
[Platform("Linux", Reason = "Windows uses named pipes.")]
[CancelAfter(60_000)]
internal sealed class NodeSocketStreamTests
{
    private const int FrameHeaderBytes = 9;
    private const byte HeadersFrame = 1;

    [Test]
    public async Task Call_NodeExitsBeforeItsResponseIsRead_FailsOnlyIfThatIsIncomplete(
        [Values] bool isComplete, CancellationToken cancellationToken)
    {
        await using var service = await TestService.StartAsync();
        string path = service.Client.SocketPath + "2";
        using var listener = NewSocket();
        listener.Bind(new UnixDomainSocketEndPoint(path));
        listener.Listen();
        using var client = NodeAdminClient.Connect(path);
        var calling = client.GetStatusAsync(cancellationToken);
        await using var near = new NetworkStream(await listener.AcceptAsync(cancellationToken), ownsSocket: true);
        using var node = NewSocket();
        await node.ConnectAsync(new UnixDomainSocketEndPoint(service.Client.SocketPath), cancellationToken);
        await using var far = new NetworkStream(node);
        var forwarding = near.CopyToAsync(far, cancellationToken);

        byte[] frame;
        while ((frame = await ReadFrameAsync(far, cancellationToken))[3] != HeadersFrame)
            await near.WriteAsync(frame, cancellationToken);
        near.Socket.Shutdown(SocketShutdown.Receive);
        await forwarding;
        await near.WriteAsync(frame, cancellationToken);

        // The client's PING fails in this time.
        _ = await Task.WhenAny(calling, Task.Delay(200, cancellationToken));
        Assert.That(calling.IsCompleted, Is.False);
        while (isComplete)
        {
            await near.WriteAsync(frame = await ReadFrameAsync(far, cancellationToken), cancellationToken);
            if (frame[3] == HeadersFrame)
                break;
        }

        near.Socket.Shutdown(SocketShutdown.Send);

        if (isComplete)
        {
            Assert.That((await calling).State, Is.EqualTo(NodeState.Mounted));
            return;
        }

        var failure = await Assert.ThrowsAsync<NodeAdminException>(() => calling);
        Assert.That(failure!.Code, Is.EqualTo(StatusCode.Unavailable));
    }

    private static Socket NewSocket() => new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);

    private static async Task<byte[]> ReadFrameAsync(Stream stream, CancellationToken cancellationToken)
    {
        byte[] frame = new byte[FrameHeaderBytes];
        await stream.ReadExactlyAsync(frame, cancellationToken);
        Array.Resize(ref frame, FrameHeaderBytes + ((frame[0] << 16) | (frame[1] << 8) | frame[2]));
        await stream.ReadExactlyAsync(frame.AsMemory(FrameHeaderBytes), cancellationToken);
        return frame;
    }
}

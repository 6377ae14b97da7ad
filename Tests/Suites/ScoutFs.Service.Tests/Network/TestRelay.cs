using System;
using System.Net;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;

namespace ScoutFs.Service.Tests.Network;

/// <summary>Passes connections on to a node, until it keeps all bytes to itself: a cable that was pulled.</summary>
internal sealed class TestRelay : IDisposable
{
    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly CancellationTokenSource _stop = new();
    private volatile bool _isCut;

    public TestRelay(QuorumSlot at, QuorumSlot to)
    {
        _listener.Bind(EndPointOf(at));
        _listener.Listen();
        _ = AcceptAsync(EndPointOf(to));
    }

    public void Cut() => _isCut = true;

    public void Dispose()
    {
        _stop.Cancel();
        _listener.Dispose();
        _stop.Dispose();
    }

    private static IPEndPoint EndPointOf(QuorumSlot slot) => new(IPAddress.Parse(slot.AddressText), slot.Port);

    private async Task AcceptAsync(IPEndPoint to)
    {
        var stopping = _stop.Token;
        try
        {
            while (true)
            {
                var from = await _listener.AcceptAsync(stopping);
                var onward = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
                await onward.ConnectAsync(to, stopping);
                _ = PassAsync(from, onward, stopping);
                _ = PassAsync(onward, from, stopping);
            }
        }
        catch (Exception exception) when (exception is OperationCanceledException or SocketException)
        {
            // The test has ended.
        }
    }

    private async Task PassAsync(Socket from, Socket to, CancellationToken stopping)
    {
        byte[] buffer = new byte[65536];
        try
        {
            while (await from.ReceiveAsync(buffer, stopping) is var count and > 0)
            {
                if (!_isCut)
                    _ = await to.SendAsync(buffer.AsMemory(0, count), stopping);
            }

            // Even an end does not pass.
            if (!_isCut)
                to.Shutdown(SocketShutdown.Send);
        }
        catch (Exception exception) when (exception is OperationCanceledException or SocketException
            or ObjectDisposedException)
        {
            if (!_isCut)
                to.Dispose();
        }
    }
}

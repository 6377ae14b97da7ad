using System;
using System.IO;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.AdminApi;

/// <summary>A connection to a node, on which only reads report that the node has closed it.</summary>
/// <remarks>The HTTP/2 client sends a PING when a response begins. If the node has exited by then, as after an unmount,
/// the failed write would discard the rest of the response, which is still in the socket's buffer.</remarks>
/// <param name="socket">A connected socket, which the stream disposes of.</param>
internal sealed class NodeSocketStream(Socket socket) : NetworkStream(socket, ownsSocket: true)
{
    /// <inheritdoc/>
    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        try
        {
            await base.WriteAsync(buffer, cancellationToken);
        }
        catch (IOException exception) when (exception.InnerException
            is SocketException { SocketErrorCode: SocketError.Shutdown or SocketError.ConnectionReset })
        {
            // The reader fails the calls whose responses are incomplete.
        }
    }
}

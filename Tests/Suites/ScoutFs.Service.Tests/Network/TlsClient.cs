using System;
using System.IO;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;

namespace ScoutFs.Service.Tests.Network;

/// <summary>Somebody who speaks TLS with a node, trusts it blindly and shows what the test wants.</summary>
internal sealed class TlsClient : IDisposable
{
    private readonly TcpClient _connection;
    private readonly SslStream _stream;
    private readonly X509Certificate2? _certificate;

    private TlsClient(TcpClient connection, X509Certificate2? certificate)
    {
        _connection = connection;
        _certificate = certificate;
        _stream = new SslStream(connection.GetStream());
    }

    public static TlsClient Connect(QuorumSlot slot, X509Certificate2? certificate)
    {
        var connection = new TcpClient(AddressFamily.InterNetwork);
        connection.Connect(new IPEndPoint(IPAddress.Parse(slot.AddressText), slot.Port));
        return new TlsClient(connection, certificate);
    }

    /// <summary>Performs the TLS handshake.</summary>
    public Task ShakeHandsAsync()
    {
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = "node",
            ApplicationProtocols = [SslApplicationProtocol.Http2],
            RemoteCertificateValidationCallback = static (_, shown, _, _) => shown is not null,
            ClientCertificateContext = _certificate is null
                ? null
                : SslStreamCertificateContext.Create(_certificate, additionalCertificates: null, offline: true),
        };
        return _stream.AuthenticateAsClientAsync(options);
    }

    /// <summary>Shakes hands and waits for the first byte, which a node sends only to nodes.</summary>
    public async Task<bool> IsRefusedAsync()
    {
        try
        {
            await ShakeHandsAsync();
            return await _stream.ReadAsync(new byte[1]) == 0;
        }
        catch (Exception exception) when (exception is IOException or AuthenticationException)
        {
            return true;
        }
    }

    public void Dispose()
    {
        _stream.Dispose();
        _connection.Dispose();
    }
}

using System.Collections.Generic;
using System.Net.Sockets;
using NUnit.Framework;
using ScoutFs.Cluster.Runtime.KernelPeers;

namespace ScoutFs.Service.Tests.Network;

internal sealed class LinuxSocketsTests
{
    // Before version 1703, Windows sends ten probes and does not know TCP_KEEPCNT.
    [TestCase(SocketError.Success)]
    [TestCase(SocketError.ProtocolOption)]
    [TestCase(SocketError.InvalidArgument)]
    public void KeepAlive_WithOrWithoutAProbeCount_EndsAfterTheSameSilence(SocketError resultOfCount)
    {
        var options = new Dictionary<SocketOptionName, int> { [SocketOptionName.TcpKeepAliveRetryCount] = 10 };
        LinuxSockets.SetKeepAlive(24, (name, value) => options[name] =
            name == SocketOptionName.TcpKeepAliveRetryCount && resultOfCount != SocketError.Success
                ? throw new SocketException((int)resultOfCount)
                : value);
        int probing = options[SocketOptionName.TcpKeepAliveRetryCount] * options[SocketOptionName.TcpKeepAliveInterval];
        Assert.That(options[SocketOptionName.TcpKeepAliveTime] + probing, Is.EqualTo(24));
    }
}

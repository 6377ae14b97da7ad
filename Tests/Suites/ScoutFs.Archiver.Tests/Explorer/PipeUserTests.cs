using System.IO;
using System.IO.Pipes;
using System.Linq;
using System.Runtime.Versioning;
using System.Security.Principal;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Explorer;

namespace ScoutFs.Archiver.Tests.Explorer;

[Platform("Win")]
[SupportedOSPlatform("windows")]
internal sealed class PipeUserTests
{
    [Test]
    public async Task ListSids_OfThisProcess_BeginsWithItsUser()
    {
        string name = Path.GetRandomFileName();
        await using var server = new NamedPipeServerStream(
            name, PipeDirection.InOut, 1, PipeTransmissionMode.Byte, PipeOptions.Asynchronous);
        await using var client = new NamedPipeClientStream(
            ".", name, PipeDirection.InOut, PipeOptions.Asynchronous, TokenImpersonationLevel.Identification);
        await Task.WhenAll(server.WaitForConnectionAsync(), client.ConnectAsync());
        await Task.WhenAll(client.WriteAsync(new byte[1]).AsTask(), server.ReadExactlyAsync(new byte[1]).AsTask());
        var sids = PipeUser.ListSids(server).Select(sid => new SecurityIdentifier(sid, 0)).ToList();
        using var own = WindowsIdentity.GetCurrent();
        Assert.That(sids[0], Is.EqualTo(own.User));
        Assert.That(sids.Skip(1), Is.EquivalentTo(own.Groups!));
    }
}

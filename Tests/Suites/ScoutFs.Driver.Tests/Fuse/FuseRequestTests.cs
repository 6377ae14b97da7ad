using System;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.Fuse.Protocol;

namespace ScoutFs.Driver.Tests.Fuse;

/// <summary>Requests that are interrupted.</summary>
internal sealed class FuseRequestTests
{
    [Test]
    public async Task Interrupt_RequestAtWork_CancelsItAndNotTheNext()
    {
        var request = new FakeRequest().Ask<byte>(FuseOpcode.Lookup, 1, 0);
        var cancelled = new TaskCompletionSource();
        using var registration = request.Interrupted.Register(cancelled.SetResult);
        Assert.That(request.Interrupt(request.Header.Unique), Is.True);
        await cancelled.Task.WaitAsync(TimeSpan.FromSeconds(30));
        request.End();
        Assert.That(request.Ask<byte>(FuseOpcode.Lookup, 1, 0).Interrupted.IsCancellationRequested, Is.False);
    }

    // An unmount interrupts all requests that there may be. One that never was, cancelled while the mount was taken
    // down, ended the whole program before its last commit.
    [Test]
    public void Interrupt_NothingAtWork_DoesNothing()
    {
        var request = new FakeRequest();
        Assert.That(request.Interrupt(request.Header.Unique), Is.False);
        _ = request.Ask<byte>(FuseOpcode.Lookup, 1, 0);
        request.End();
        Assert.That(request.Interrupt(request.Header.Unique), Is.False);
    }
}

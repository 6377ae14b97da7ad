using System;
using System.Collections.Generic;
using System.IO;
using System.IO.Pipes;
using System.Threading;
using System.Threading.Channels;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging.Abstractions;
using NUnit.Framework;
using ScoutFs.AdminApi;
using ScoutFs.Hosting;
using ScoutFs.Service.Supervision;
using ScoutFs.Testing.Time;

namespace ScoutFs.Service.Tests;

[CancelAfter(60_000)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class SupervisedVolumesTests : IDisposable
{
    private static readonly ServiceRequest Mount = new() { MountPoint = "S:", Arguments = ["--meta", "m"] };
    private static readonly ServiceRequest Release = new() { MountPoint = "S:" };

    private readonly Queue<TestChild> _children = new();
    private readonly Channel<string> _starts = Channel.CreateUnbounded<string>();
    private readonly CancellationTokenSource _stop = new();
    private readonly SupervisedVolumes _volumes;
    private bool _isAllowed = true;

    public SupervisedVolumesTests() => _volumes = new SupervisedVolumes(
        Start, TimeSpan.FromSeconds(1), QuickRestarts(), NullLogger.Instance, _stop.Token, CancellationToken.None);

    public void Dispose()
    {
        _stop.Cancel();
        _stop.Dispose();
    }

    [Test]
    public async Task Mount_NodeDies_IsRestartedWithoutTakeOverUntilReleased(CancellationToken cancellationToken)
    {
        var (first, second) = (Prepare(TestChild.Mounted()), Prepare(TestChild.Mounted()));
        Assert.That((await CallAsync(Mount with { IsTakeOver = true }, cancellationToken)).Error, Is.Null);
        Assert.That(await _starts.Reader.ReadAsync(cancellationToken), Is.EqualTo("--meta m --take-over"));
        first.End(137);
        Assert.That(await _starts.Reader.ReadAsync(cancellationToken), Is.EqualTo("--meta m"));
        Assert.That((await CallAsync(Mount, cancellationToken)).Error, Does.Contain("already"));

        Assert.That((await CallAsync(Release, cancellationToken)).Error, Is.Null);
        Assert.That(second.Exit.IsCompleted, Is.True);
        await _volumes.WaitForEndAsync().WaitAsync(cancellationToken);
        Assert.That((await CallAsync(Release, cancellationToken)).Error, Does.Contain("does not supervise"));
    }

    [TestCase(ExitCodes.Success, ExpectedResult = true)]
    [TestCase(ExitCodes.NotClean, ExpectedResult = false)]
    [TestCase(137, ExpectedResult = false)]
    public async Task<bool> Stop_AfterARestart_IsCleanOnlyIfTheLastUnmountIs(int code)
    {
        var (first, second) = (Prepare(TestChild.Mounted()), Prepare(TestChild.Mounted(isObedient: false)));
        first.End(137);
        _volumes.Add("archive", "S:");
        await _stop.CancelAsync();
        second.End(code);
        await _volumes.WaitForEndAsync();
        return _volumes.HasEndedCleanly;
    }

    [Test]
    public async Task Configured_AddedTwiceWhileTheServiceRuns_IsStartedOnce(CancellationToken cancellationToken)
    {
        _ = (Prepare(TestChild.Mounted()), Prepare(TestChild.Mounted()));
        var request = Mount with { ConfiguredName = "archive" };
        Assert.That((await CallAsync(request, cancellationToken)).Error, Is.Null);
        Assert.That((await CallAsync(request, cancellationToken)).Error, Is.Null);
        Assert.That(await _starts.Reader.ReadAsync(cancellationToken), Is.EqualTo("--volume archive"));
        Assert.That(_children, Has.Count.EqualTo(1));
    }

    [TestCase(ExitCodes.Failed)]
    [TestCase(ExitCodes.Usage)]
    public async Task Mount_FirstAttemptFails_IsReportedAndNotRetried(int code, CancellationToken cancellationToken)
    {
        _ = Prepare(TestChild.Failed("No disk.", code));
        Assert.That(
            await CallAsync(Mount, cancellationToken),
            Is.EqualTo(new ServiceReply("No disk.", code == ExitCodes.Usage)));
        Assert.That(_volumes.WaitForEndAsync().IsCompleted, Is.True);
    }

    [Test]
    public async Task Mount_ClientDisconnectsBeforeTheMount_StopsTheNode(CancellationToken cancellationToken)
    {
        var waiting = Prepare(new TestChild());
        await using (var pipe = await ConnectAsync(cancellationToken))
        {
            await ServicePipe.WriteAsync(pipe, Mount, cancellationToken);
            _ = await _starts.Reader.ReadAsync(cancellationToken);
        }

        Assert.That(await waiting.Exit.WaitAsync(cancellationToken), Is.Zero);
    }

    [Test]
    public async Task Request_OfAUser_ChangesNothing(CancellationToken cancellationToken)
    {
        var configured = Prepare(TestChild.Mounted());
        _volumes.Add("archive", "S:");
        _isAllowed = false;
        Assert.That((await CallAsync(Release, cancellationToken)).Error, Does.Contain("administrator"));
        Assert.That(
            (await CallAsync(Mount with { MountPoint = "T:" }, cancellationToken)).Error,
            Does.Contain("administrator"));
        Assert.That((_starts.Reader.Count, configured.Exit.IsCompleted), Is.EqualTo((1, false)));
    }

    [TestCase("nonsense")]
    [TestCase("{}")]
    [TestCase("""{"MountPoint":null}""")]
    [TestCase("""{"MountPoint":"S:","Arguments":[null]}""")]
    public async Task Request_Malformed_IsRefused(string line, CancellationToken cancellationToken)
    {
        await using var pipe = await ConnectAsync(cancellationToken);
        await pipe.WriteAsync(System.Text.Encoding.UTF8.GetBytes(line + "\n"), cancellationToken);
        var reply = await ServicePipe.ReadAsync<ServiceReply>(pipe, cancellationToken);
        Assert.That(reply!.Error, Does.Contain("cannot parse"));
    }

    // Under UAC an administrator's ordinary processes have the same user SID as the elevated ones.
    [TestCase(true, false, true, ExpectedResult = true)]
    [TestCase(false, false, true, ExpectedResult = false)]
    [TestCase(false, true, true, ExpectedResult = false)]
    [TestCase(false, true, false, ExpectedResult = true)]
    [TestCase(false, false, false, ExpectedResult = false)]
    public bool IsAllowed_Client_NeverGainsPrivileges(bool isAdministrator, bool isSameAccount, bool isElevated) =>
        ControlPipe.IsAllowed(isAdministrator, isSameAccount, isElevated);

    private TestChild Prepare(TestChild child)
    {
        _children.Enqueue(child);
        return child;
    }

    private TestChild Start(IReadOnlyList<string> arguments, string? directory)
    {
        _ = _starts.Writer.TryWrite(string.Join(' ', arguments));
        return _children.Dequeue();
    }

    private async Task<ServiceReply> CallAsync(ServiceRequest request, CancellationToken cancellationToken)
    {
        await using var pipe = await ConnectAsync(cancellationToken);
        return await ServicePipe.CallAsync(pipe, request, cancellationToken);
    }

    private async Task<Stream> ConnectAsync(CancellationToken cancellationToken)
    {
        string name = $"scoutfs-test-{Guid.NewGuid():n}";
        _ = ServeAsync(name, cancellationToken);
        var client = new NamedPipeClientStream(".", name, PipeDirection.InOut, PipeOptions.Asynchronous);
        await client.ConnectAsync(cancellationToken);
        return client;
    }

    private async Task ServeAsync(string name, CancellationToken cancellationToken)
    {
        await using var server = new NamedPipeServerStream(
            name, PipeDirection.InOut, 1, PipeTransmissionMode.Byte, PipeOptions.Asynchronous);
        await server.WaitForConnectionAsync(cancellationToken);
        await _volumes.AnswerAsync(server, () => _isAllowed);
    }

    /// <summary>Skips the first restart delay, and leaves the timeouts alone.</summary>
    private static ScaledTime QuickRestarts() => new(delay => delay == TimeSpan.FromSeconds(5) ? TimeSpan.Zero : delay);
}

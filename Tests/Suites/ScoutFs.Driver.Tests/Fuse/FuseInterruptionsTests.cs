using System;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.Fuse.Protocol;

namespace ScoutFs.Driver.Tests.Fuse;

/// <summary>Signals that callers get while they wait.</summary>
[Platform("Linux", Reason = "The state of a caller is read from /proc.")]
internal sealed class FuseInterruptionsTests
{
    // No system gives so high a number to a thread.
    private const uint EndedThread = int.MaxValue;
    private const ulong Unique = 8;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);

    private FakeRequest _request = null!;

    [SetUp]
    public void Prepare() => _request = new FakeRequest();

    [Test]
    public async Task Signal_OfACallerThatLives_EndsNothing([Values] bool isInOtherPidNamespace, [Values] bool writes)
    {
        Begin(isInOtherPidNamespace ? 0 : (uint)Environment.ProcessId, writes ? FuseOpcode.Write : FuseOpcode.Read);
        var lookedThrice = new TaskCompletionSource();
        int looks = 0;
        var interruptions = new FuseInterruptions(_ =>
        {
            if (++looks == 3)
                lookedThrice.SetResult();
            return _request;
        }, _ => false);
        interruptions.Add(Unique);
        await lookedThrice.Task.WaitAsync(WaitTimeout);
        Assert.That(_request.Interrupted.IsCancellationRequested, Is.False);
        _request.End();
    }

    [Test]
    public async Task Signal_OfACallerThatIsGone_EndsItsRequest()
    {
        Begin(EndedThread);
        new FuseInterruptions(Find, _ => false).Add(Unique);
        await WaitForEndAsync();
    }

    [Test]
    public async Task Signal_OfACallerInAnotherPidNamespace_EndsItsWaitForARecall()
    {
        Begin(0);
        _request.IsRecalling = true;
        new FuseInterruptions(Find, _ => false).Add(Unique);
        await WaitForEndAsync();
    }

    [Test]
    public async Task Signal_BeforeItsRequestWasRead_EndsItAllTheSame()
    {
        var looked = new TaskCompletionSource();
        var interruptions = new FuseInterruptions(unique =>
        {
            var found = Find(unique);
            _ = looked.TrySetResult();
            return found;
        }, _ => false);
        interruptions.Add(Unique);
        await looked.Task.WaitAsync(WaitTimeout);
        Begin(EndedThread);
        await WaitForEndAsync();
    }

    [TestCase("SigPnd:\t0000000000000000\nShdPnd:\t0000000000000100\n", ExpectedResult = false)]
    [TestCase("SigPnd:\t0000000000002000\n", ExpectedResult = false)]
    [TestCase("SigPnd:\t0000000000000100\n", ExpectedResult = true)]
    [TestCase("", ExpectedResult = true)]
    public bool Thread_WithKillPending_IsDying(string status) => FuseInterruptions.IsDying(status);

    [TestCase('D', 2, 0, 0, ExpectedResult = true)]
    [TestCase('D', 0, 2, 4, ExpectedResult = true)]
    [TestCase('D', 2, 4, 6, ExpectedResult = false)]
    [TestCase('S', 0, 2, 0, ExpectedResult = false)]
    public bool Thread_InterruptedByAnUnblockedSignal_IsSignaled(char state, int own, int shared, int blocked) =>
        FuseInterruptions.IsSignaled(
            $"Name:\tx\nState:\t{state}\nSigPnd:\t{own:x16}\nShdPnd:\t{shared:x16}\nSigBlk:\t{blocked:x16}\n");

    private void Begin(uint thread, FuseOpcode opcode = FuseOpcode.Read) =>
        _request.Begin(new FuseInHeader { Opcode = opcode, Unique = Unique, Pid = thread }, [], default);

    private FakeRequest? Find(ulong unique) => _request.Is(unique) ? _request : null;

    private async Task WaitForEndAsync()
    {
        var ended = new TaskCompletionSource();
        await using var registration = _request.Interrupted.Register(ended.SetResult);
        await ended.Task.WaitAsync(WaitTimeout);
    }
}

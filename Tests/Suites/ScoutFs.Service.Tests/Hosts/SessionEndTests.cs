using System;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Platform.Windows;

namespace ScoutFs.Service.Tests.Hosts;

/// <summary>As documented for HandlerRoutine: after CTRL_CLOSE_EVENT (2), CTRL_LOGOFF_EVENT (5) and CTRL_SHUTDOWN_EVENT
/// (6), Windows terminates the process when the handler returns.</summary>
[CancelAfter(60_000)]
public sealed class SessionEndTests
{
    [TestCase(2u, false)]
    [TestCase(5u, false)]
    [TestCase(6u, false)]
    [TestCase(6u, true)]
    public async Task Event_ThatEndsTheProcess_BlocksUntilTheUnmountIsDone(uint type, bool isServiceSession)
    {
        var unmounting = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var end = new SessionEnd(unmounting.SetResult, isServiceSession);
        var handler = new Thread(() => end.HandleConsoleEvent(type)) { IsBackground = true };
        handler.Start();
        await unmounting.Task.WaitAsync(TimeSpan.FromMinutes(1));
        while (handler.IsAlive && !handler.ThreadState.HasFlag(ThreadState.WaitSleepJoin))
            await Task.Delay(1);
        Assert.That(handler.IsAlive, "Windows would terminate the process now.");
        end.Dispose();
        Assert.That(handler.Join(TimeSpan.FromMinutes(1)), Is.True);
    }

    [TestCase(0u, false, ExpectedResult = false, Description = "Ctrl-C is for the next handler.")]
    [TestCase(5u, true, ExpectedResult = true, Description = "Services receive the logoff of every user.")]
    public bool Event_ThatDoesNotEndTheProcess_UnmountsNothing(uint type, bool isServiceSession)
    {
        using var end = new SessionEnd(static () => Assert.Fail("It unmounts."), isServiceSession);
        return end.HandleConsoleEvent(type);
    }
}

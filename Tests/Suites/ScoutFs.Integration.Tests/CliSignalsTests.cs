using System;
using System.Collections.Generic;
using System.IO;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Cli.Shared;

namespace ScoutFs.Integration.Tests;

/// <summary>Signals end commands as people expect, whether or not anybody reads what is said about it.</summary>
internal sealed class CliSignalsTests
{
    private readonly FakeTimeProvider _time = new();
    private CliConsole _console = null!;

    [SetUp]
    public void MakeConsole() => _console = new CliConsole(Stream.Null, TextWriter.Null, false, false, _time);

    [Test]
    public void Take_SecondInterrupt_IsTheSystems()
    {
        using var signals = new CliSignals(_console);
        Assert.That(Take(signals, PosixSignal.SIGINT), Is.True);
        Assert.That(signals.Token.IsCancellationRequested, Is.True);
        Assert.That(Take(signals, PosixSignal.SIGINT), Is.True, "One Ctrl-C may come twice.");
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.That(Take(signals, PosixSignal.SIGINT), Is.False);
    }

    [Test]
    public void Take_TerminalCloses_IsNeverASecondInterrupt()
    {
        var counts = new List<int>();
        _console.Interrupted = counts.Add;
        using var signals = new CliSignals(_console);
        foreach (var signal in (PosixSignal[])[PosixSignal.SIGHUP, PosixSignal.SIGHUP, PosixSignal.SIGTERM])
        {
            Assert.That(Take(signals, signal), Is.True);
            _time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.That(counts, Is.EqualTo(new[] { 1, 2 }));
    }

    [Test]
    public void EndSession_CommandWithSteps_IsInterruptedAndCancelled()
    {
        var counts = new List<int>();
        _console.Interrupted = counts.Add;
        using var signals = new CliSignals(_console);
        signals.EndSession();
        Assert.That((counts.Count, signals.Token.IsCancellationRequested), Is.EqualTo((1, true)));
    }

    [TestCase("SigIgn:\t0000000000001001", true)]
    [TestCase("SigIgn:\t0000000000001000", false)]
    [TestCase("State:\tR", false)]
    public void IsHangUpIgnored_StartedByNohup_IsTrue(string line, bool isIgnored) =>
        Assert.That(CliSignals.IsHangUpIgnored(["Name:\tscoutfs", line]), Is.EqualTo(isIgnored));

    [Test]
    public async Task Diagnostics_TerminalTakesNone_DoNotHoldUpTheEnd()
    {
        await using var terminal = new StoppedStream();
        await using var diagnostics = new CliDiagnostics(terminal);
        var writing = Task.Run(() => diagnostics.Write("a"u8));
        await terminal.Reached.WaitAsync(TimeSpan.FromMinutes(1));
        Assert.That(writing.IsCompleted, Is.False);
        diagnostics.Hurry();
        await writing.WaitAsync(TimeSpan.FromMinutes(1));
    }

    [Test]
    public void Diagnostics_TerminalIsClosed_AreDropped()
    {
        using var diagnostics = new CliDiagnostics(new ClosedTerminal());
        Assert.That(() => diagnostics.Write("a"u8), Throws.Nothing);
    }

    private static bool Take(CliSignals signals, PosixSignal signal)
    {
        var context = new PosixSignalContext(signal);
        signals.Take(context);
        return context.Cancel;
    }

    /// <summary>A terminal that was stopped by Ctrl-S.</summary>
    private sealed class StoppedStream : MemoryStream
    {
        private readonly TaskCompletionSource _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly ManualResetEventSlim _end = new();

        public Task Reached => _reached.Task;

        public override void Write(ReadOnlySpan<byte> buffer)
        {
            _ = _reached.TrySetResult();
            _end.Wait();
        }

        protected override void Dispose(bool isDisposing)
        {
            _end.Set();
            base.Dispose(isDisposing);
        }
    }

    /// <summary>A terminal whose window is gone.</summary>
    private sealed class ClosedTerminal : MemoryStream
    {
        public override void Write(ReadOnlySpan<byte> buffer) => throw new IOException("Input/output error");
    }
}

using System;
using System.IO;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.AdminApi;
using ScoutFs.Cli;
using ScoutFs.Cli.Shared;

namespace ScoutFs.Integration.Tests;

/// <summary>A command that goes on until it is interrupted; it runs inside the test program.</summary>
internal sealed class CliSession
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(3);

    private readonly Transcript _output = new();
    private readonly CliConsole _console;
    private readonly Task<int> _command;
    private int _countInterrupts;

    private CliSession(string[] args, Stream? output)
    {
        _console = new CliConsole(
            output ?? _output, TextWriter.Synchronized(new StreamWriter(_output) { AutoFlush = true, NewLine = "\n" }),
            isOutputTerminal: false, isErrorTerminal: false, TimeProvider.System);
        _command = Task.Run(() => Program.RunAsync(args, _console, CancellationToken.None));
    }

    /// <summary>Everything printed so far, output and diagnostics.</summary>
    public string Text => _output.Text;

    /// <summary>Starts a command.</summary>
    public static CliSession Start(params string[] args) => new(args, null);

    /// <summary>Starts a command whose output goes elsewhere than its diagnostics.</summary>
    public static CliSession StartOn(Stream output, params string[] args) => new(args, output);

    /// <summary>Waits until a text was printed; the test fails when the command ends without.</summary>
    public async Task WaitForAsync(string text)
    {
        var found = _output.WaitForAsync(text);
        _ = await Task.WhenAny(found, _command).WaitAsync(WaitTimeout);
        if (!found.IsCompleted)
            Assert.Fail($"The command ended without \"{text}\":\n{Text}");
    }

    /// <summary>Deletes what the node of a test's mount point has logged for root.</summary>
    public static void DeleteLog(string mountPoint)
    {
        const string Logs = "/var/log/scoutfs";
        if (!Environment.IsPrivilegedProcess || !Directory.Exists(Logs))
            return;
        foreach (string log in Directory.GetFiles(Logs, NodeSockets.NameOf(mountPoint) + "*"))
            File.Delete(log);
    }

    /// <summary>Ctrl-C.</summary>
    public void Interrupt() => _console.Interrupted!(++_countInterrupts);

    /// <summary>Waits for the end.</summary>
    /// <returns>The exit code.</returns>
    public Task<int> EndAsync() => _command.WaitAsync(WaitTimeout);

    /// <summary>Keeps what is written, and knows who waits for it.</summary>
    private sealed class Transcript : MemoryStream
    {
        private readonly StringBuilder _text = new();
        private string? _awaited;
        private TaskCompletionSource? _found;

        public string Text
        {
            get
            {
                lock (_text)
                    return _text.ToString();
            }
        }

        public Task WaitForAsync(string text)
        {
            lock (_text)
            {
                _awaited = text;
                _found = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                Look();
                return _found.Task;
            }
        }

        public override void Write(ReadOnlySpan<byte> buffer)
        {
            lock (_text)
            {
                _ = _text.Append(Encoding.UTF8.GetString(buffer));
                Look();
            }
        }

        public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

        public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken)
        {
            Write(buffer.AsSpan(offset, count));
            return Task.CompletedTask;
        }

        public override ValueTask WriteAsync(
            ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            Write(buffer.Span);
            return ValueTask.CompletedTask;
        }

        private void Look()
        {
            if (_awaited is not null && _text.ToString().Contains(_awaited, StringComparison.Ordinal))
                _ = _found!.TrySetResult();
        }
    }
}

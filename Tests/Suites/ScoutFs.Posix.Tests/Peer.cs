using System;
using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Reflection;
using System.Text;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Syscalls;

namespace ScoutFs.Posix.Tests;

/// <summary>
/// Another process, which makes system calls when it is told to: <see cref="PeerProgram"/>. Whatever might never return
/// belongs there: a process that waits can be named, and killed, and a thread of the tests cannot.
/// </summary>
internal sealed class Peer : IDisposable
{
    private readonly Process _process;
    private readonly BlockingCollection<string?> _answers = [];
    private string? _call;
    private bool _isDisposed;

    public Peer()
    {
        string program = Environment.ProcessPath!;
        var start = new ProcessStartInfo(program)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            StandardInputEncoding = Encoding.Latin1,
            StandardOutputEncoding = Encoding.Latin1,
        };
        // The tests may have been started as `dotnet TESTS.dll`.
        if (program.EndsWith("/dotnet", StringComparison.Ordinal))
            start.ArgumentList.Add(Assembly.GetExecutingAssembly().Location);
        start.ArgumentList.Add(PeerProgram.Verb);
        _process = Process.Start(start)!;
        _process.OutputDataReceived += (_, line) =>
        {
            // The end of the output may arrive during Dispose, and an exception here would end the test program.
            lock (_answers)
            {
                if (!_isDisposed)
                    _answers.Add(line.Data);
            }
        };
        _process.BeginOutputReadLine();
    }

    /// <summary>Seconds that a call may take.</summary>
    public int WaitTimeout { get; set; } = 60;

    /// <summary>Number of the process.</summary>
    public int Id => _process.Id;

    /// <summary>Ends the process, which closes all its files; one that still waits is killed.</summary>
    public void Dispose()
    {
        const int Milliseconds = 30_000;
        if (_isDisposed)
            return;
        lock (_answers)
            _isDisposed = true;
        if (!_process.HasExited)
            _process.StandardInput.Close();
        if (_call is not null || !_process.WaitForExit(Milliseconds))
            _process.Kill();
        // Not even that helps against some waits. They end with the mount.
        _ = _process.WaitForExit(Milliseconds);
        _process.Dispose();
        _answers.Dispose();
    }

    /// <summary>Makes a call and waits for what it returns.</summary>
    public Result Call(params object[] words) => Call(out _, words);

    /// <summary>Makes a call that returns text.</summary>
    public Result Call(out string text, params object[] words)
    {
        Begin(words);
        return End(out text);
    }

    /// <summary>Asks for a call, and does not wait for it.</summary>
    public void Begin(params object[] words)
    {
        string line = string.Join('\t', Array.ConvertAll(
            words, word => Convert.ToString(word, CultureInfo.InvariantCulture)));
        _call = (line.Length <= 40 ? line : line[..40]).Replace('\t', ' ');
        _process.StandardInput.WriteLine(line);
    }

    /// <summary>Waits for what a call returns; one that takes too long is a failure.</summary>
    public Result End(out string text)
    {
        if (!_answers.TryTake(out string? line, TimeSpan.FromSeconds(WaitTimeout)))
            Assert.Fail($"After {WaitTimeout} s {Describe()}.");
        if (line is null)
            Assert.Fail($"The other process has ended in `{_call}`.");
        _call = null;
        string[] words = line!.Split('\t', 3);
        text = words[2];
        return new Result(
            long.Parse(words[0], CultureInfo.InvariantCulture),
            (Errno)int.Parse(words[1], CultureInfo.InvariantCulture));
    }

    /// <summary>The same for a call that returns no text.</summary>
    public Result End() => End(out _);

    /// <summary>Waits for the end of the process; 128 and more is the signal that killed it.</summary>
    public int WaitForExit()
    {
        if (!_process.WaitForExit(TimeSpan.FromMinutes(2)))
            Assert.Fail($"After two minutes {Describe()}.");
        return _process.ExitCode;
    }

    /// <summary>Whether the call has returned.</summary>
    public bool HasAnswered => _answers.Count > 0;

    /// <summary>Whether the process is gone.</summary>
    public bool HasExited => _isDisposed || _process.HasExited;

    /// <summary>Kills the process, and does not wait for its end.</summary>
    public void BeginKill()
    {
        if (!_isDisposed)
            _process.Kill();
    }

    /// <summary>Kills the process, which must be gone within so many seconds.</summary>
    public void Kill(int seconds)
    {
        BeginKill();
        if (!_process.WaitForExit(seconds * 1000))
            Assert.Fail($"{seconds} s after SIGKILL {Describe()}.");
        _call = null;
    }

    /// <summary>Says what the process is doing, and where in the kernel it waits.</summary>
    private string Describe()
    {
        string folder = $"/proc/{Id}";
        try
        {
            string state = File.ReadAllText($"{folder}/stat").Split(')')[^1].Trim()[..1];
            return $"process {Id} still is in `{_call}` (state {state}, {File.ReadAllText($"{folder}/wchan")})";
        }
        catch (IOException)
        {
            return $"process {Id} has ended in `{_call}`";
        }
    }
}

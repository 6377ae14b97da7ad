using System;
using System.Collections.Generic;
using System.ComponentModel;
using System.Diagnostics;
using System.IO;
using System.Linq;
using ScoutFs.Soak.Mounted;

namespace ScoutFs.Soak.Archiver.Property;

/// <summary>A running program whose arguments are byte strings and whose output goes to a file.</summary>
internal sealed class LoggedProcess : IDisposable
{
    private const int SigTerm = 15;
    private const int TailLines = 8;
    private const int PollMs = 10;

    private readonly Process _process;
    private readonly string _log;

    /// <summary>Starts it. It dies with the calling thread.</summary>
    public LoggedProcess(string log, string program, IEnumerable<string> arguments)
    {
        _log = log;
        string words = string.Join(' ', arguments.Select(ByteStrings.Quote));
        Command = $"{Path.GetFileName(program)} {words}";
        string script = $"exec \"$0\" {words} >\"$1\" 2>&1 </dev/null";
        _process = Process.Start("setpriv", ["--pdeathsig", "KILL", "bash", "-c", script, program, log]);
    }

    public string Command { get; }

    public bool HasExited => _process.HasExited;

    /// <summary>What it has printed.</summary>
    public string Output => File.Exists(_log) ? File.ReadAllText(_log) : "";

    /// <summary>Waits for its end, and returns its output.</summary>
    /// <param name="statuses">The exit statuses that are allowed; none: 0.</param>
    /// <exception cref="SoakFailure">Its exit status is another one, or it printed a raw escape character.</exception>
    public string Finish(params int[] statuses)
    {
        _process.WaitForExit();
        if (!statuses.DefaultIfEmpty(0).Contains(_process.ExitCode))
            throw new SoakFailure(DescribeExit());
        string output = Output;
        return output.Contains('\x1b', StringComparison.Ordinal)
            ? throw new SoakFailure($"{Command} printed a file name without escaping it; see {_log}.")
            : output;
    }

    /// <summary>Waits for the end of a command that may fail, though not crash.</summary>
    /// <param name="statuses">The exit statuses that are allowed beside 0 and 1.</param>
    public CommandResult Conclude(params int[] statuses)
    {
        string output = Finish([0, 1, .. statuses]);
        return new CommandResult(_process.ExitCode, output, DescribeExit());
    }

    /// <summary>The exit status and last output of a program that has exited.</summary>
    public string DescribeExit() => $"{Command} exited with status {_process.ExitCode}:\n"
        + string.Join('\n', Output.Replace('\x1b', '?').TrimEnd().Split('\n').TakeLast(TailLines));

    /// <summary>Waits until a condition is true or the program has exited.</summary>
    public void WaitUntil(Func<bool> condition, int pollMs = PollMs)
    {
        while (!condition() && !_process.WaitForExit(pollMs))
        {
        }
    }

    /// <summary>Waits until it has used more CPU time, which measures its progress whatever the host's load.</summary>
    public void WaitForWork(TimeSpan work)
    {
        var end = ReadCpuTime() + work;
        WaitUntil(() => ReadCpuTime() >= end);
    }

    /// <summary>Sends SIGTERM, and waits for its end.</summary>
    public void Stop()
    {
        if (!HasExited)
            _ = Programs.Kill(_process.Id, SigTerm);
        _process.WaitForExit();
    }

    /// <summary>Sends SIGKILL.</summary>
    public void Kill() => _process.Kill();

    /// <summary>Kills it, and waits for its end.</summary>
    public void Dispose()
    {
        Kill();
        _process.WaitForExit();
    }

    private TimeSpan ReadCpuTime()
    {
        try
        {
            _process.Refresh();
            return _process.TotalProcessorTime;
        }
        catch (Exception exception) when (exception is InvalidOperationException or Win32Exception)
        {
            // It has exited.
            return TimeSpan.Zero;
        }
    }
}

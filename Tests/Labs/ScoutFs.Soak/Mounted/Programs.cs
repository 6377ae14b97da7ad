using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Runtime.InteropServices;
using System.Text;
using System.Threading;

namespace ScoutFs.Soak.Mounted;

/// <summary>Real programs, each with what it starts in a group of its own, so that all can be killed at once.</summary>
internal sealed partial class Programs
{
    private const int SigKill = 9;
    private const int TailLines = 20;

    private readonly Lock _lock = new();
    private readonly HashSet<int> _groups = [];
    private bool _isKilled;

    /// <summary>A program that runs for longer counts as hung.</summary>
    public TimeSpan WaitTimeout { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>A program of the product, built beside this one.</summary>
    public static string Find(string project, string name)
    {
        string path = Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, $"../../{project}/release/{name}"));
        return File.Exists(path)
            ? path
            : throw new SoakFailure($"{path} is missing. \"dotnet run build.cs build\" makes it.");
    }

    /// <summary>Runs a program to its end.</summary>
    /// <returns>What it printed, errors included.</returns>
    /// <exception cref="ProgramFailure">It ended with an error, or was killed.</exception>
    /// <exception cref="SoakFailure">It did not end.</exception>
    public string Run(string program, params string[] arguments)
    {
        var output = new StringBuilder();
        Follow(line => output.Append(line).Append('\n'), program, arguments);
        return output.ToString();
    }

    /// <summary>Runs a program to its end and hands over every line that it prints.</summary>
    public void Follow(Action<string> onLine, string program, params string[] arguments)
    {
        using var process = Start(program, arguments);
        bool hangs = false;
        using var watch = new Timer(
            _ =>
            {
                hangs = true;
                _ = Kill(-process.Id, SigKill);
            },
            null,
            WaitTimeout,
            Timeout.InfiniteTimeSpan);
        var tail = new Queue<string>();
        while (process.StandardOutput.ReadLine() is { } line)
        {
            onLine(line);
            tail.Enqueue(line);
            if (tail.Count > TailLines)
                _ = tail.Dequeue();
        }

        process.WaitForExit();
        lock (_lock)
            _ = _groups.Remove(process.Id);
        string command = $"{program} {string.Join(' ', arguments)}";
        if (hangs)
            throw new SoakFailure($"{command} did not end within {WaitTimeout.TotalMinutes} minutes.");
        if (process.ExitCode != 0)
        {
            throw new ProgramFailure($"{command} ended with {process.ExitCode}:\n{string.Join('\n', tail)}")
            {
                ExitCode = process.ExitCode,
            };
        }
    }

    /// <summary>Kills all programs that run, at once; later ones do not start until <see cref="Revive"/>.</summary>
    public void KillAll()
    {
        lock (_lock)
        {
            _isKilled = true;
            foreach (int group in _groups)
                _ = Kill(-group, SigKill);
        }
    }

    /// <summary>Programs may start again.</summary>
    public void Revive()
    {
        lock (_lock)
            _isKilled = false;
    }

    /// <summary>Sends a signal to a process, or, below zero, to a group.</summary>
    [LibraryImport("libc", EntryPoint = "kill")]
    public static partial int Kill(int process, int signal);

    private Process Start(string program, string[] arguments)
    {
        lock (_lock)
        {
            if (_isKilled)
                throw new ProgramFailure($"{program} was killed before it began.");

            // setsid becomes the shell, which becomes the program: one process, and the leader of its group.
            var start = new ProgramStart(program, arguments);
            var process = Process.Start(start.ToStartInfo())
                ?? throw new SoakFailure($"{program} does not start.");
            process.StandardInput.Close();
            _ = _groups.Add(process.Id);
            return process;
        }
    }

    private sealed record ProgramStart(string Program, string[] Arguments)
    {
        public ProcessStartInfo ToStartInfo()
        {
            string[] shell = ["bash", "-c", "exec \"$@\" 2>&1", "bash", Program, .. Arguments];
            var start = new ProcessStartInfo("setsid", shell)
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                StandardOutputEncoding = Encoding.UTF8,
                WorkingDirectory = Path.GetTempPath(),
            };

            // What is compared must not depend on who runs it.
            start.Environment["LC_ALL"] = "C";
            start.Environment["GIT_CONFIG_GLOBAL"] = "/dev/null";
            start.Environment["GIT_CONFIG_SYSTEM"] = "/dev/null";
            return start;
        }
    }
}

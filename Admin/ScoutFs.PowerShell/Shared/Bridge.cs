using System;
using System.ComponentModel;
using System.Diagnostics;
using System.IO;
using System.Text;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.PowerShell.Shared;

/// <summary>The program <c>scoutfs admin-bridge</c>, which does what cmdlets ask for, one request at a time.</summary>
/// <remarks>It ends with its input, and so with the process of PowerShell.</remarks>
internal sealed class Bridge : IDisposable
{
    // It stops cleanly; only one that hangs is ended.
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(10);

    // What it has said is there at once, unless another program goes on with its standard error.
    private static readonly TimeSpan Drain = TimeSpan.FromSeconds(1);

    private readonly Process _process;
    private readonly StreamReader _answers;
    private readonly StringBuilder _lastWords = new();
    private readonly ManualResetEventSlim _isSilent = new();

    private Bridge(Process process)
    {
        _process = process;
        _answers = new StreamReader(process.StandardOutput.BaseStream, Encoding.UTF8);
        process.ErrorDataReceived += (_, line) =>
        {
            lock (_lastWords)
                _ = _lastWords.AppendLine(line.Data);
            if (line.Data is null)
                _isSilent.Set();
        };
        process.BeginErrorReadLine();
    }

    /// <summary>Starts the program.</summary>
    /// <exception cref="ScoutFsException">It cannot be started.</exception>
    public static Bridge Start(string program)
    {
        try
        {
            // Without a window it has a console of its own on Windows, and is not interrupted with PowerShell.
            return new Bridge(Process.Start(new ProcessStartInfo(program, "admin-bridge")
            {
                UseShellExecute = false,
                CreateNoWindow = true,
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!);
        }
        catch (Win32Exception exception)
        {
            // Its own message names the program again.
            string reason = new Win32Exception(exception.NativeErrorCode).Message;
            throw new ScoutFsException(
                "ProgramNotFound", $"The program {program}, which does the work, cannot be started: {reason}.");
        }
    }

    /// <summary>Sends a request.</summary>
    public void Send(byte[] line)
    {
        try
        {
            _process.StandardInput.BaseStream.Write(line, 0, line.Length);
            _process.StandardInput.BaseStream.Flush();
        }
        catch (IOException)
        {
            // It has ended, which reading finds.
        }
    }

    /// <summary>Waits for the next part of the answer.</summary>
    /// <exception cref="ScoutFsException">The program has ended.</exception>
    public Json Read()
    {
        if (_answers.ReadLine() is { } line)
            return Json.Parse(line);
        string how = _process.WaitForExit((int)WaitTimeout.TotalMilliseconds) ? $"ended with code {_process.ExitCode}"
            : "closed its output";
        _ = _isSilent.Wait(Drain);
        lock (_lastWords)
        {
            throw new ScoutFsException(
                "ProgramEnded", $"The program scoutfs has {how} before it was done. {_lastWords}".Trim());
        }
    }

    /// <summary>Interrupts what is being done, and ends the program. Any thread; returns at once.</summary>
    public void Dispose()
    {
        try
        {
            _process.StandardInput.BaseStream.Close();
        }
        catch (IOException)
        {
            // Closed by its other end.
        }

        _ = Task.Run(() =>
        {
            if (!_process.WaitForExit((int)WaitTimeout.TotalMilliseconds))
                _process.Kill();
        });
    }
}

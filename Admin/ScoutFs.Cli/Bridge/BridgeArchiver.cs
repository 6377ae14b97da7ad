using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.ComponentModel;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Mounts;

namespace ScoutFs.Cli.Bridge;

/// <summary>Runs <c>scoutfs-archiver</c> for a cmdlet.</summary>
internal static class BridgeArchiver
{
    private const int ExitUsage = 64;

    /// <summary>Runs one command with --json. Its messages become notes, or the error if it fails after them.</summary>
    /// <param name="words">Its arguments.</param>
    /// <param name="output">Receives notes and the failure.</param>
    /// <param name="answer">Receives each line of JSON.</param>
    /// <param name="cancellationToken">Kills the archiver, which is safe at any point.</param>
    /// <returns>False if a failure was written.</returns>
    public static async Task<bool> RunAsync(
        IEnumerable<string> words, BridgeOutput output, Action<string> answer, CancellationToken cancellationToken)
    {
        using var process = Start(words, output);
        if (process is null)
            return false;
        var messages = new ConcurrentQueue<string>();
        process.ErrorDataReceived += (_, line) =>
        {
            if (!string.IsNullOrEmpty(line.Data))
                messages.Enqueue(line.Data);
        };
        process.BeginErrorReadLine();
        process.StandardInput.Close();
        bool hasAnswered = false;
        await using (cancellationToken.Register(process.Kill))
        {
            while (await process.StandardOutput.ReadLineAsync(CancellationToken.None) is { } line)
            {
                WriteNotes();
                answer(line);
                hasAnswered = true;
            }

            await process.WaitForExitAsync(CancellationToken.None);
        }

        cancellationToken.ThrowIfCancellationRequested();

        // Per-file failures and an unhealthy status are reported in the JSON output.
        if (process.ExitCode == 0 || (process.ExitCode == 1 && hasAnswered && messages.IsEmpty))
        {
            WriteNotes();
            return true;
        }

        output.Fail(
            process.ExitCode == ExitUsage ? "Invalid" : "Failed",
            messages.IsEmpty ? $"scoutfs-archiver exited with status {process.ExitCode}." : string.Join(' ', messages));
        return false;

        void WriteNotes()
        {
            while (messages.TryDequeue(out string? message))
                output.Note(message);
        }
    }

    private static Process? Start(IEnumerable<string> words, BridgeOutput output)
    {
        string name = OperatingSystem.IsWindows() ? "scoutfs-archiver.exe" : "scoutfs-archiver";
        string? searchPath = Environment.GetEnvironmentVariable("PATH");
        string program = DaemonPath.ListPlaces(AppContext.BaseDirectory, "ScoutFs.Archiver", name, searchPath)
            .FirstOrDefault(File.Exists) ?? Path.Combine(AppContext.BaseDirectory, name);
        try
        {
            return Process.Start(new ProcessStartInfo(program, words)
            {
                CreateNoWindow = true,
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                StandardOutputEncoding = Encoding.UTF8,
                StandardErrorEncoding = Encoding.UTF8,
            });
        }
        catch (Win32Exception exception)
        {
            output.Fail(
                "ProgramNotFound",
                $"{program} cannot be started: {new Win32Exception(exception.NativeErrorCode).Message}. Install it "
                + "next to scoutfs, or in PATH.");
            return null;
        }
    }
}

using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Platform.Processes;

namespace ScoutFs.WebConsole.Readings;

/// <summary>A command of the product with <c>--json</c>, as a source.</summary>
/// <remarks>It runs as a child process, which can be killed if it hangs, and which alone reads the stores' keys.
/// </remarks>
/// <param name="Program">The path of the program.</param>
/// <param name="Words">Its arguments.</param>
public sealed record JsonCommand(string Program, IReadOnlyList<string> Words)
{
    private const int MaxErrorLines = 5;

    private static readonly JsonSerializerOptions Options =
        new() { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower };

    /// <summary>The command line without <c>--json</c>.</summary>
    public string Text => Shell.Join([Path.GetFileNameWithoutExtension(Program), .. Words]);

    /// <summary>For a command that prints one document.</summary>
    public Source<T> AsDocument<T>(TimeSpan interval)
        where T : class => new(Text, interval, (report, end) => RunAsync(
            async output => await output.ReadToEndAsync(end) is { Length: > 0 } text
                ? (JsonSerializer.Deserialize<T>(text, Options), false)
                : (null, false),
            report,
            end));

    /// <summary>For a command that prints an object on each line.</summary>
    /// <param name="interval">As for a source.</param>
    /// <param name="limit">The number of lines that are kept.</param>
    /// <param name="keepsLast">Those are the last ones. Otherwise the command is ended after the first ones.</param>
    public Source<IReadOnlyList<T>> AsLines<T>(TimeSpan interval, int limit, bool keepsLast = false) =>
        new(Text, interval, (report, end) => RunAsync<IReadOnlyList<T>>(
            async output =>
            {
                var lines = new Queue<string>();
                while ((keepsLast || lines.Count < limit) && await output.ReadLineAsync(end) is { } line)
                {
                    lines.Enqueue(line);
                    if (lines.Count > limit)
                        _ = lines.Dequeue();
                }

                bool isCut = !keepsLast && lines.Count == limit;
                return ([.. lines.Select(line => JsonSerializer.Deserialize<T>(line, Options)!)], isCut);
            },
            report,
            end));

    private static async Task<string> ReadErrorsAsync(StreamReader errors, Action<string> report)
    {
        var lines = new Queue<string>();
        while (await errors.ReadLineAsync() is { } line)
        {
            string text = line.TrimStart(MarkedErrors.Mark, MarkedErrors.ProgressMark);
            if (text.Length == 0)
                continue;
            report(text);
            if (line[0] != MarkedErrors.ProgressMark)
                lines.Enqueue(text);
            if (lines.Count > MaxErrorLines)
                _ = lines.Dequeue();
        }

        return string.Join(' ', lines);
    }

    private async Task<Answer<T>> RunAsync<T>(
        Func<StreamReader, Task<(T? Value, bool IsCut)>> read, Action<string> report, CancellationToken end)
        where T : class
    {
        var start = new ProcessStartInfo(Program, [.. Words, "--json"])
        {
            CreateNoWindow = true,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardOutputEncoding = Encoding.UTF8,
            StandardErrorEncoding = Encoding.UTF8,
            WorkingDirectory = AppContext.BaseDirectory,
        };
        MarkedErrors.Request(start);
        using var process = Process.Start(start)!;
        process.StandardInput.Close();
        var errors = ReadErrorsAsync(process.StandardError, report);
        try
        {
            await using var killing = end.Register(process.Kill);
            var (value, isCut) = await read(process.StandardOutput);
            if (isCut)
                return new(value);
            await process.WaitForExitAsync(CancellationToken.None);
            end.ThrowIfCancellationRequested();

            // An unhealthy status and a missing file have status 1, and are described in the output.
            bool hasOutput = value is not (null or System.Collections.ICollection { Count: 0 });
            if (process.ExitCode == 0 || (process.ExitCode == 1 && hasOutput && await errors is ""))
                return new(value);
            return new(
                hasOutput ? value : null,
                await errors is { Length: > 0 } text ? text : $"It exited with status {process.ExitCode}.");
        }
        finally
        {
            process.Kill();
            await process.WaitForExitAsync(CancellationToken.None);
            _ = await errors;
        }
    }
}

using System.Diagnostics;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Cli.Shared;

/// <summary>Runs other programs for their output.</summary>
internal static class CliPrograms
{
    /// <summary>Runs a program, and returns its output, its errors and its exit code.</summary>
    public static async Task<string> RunAsync(string[] command, CancellationToken cancellationToken)
    {
        var start = CliSearchPath.StartOf(command);
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;
        using var process = Process.Start(start)!;
        process.StandardInput.Close();
        await using var kill = cancellationToken.Register(process.Kill);
        string[] texts = await Task.WhenAll(
            process.StandardOutput.ReadToEndAsync(CancellationToken.None),
            process.StandardError.ReadToEndAsync(CancellationToken.None));
        await process.WaitForExitAsync(cancellationToken);
        return string.Concat(texts) + (process.ExitCode == 0 ? "" : $"exit code {process.ExitCode}\n");
    }
}

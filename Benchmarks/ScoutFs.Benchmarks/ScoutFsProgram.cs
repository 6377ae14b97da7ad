using System;
using System.Diagnostics;
using System.IO;
using System.Threading.Tasks;

namespace ScoutFs.Benchmarks;

/// <summary>The latest Release build of <c>scoutfs</c>, for end-to-end measurements.</summary>
internal static class ScoutFsProgram
{
    /// <summary>The program's path; the file may not exist.</summary>
    public static string Path { get; } =
        System.IO.Path.Combine(FindRoot(), "artifacts", "bin", "ScoutFs.Cli", "release", "scoutfs");

    /// <summary>Runs the program and waits for it to exit.</summary>
    /// <exception cref="InvalidOperationException">The program failed.</exception>
    public static async Task RunAsync(params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(Path, arguments) { RedirectStandardOutput = true })!;
        _ = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        if (process.ExitCode != 0)
            throw new InvalidOperationException($"{string.Join(' ', arguments)} ended with {process.ExitCode}.");
    }

    private static string FindRoot()
    {
        var directory = new DirectoryInfo(AppContext.BaseDirectory);
        while (directory is not null
            && !File.Exists(System.IO.Path.Combine(directory.FullName, "ScoutFs.Windows.sln")))
        {
            directory = directory.Parent;
        }

        return directory?.FullName ?? AppContext.BaseDirectory;
    }
}

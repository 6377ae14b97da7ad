namespace ScoutFs.Cli.Shared;

/// <summary>The exit codes that all commands share, besides 0 and 1.</summary>
internal static class CliExitCodes
{
    /// <summary>Exit code for a usage error: EX_USAGE from sysexits.h.</summary>
    public const int Usage = 64;

    /// <summary>Exit code for an interrupted command: 128 + SIGINT, as in shells.</summary>
    public const int Interrupted = 130;

    /// <summary>Exit code when the reader of standard output has closed the pipe: 128 + SIGPIPE.</summary>
    public const int BrokenPipe = 141;
}

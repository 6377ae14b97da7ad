using System;

namespace ScoutFs.Hosting;

/// <summary>An error that the user can act on. The message is a full sentence.</summary>
public sealed class NodeException : Exception
{
    /// <summary>Creates the exception with its final message.</summary>
    public NodeException(string message, int exitCode = ExitCodes.Failed, Exception? inner = null)
        : base(message, inner) => ExitCode = exitCode;

    /// <summary>The exit code of the daemon.</summary>
    public int ExitCode { get; }
}

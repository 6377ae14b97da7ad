using System;

namespace ScoutFs.Hosting;

/// <summary>Something the user must know and can do something about; the message is a full sentence.</summary>
public sealed class NodeException : Exception
{
    /// <summary>Made where the sentence can be written.</summary>
    public NodeException(string message, int exitCode = ExitCodes.Failed, Exception? inner = null)
        : base(message, inner) => ExitCode = exitCode;

    /// <summary>How the program ends.</summary>
    public int ExitCode { get; }
}

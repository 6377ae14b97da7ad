using System;

namespace ScoutFs.Cli.Shared;

/// <summary>A failure of a command that mirrors Linux scoutfs(8). Our advice is printed first, and the Linux message
/// last, where scripts expect it.</summary>
internal sealed class LinuxFailureException : Exception
{
    /// <summary>Creates the exception.</summary>
    /// <param name="errno">The Linux errno.</param>
    /// <param name="line">The message that Linux scoutfs prints before the final errno line, or empty.</param>
    /// <param name="advice">The problem and the next step, in full sentences, or empty.</param>
    public LinuxFailureException(int errno, string line, string advice = "")
        : base(line)
    {
        Errno = errno;
        Advice = advice;
    }

    /// <summary>The Linux errno.</summary>
    public int Errno { get; }

    /// <summary>The problem and the next step, or empty.</summary>
    public string Advice { get; }
}

/// <summary>A usage error: the arguments parse, but are inconsistent.</summary>
internal sealed class CliUsageException : Exception
{
    /// <summary>Creates the exception.</summary>
    /// <param name="message">The error message, without the command's name.</param>
    public CliUsageException(string message)
        : base(message)
    {
    }
}

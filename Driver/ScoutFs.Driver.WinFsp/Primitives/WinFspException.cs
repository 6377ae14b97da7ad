using System;

namespace ScoutFs.Driver.WinFsp.Primitives;

/// <summary>A mount failed to start. The message is suitable for display to the user.</summary>
public sealed class WinFspException : Exception
{
    /// <summary>Creates the exception.</summary>
    /// <param name="message">What happened, to what, and what to do.</param>
    public WinFspException(string message)
        : base(message)
    {
    }

    /// <summary>Creates the exception with its cause.</summary>
    public WinFspException(string message, Exception innerException)
        : base(message, innerException)
    {
    }

    /// <summary>Not used.</summary>
    public WinFspException()
    {
    }
}

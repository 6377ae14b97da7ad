using System;

namespace ScoutFs.Driver.Fuse.Primitives;

/// <summary>A mount or unmount failed. The message is a full sentence for the user.</summary>
public sealed class FuseException : Exception
{
    /// <summary>Creates the exception.</summary>
    /// <param name="message">The object, the cause and the next step.</param>
    public FuseException(string message)
        : base(message)
    {
    }

    /// <summary>Creates the exception with its cause.</summary>
    public FuseException(string message, Exception innerException)
        : base(message, innerException)
    {
    }

    /// <summary>Not used.</summary>
    public FuseException()
    {
    }
}

using System;

namespace ScoutFs.Volume.Primitives;

/// <summary>An offline operation failed. The message is a complete sentence for the user.</summary>
/// <remarks>
/// Offline tools are not on a hot path, so they use exceptions to carry the message to the front end, which prints it
/// and maps <see cref="Error"/>. The engine returns error codes instead.
/// </remarks>
public sealed class VolumeException : Exception
{
    /// <summary>Creates the exception.</summary>
    /// <param name="error">The code, for exit codes and <c>--json</c>.</param>
    /// <param name="message">The failure, the affected object and the next step.</param>
    /// <param name="fault">The corruption that caused the failure, if any.</param>
    public VolumeException(FsError error, string message, Corruption fault = default)
        : base(message)
    {
        Error = error;
        Fault = fault;
    }

    /// <summary>Creates the exception with a default message.</summary>
    public VolumeException()
        : this(FsError.Io, FsErrorTable.TextOf(FsError.Io))
    {
    }

    /// <summary>Creates the exception with a message.</summary>
    public VolumeException(string message)
        : this(FsError.Io, message)
    {
    }

    /// <summary>Creates the exception with a message and its cause.</summary>
    public VolumeException(string message, Exception innerException)
        : base(message, innerException) => Error = FsError.Io;

    /// <summary>The error code.</summary>
    public FsError Error { get; }

    /// <summary>The corruption that caused the failure, if any.</summary>
    public Corruption Fault { get; }
}

using System.IO;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Shared;

/// <summary>An export failed to create a path or set its attributes.</summary>
/// <remarks>A fatal error, such as ENOSPC, aborts the export. Any other error skips the path.</remarks>
internal sealed class ExportException : IOException
{
    /// <summary>Creates the exception.</summary>
    public ExportException(string message, FsError error, bool isFatal = false)
        : base(message)
    {
        Error = error;
        IsFatal = isFatal;
    }

    /// <summary>The error code.</summary>
    public FsError Error { get; }

    /// <summary>The export cannot continue.</summary>
    public bool IsFatal { get; }
}

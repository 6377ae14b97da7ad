using System.IO;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Shared;

/// <summary>A source path of an import cannot be read.</summary>
internal sealed class ImportException : IOException
{
    /// <summary>Creates the exception.</summary>
    public ImportException(FsError error, string message)
        : base(message) => Error = error;

    /// <summary>The error code.</summary>
    public FsError Error { get; }
}

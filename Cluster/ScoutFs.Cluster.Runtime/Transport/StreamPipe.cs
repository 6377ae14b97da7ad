using System.IO;
using System.IO.Pipelines;

namespace ScoutFs.Cluster.Runtime.Transport;

/// <summary>Wraps an outgoing connection in the same interface as incoming ones.</summary>
/// <param name="stream">The connection; the caller keeps ownership.</param>
internal sealed class StreamPipe(Stream stream) : IDuplexPipe
{
    /// <inheritdoc/>
    public PipeReader Input { get; } = PipeReader.Create(stream, new StreamPipeReaderOptions(leaveOpen: true));

    /// <inheritdoc/>
    public PipeWriter Output { get; } = PipeWriter.Create(stream, new StreamPipeWriterOptions(leaveOpen: true));
}

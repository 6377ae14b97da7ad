using System.IO;
using System.IO.Pipelines;

namespace ScoutFs.Cluster.Grpc.Transport;

/// <summary>A connection that this node has made, in the form of those that come in.</summary>
/// <param name="stream">The connection; stays the caller's.</param>
internal sealed class StreamPipe(Stream stream) : IDuplexPipe
{
    /// <inheritdoc/>
    public PipeReader Input { get; } = PipeReader.Create(stream, new StreamPipeReaderOptions(leaveOpen: true));

    /// <inheritdoc/>
    public PipeWriter Output { get; } = PipeWriter.Create(stream, new StreamPipeWriterOptions(leaveOpen: true));
}

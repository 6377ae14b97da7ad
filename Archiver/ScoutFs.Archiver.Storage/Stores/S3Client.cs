using System.Threading.Tasks;
using Amazon.Runtime;
using Amazon.Runtime.Internal;
using Amazon.S3;

namespace ScoutFs.Archiver.Stores;

/// <summary>The SDK's client, except that the signature of a large upload covers its Content-MD5 in place of a second
/// SHA-256 of the body. That hash is a third of the CPU time of an upload. Thread-safe.</summary>
internal sealed class S3Client(AWSCredentials credentials, AmazonS3Config configuration)
    : AmazonS3Client(credentials, configuration)
{
    /// <summary>Shorter bodies are always signed.</summary>
    public const int MinUnsignedBytes = 256 << 10;

    private const string Unsigned = "UNSIGNED-PAYLOAD";

    /// <inheritdoc/>
    protected override void CustomizeRuntimePipeline(RuntimePipeline pipeline)
    {
        base.CustomizeRuntimePipeline(pipeline);
        pipeline.AddHandlerBefore<RetryHandler>(new PayloadSigning());
    }

    // The SDK's own option is only for HTTPS, because it does not require Content-MD5.
    private sealed class PayloadSigning : PipelineHandler
    {
        // A bucket policy, or the service, has refused an unsigned body and taken the signed one.
        private volatile bool _isRequired;

        public override async Task<T> InvokeAsync<T>(IExecutionContext executionContext)
        {
            var request = executionContext.RequestContext.Request;
            if (_isRequired || request.ContentStream is not { CanSeek: true, Length: >= MinUnsignedBytes } body
                || !request.Headers.ContainsKey("Content-MD5"))
                return await base.InvokeAsync<T>(executionContext);
            long start = body.Position;
            try
            {
                request.PrecomputedContentSha256 = Unsigned;
                return await base.InvokeAsync<T>(executionContext);
            }
            catch (AmazonS3Exception exception) when ((int)exception.StatusCode is 400 or 403 or 501)
            {
                (request.PrecomputedContentSha256, body.Position) = (null, start);
                executionContext.RequestContext.IsSigned = false;
                var response = await base.InvokeAsync<T>(executionContext);
                _isRequired = true;
                return response;
            }
        }
    }
}

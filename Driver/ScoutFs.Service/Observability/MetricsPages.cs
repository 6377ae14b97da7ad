using System.Threading.Tasks;
using Microsoft.AspNetCore.Http;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Hosting;
using ScoutFs.Service.Lifecycle;

namespace ScoutFs.Service.Observability;

/// <summary>Answers <c>/healthz</c> and <c>/metrics</c>, for the admin socket and the metrics listener.</summary>
internal sealed class MetricsPages(VolumeNode node, NodeMetrics metrics) : IMetricsPages
{
    /// <summary>Answers <c>/healthz</c>.</summary>
    public Task AnswerHealthAsync(HttpContext context)
    {
        var (state, message) = node.Condition;
        context.Response.StatusCode = state == NodeState.Mounted && message.Length == 0
            ? StatusCodes.Status200OK
            : StatusCodes.Status503ServiceUnavailable;
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync(
            $"{state.ToString().ToLowerInvariant()}\n{message}".TrimEnd() + "\n", context.RequestAborted);
    }

    /// <summary>Answers <c>/metrics</c>.</summary>
    public async Task AnswerMetricsAsync(HttpContext context)
    {
        string text = await metrics.ToTextAsync(context.RequestAborted);
        context.Response.ContentType = MetricsText.ContentType;
        await context.Response.WriteAsync(text, context.RequestAborted);
    }
}

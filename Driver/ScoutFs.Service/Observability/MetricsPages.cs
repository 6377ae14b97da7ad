using System.Linq;
using System.Threading.Tasks;
using Microsoft.AspNetCore.Http;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Hosting;
using ScoutFs.Service.Lifecycle;

namespace ScoutFs.Service.Observability;

/// <summary>Answers <c>/healthz</c> and <c>/metrics</c>, for the admin socket and the metrics listener.</summary>
internal sealed class MetricsPages(VolumeNode node, NodeMetrics metrics) : IMetricsPages
{
    /// <summary>Answers <c>/healthz</c> on TCP. It has codes instead of the message, which may name files.</summary>
    public Task AnswerHealthAsync(HttpContext context)
    {
        var (state, message) = node.Condition;
        if (message.Length == 0)
            return WriteHealthAsync(context, state, "");
        var codes = node.Problems.Select(static problem => problem.Code);
        if (node.Mount?.IsFrozen == true)
            codes = codes.Prepend("frozen");
        return WriteHealthAsync(
            context,
            state,
            $"{string.Join(", ", codes.Distinct().DefaultIfEmpty("mount"))}: run \"scoutfs status\" for details.");
    }

    /// <summary>Answers <c>/healthz</c> on the admin socket.</summary>
    public Task AnswerDetailedHealthAsync(HttpContext context)
    {
        var (state, message) = node.Condition;
        return WriteHealthAsync(context, state, message);
    }

    /// <summary>Answers <c>/metrics</c>.</summary>
    public async Task AnswerMetricsAsync(HttpContext context)
    {
        string text = await metrics.ToTextAsync(context.RequestAborted);
        context.Response.ContentType = MetricsText.ContentType;
        await context.Response.WriteAsync(text, context.RequestAborted);
    }

    private static Task WriteHealthAsync(HttpContext context, NodeState state, string reason)
    {
        context.Response.StatusCode = state == NodeState.Mounted && reason.Length == 0
            ? StatusCodes.Status200OK
            : StatusCodes.Status503ServiceUnavailable;
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync(
            $"{state.ToString().ToLowerInvariant()}\n{reason}".TrimEnd() + "\n", context.RequestAborted);
    }
}

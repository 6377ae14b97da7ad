using System;
using System.Collections.Generic;
using System.Diagnostics.Metrics;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.AspNetCore.Http;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Hosting;

namespace ScoutFs.Archiver.Hosting;

/// <summary>Answers <c>/healthz</c> and <c>/metrics</c>.</summary>
/// <remarks>Every local user may be able to connect, so no response has a file name.</remarks>
/// <param name="readMetrics">The current metrics.</param>
/// <param name="findProblem">Why the archiver is unhealthy; null when it is healthy.</param>
internal sealed class ArchiverPages(Func<IEnumerable<Metric>> readMetrics, Func<string?> findProblem) : IMetricsPages
{
    /// <inheritdoc/>
    public Task AnswerHealthAsync(HttpContext context)
    {
        string? problem = findProblem();
        if (problem is not null)
            context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        return WriteAsync(context, (problem ?? "healthy") + "\n");
    }

    /// <inheritdoc/>
    public async Task AnswerMetricsAsync(HttpContext context) =>
        await WriteAsync(context, await ToTextAsync(readMetrics(), context.RequestAborted));

    private static Task WriteAsync(HttpContext context, string text)
    {
        context.Response.ContentType = MetricsText.ContentType;
        return context.Response.WriteAsync(text, context.RequestAborted);
    }

    private static async Task<string> ToTextAsync(IEnumerable<Metric> metrics, CancellationToken cancellationToken)
    {
        using var meter = new Meter("scoutfs_archiver");
        foreach (var metric in metrics)
        {
            if (metric.IsCounter)
                _ = meter.CreateObservableCounter(metric.Name, Read, description: metric.Description);
            else
                _ = meter.CreateObservableGauge(metric.Name, Read, description: metric.Description);

            Measurement<long> Read() => new(metric.Value, metric.Labels);
        }

        return await MetricsText.WriteAsync(MetricsText.Read(meter), addOthers: null, cancellationToken);
    }
}

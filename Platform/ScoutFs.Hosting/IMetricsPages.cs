using System.Threading.Tasks;
using Microsoft.AspNetCore.Http;

namespace ScoutFs.Hosting;

/// <summary>What a program serves through a <see cref="MetricsListener"/>.</summary>
public interface IMetricsPages
{
    /// <summary>Answers <c>/healthz</c>, without file names: every local user may be able to connect.</summary>
    Task AnswerHealthAsync(HttpContext context);

    /// <summary>Answers <c>/metrics</c>.</summary>
    Task AnswerMetricsAsync(HttpContext context);
}

using System.Net;
using Microsoft.Extensions.Logging;

namespace ScoutFs.Hosting;

/// <summary>The log messages of a <see cref="WebListener"/>.</summary>
internal static partial class ListenerMessages
{
    [LoggerMessage(6250, LogLevel.Warning,
        "Refused a {Listener} request from {Client}: {Reason}. Further refusals are not logged for a minute")]
    public static partial void RequestRefused(this ILogger log, string listener, IPAddress? client, string reason);

    [LoggerMessage(6251, LogLevel.Warning,
        "Metrics are served at {Address} without TLS or without authentication, because metrics.allowInsecure is set")]
    public static partial void MetricsExposed(this ILogger log, IPEndPoint address);

    [LoggerMessage(6252, LogLevel.Information, "The {Listener} listener has loaded its changed certificates or token")]
    public static partial void CredentialsReloaded(this ILogger log, string listener);

    [LoggerMessage(6253, LogLevel.Warning,
        "The {Listener} listener keeps its previous certificates and token. {Reason}")]
    public static partial void CredentialsNotReloaded(this ILogger log, string listener, string reason);
}

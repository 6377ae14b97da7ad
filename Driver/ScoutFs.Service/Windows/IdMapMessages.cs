using Microsoft.Extensions.Logging;

namespace ScoutFs.Service.Windows;

/// <summary>Log messages of the ID mapping. The numbers are Windows event IDs: never change or reuse one.</summary>
internal static partial class IdMapMessages
{
    [LoggerMessage(3302, LogLevel.Warning,
        "Cannot refresh some UIDs and GIDs; keeping their last known mappings. {Reason}")]
    public static partial void IdsNotRefreshed(this ILogger log, string reason);

    [LoggerMessage(3303, LogLevel.Warning,
        "Cannot {Action} the last known UIDs and GIDs in {Path}: {Reason} Check that path, or a mount may need a "
        + "domain controller")]
    public static partial void LastKnownIdsLost(this ILogger log, string action, string path, string reason);

    [LoggerMessage(3304, LogLevel.Information, "Mapping accounts by {Count} table entries and the source {Source}")]
    public static partial void IdMapApplied(this ILogger log, int count, string source);
}

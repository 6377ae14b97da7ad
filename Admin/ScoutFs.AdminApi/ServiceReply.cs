namespace ScoutFs.AdminApi;

/// <summary>The service's reply to a <see cref="ServiceRequest"/>.</summary>
/// <param name="Error">The error message; null if the request succeeded.</param>
/// <param name="IsUsageError">The node rejected its command line.</param>
public sealed record ServiceReply(string? Error = null, bool IsUsageError = false);

using System;
using System.Net;

namespace ScoutFs.Cluster.Runtime.Fencing.Redfish;

/// <summary>A Redfish controller failed, or must not be used. The message never contains a password.</summary>
internal sealed class RedfishException(string message) : Exception(message)
{
    /// <summary>The controller did not respond, so its settings may be correct.</summary>
    public bool IsUnreachable { get; init; }

    /// <summary>The status with which it refused a request; null if it did not refuse one.</summary>
    public HttpStatusCode? Status { get; init; }
}

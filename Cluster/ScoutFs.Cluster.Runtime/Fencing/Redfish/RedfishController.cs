using System;
using System.Collections.Generic;

namespace ScoutFs.Cluster.Runtime.Fencing.Redfish;

/// <summary>The baseboard management controller (BMC) of one host: an entry of a <see cref="RedfishFile"/>.</summary>
/// <remarks>Not a record, whose ToString would print the password.</remarks>
internal sealed class RedfishController
{
    /// <summary>The key of the entry.</summary>
    public required string Name { get; init; }

    /// <summary>The IPv4 addresses of the host's node.</summary>
    public required IReadOnlyList<string> Addresses { get; init; }

    /// <summary>Scheme, host and port of the controller.</summary>
    public required Uri Url { get; init; }

    /// <summary>The account.</summary>
    public required string User { get; init; }

    /// <summary>Its password.</summary>
    public required string Password { get; init; }

    /// <summary>The trusted CA certificates, PEM; null: those of the operating system.</summary>
    public string? Authorities { get; init; }

    /// <summary>SHA-256 fingerprint of the only accepted certificate, in uppercase; null: none is pinned.</summary>
    public string? Fingerprint { get; init; }

    /// <summary>The ID of the host among the controller's systems; null: found by UUID, or the only one.</summary>
    public string? SystemId { get; init; }

    /// <summary>The system UUID that the controller must report; null: any.</summary>
    public Guid? Uuid { get; init; }

    /// <summary>False: the controller's UUIDs are not those of the hosts' firmware, and are not compared with them.
    /// </summary>
    public bool MatchesFirmware { get; init; }

    /// <summary>A host that was powered off is powered on again.</summary>
    public bool PowersOn { get; init; }

    /// <summary>The controller's URL, for messages.</summary>
    public override string ToString() => Url.GetLeftPart(UriPartial.Authority);
}

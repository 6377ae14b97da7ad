using System.Collections.Generic;

namespace ScoutFs.AdminApi;

/// <summary>A request to the Windows service: to mount a volume and keep it mounted, or to stop doing so.</summary>
public sealed record ServiceRequest
{
    /// <summary>Absolute, from <see cref="MountPointPath.Resolve"/>.</summary>
    public required string MountPoint { get; init; }

    /// <summary>The node's command line without <c>--take-over</c>; null: stop supervising the mount point.</summary>
    public IReadOnlyList<string>? Arguments { get; init; }

    /// <summary>A volume that was added to the configuration after the service started. The service keeps it mounted
    /// and replies without waiting for the mount. Null for other requests.</summary>
    public string? ConfiguredName { get; init; }

    /// <summary>The current holders of the volume are dead. Applies to the first attempt only.</summary>
    public bool IsTakeOver { get; init; }

    /// <summary>The directory that relative paths in mount options start from; null: the service's.</summary>
    public string? WorkingDirectory { get; init; }
}

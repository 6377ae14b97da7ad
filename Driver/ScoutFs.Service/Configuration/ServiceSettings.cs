using System;
using System.Collections.Generic;
using Microsoft.Extensions.Logging;
using ScoutFs.Hosting;

namespace ScoutFs.Service.Configuration;

/// <summary>The validated configuration of this host.</summary>
internal sealed record ServiceSettings
{
    /// <summary>Log settings.</summary>
    public required LogSettings Log { get; init; }

    /// <summary>How long a shutdown waits for a busy mount before it forces the unmount.</summary>
    public required TimeSpan UnmountTimeout { get; init; }

    /// <summary>TLS and authentication of the metrics listeners.</summary>
    public ListenerSettings Metrics { get; init; } = new();

    /// <summary>Volumes by their names.</summary>
    public required IReadOnlyDictionary<string, VolumeSettings> Volumes { get; init; }
}

/// <summary>Where and what to log.</summary>
/// <param name="Level">Minimum severity that is logged.</param>
/// <param name="Directory">Log directory; empty for the system's or user's default.</param>
/// <param name="MaxFileMib">Size at which the file is rotated.</param>
/// <param name="MaxFiles">Number of rotated files to keep.</param>
internal sealed record LogSettings(LogLevel Level, string Directory, int MaxFileMib, int MaxFiles);

/// <summary>A volume that this host mounts.</summary>
/// <param name="Meta">Metadata device.</param>
/// <param name="Data">Data device.</param>
/// <param name="MountPoint">The mount point.</param>
/// <param name="Options">Mount options in the syntax of <c>-o</c>.</param>
/// <param name="MetricsAddress">Address and port for health and metrics; empty: only the socket.</param>
/// <param name="Archiver">Configuration file of the archiver to run for it; empty: none.</param>
internal sealed record VolumeSettings(
    string Meta, string Data, string MountPoint, string Options, string MetricsAddress, string Archiver = "");

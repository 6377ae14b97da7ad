using System;
using System.Collections.Generic;
using Microsoft.Extensions.Logging;

namespace ScoutFs.Service;

/// <summary>The configuration of this machine, valid.</summary>
internal sealed record ServiceSettings
{
    /// <summary>The log.</summary>
    public required LogSettings Log { get; init; }

    /// <summary>How long the last users of a volume may take after the program was told to end.</summary>
    public required TimeSpan UnmountTimeout { get; init; }

    /// <summary>Volumes by their names.</summary>
    public required IReadOnlyDictionary<string, VolumeSettings> Volumes { get; init; }
}

/// <summary>Where and what to log.</summary>
/// <param name="Level">Least severe lines that are written.</param>
/// <param name="Directory">Where files lie; empty: the usual place of the system or user.</param>
/// <param name="MaxFileMib">Size at which a new file begins.</param>
/// <param name="MaxFiles">Old files to keep.</param>
internal sealed record LogSettings(LogLevel Level, string Directory, int MaxFileMib, int MaxFiles);

/// <summary>A volume that this machine mounts.</summary>
/// <param name="Meta">Metadata device.</param>
/// <param name="Data">Data device.</param>
/// <param name="MountPoint">Where it is mounted.</param>
/// <param name="Options">As <c>-o</c> takes them.</param>
/// <param name="MetricsAddress">Loopback address and port for health and metrics; empty: only the socket.</param>
/// <param name="Archiver">Configuration file of the archiver to run for it; empty: none.</param>
internal sealed record VolumeSettings(
    string Meta, string Data, string MountPoint, string Options, string MetricsAddress, string Archiver = "");

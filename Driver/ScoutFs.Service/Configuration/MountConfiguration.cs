using System;
using System.Collections.Generic;
using System.Net;
using ScoutFs.Hosting;

namespace ScoutFs.Service.Configuration;

/// <summary>The resolved settings of one mount, from command line and configuration. Paths are absolute.</summary>
internal sealed record MountConfiguration
{
    /// <summary>Base name of the socket and the log file.</summary>
    public required string Name { get; init; }

    /// <summary>Metadata device.</summary>
    public required string Meta { get; init; }

    /// <summary>Data device.</summary>
    public required string Data { get; init; }

    /// <summary>Directory to mount on.</summary>
    public required string MountPoint { get; init; }

    /// <summary>Mount options.</summary>
    public required NodeOptions Options { get; init; }

    /// <summary>The mount options as given, each entry a comma-separated list.</summary>
    public IReadOnlyList<string> OptionLists { get; init; } = [];

    /// <summary>The host's configuration. The default certificates and fence program are beside it.</summary>
    public string ConfigurationFile { get; init; } = SettingsFiles.HostFile;

    /// <summary>The administrator asserts that all previous holders of the volume are dead.</summary>
    public bool IsTakeOver { get; init; }

    /// <summary>Socket or pipe of the admin API.</summary>
    public required string SocketPath { get; init; }

    /// <summary>Additional TCP endpoint for health and metrics, or null.</summary>
    public IPEndPoint? MetricsAddress { get; init; }

    /// <summary>TLS and authentication of that endpoint.</summary>
    public ListenerSettings Metrics { get; init; } = new();

    /// <summary>Configuration file of the archiver that runs while the volume is mounted; empty: none.</summary>
    public string Archiver { get; init; } = "";

    /// <summary>How long a shutdown waits for a busy mount before it forces the unmount.</summary>
    public TimeSpan UnmountTimeout { get; init; }
}

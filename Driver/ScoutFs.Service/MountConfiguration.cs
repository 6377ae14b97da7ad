using System;
using System.Collections.Generic;
using System.Net;

namespace ScoutFs.Service;

/// <summary>What one node is to do: the command line and the configuration together, paths absolute.</summary>
internal sealed record MountConfiguration
{
    /// <summary>Name of socket and log.</summary>
    public required string Name { get; init; }

    /// <summary>Metadata device.</summary>
    public required string Meta { get; init; }

    /// <summary>Data device.</summary>
    public required string Data { get; init; }

    /// <summary>Directory to mount on.</summary>
    public required string MountPoint { get; init; }

    /// <summary>Mount options.</summary>
    public required NodeOptions Options { get; init; }

    /// <summary>The same as they were given, each a list separated by commas.</summary>
    public IReadOnlyList<string> OptionLists { get; init; } = [];

    /// <summary>The host's configuration. The default certificates and fence program are beside it.</summary>
    public string ConfigurationFile { get; init; } = SettingsFiles.MachineFile;

    /// <summary>Whoever held the volume is known to be dead.</summary>
    public bool IsTakeOver { get; init; }

    /// <summary>Where to listen for administration.</summary>
    public required string SocketPath { get; init; }

    /// <summary>Where to listen for readers of metrics, besides; or null.</summary>
    public IPEndPoint? MetricsAddress { get; init; }

    /// <summary>Configuration file of the archiver that runs while the volume is mounted; empty: none.</summary>
    public string Archiver { get; init; } = "";

    /// <summary>How long the last users may take after the program was told to end.</summary>
    public TimeSpan UnmountTimeout { get; init; }
}

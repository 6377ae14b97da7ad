using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net;
using ScoutFs.AdminApi;
using ScoutFs.Hosting;
using ScoutFs.Platform.Hosts;
using ScoutFs.Platform.Permissions;

namespace ScoutFs.WebConsole.Hosting;

/// <summary>The configuration of the console.</summary>
/// <param name="Address">Where it listens.</param>
/// <param name="Access">TLS and authentication.</param>
/// <param name="MountPoints">The mounts to show; empty: all.</param>
/// <param name="Archivers">The mount point and the configuration file of each archiver.</param>
internal sealed record ConsoleSettings(
    IPEndPoint Address,
    ListenerSettings Access,
    IReadOnlyList<string> MountPoints,
    IReadOnlyList<(string MountPoint, string File)> Archivers)
{
    public const string DefaultAddress = "127.0.0.1:9119";

    /// <summary>The optional configuration file of this host.</summary>
    public static string DefaultFile => OfHost("console.json");

    /// <summary>The configuration of this host's archiver.</summary>
    public static string DefaultArchiver => OfHost("archiver.json");

    /// <summary>Clients sign in with a one-time link, because no other credential is configured.</summary>
    public bool UsesLink => Access is { TokenFile: "", ClientCa: "" };

    /// <summary>Reads the configuration. The other arguments replace its values, unless they are null or empty.
    /// </summary>
    /// <exception cref="NodeException">A setting is invalid.</exception>
    public static ConsoleSettings Read(string? file, string? address, string[] mountPoints, string[] archivers)
    {
        var reader = file is null && !File.Exists(DefaultFile) ? new SettingsReader() : Open(file ?? DefaultFile);
        string configured = reader.Text("address", DefaultAddress);
        var (volumes, files) = (ReadPaths(reader, "volumes"), ReadPaths(reader, "archivers"));
        var access = ListenerSettings.ReadSecure(reader, "access");
        reader.RequireNoOthers();
        if (!IPEndPoint.TryParse(address ??= configured, out var parsed)
            || (parsed.Port == 0 && !address.EndsWith(":0", StringComparison.Ordinal)))
            throw Refusal($"The address \"{address}\" must be an IP address with a port, such as {DefaultAddress}.");
        if (access.IsExposed(parsed))
        {
            throw Refusal(
                $"Other hosts can reach {parsed}, so the console needs TLS and authentication there. Set "
                + $"access.certificate, and access.tokenFile or access.clientCa, in {file ?? DefaultFile}.");
        }

        var places = (mountPoints is [] ? volumes : mountPoints).Select(MountPointPath.Resolve).Distinct().ToList();
        var named = archivers is [] ? files : [.. archivers.Select(Path.GetFullPath)];
        bool hasDefault = named is [] && File.Exists(DefaultArchiver);
        var found = (hasDefault ? [DefaultArchiver] : named)
            .Select(one => (MountPoint: MountPointPath.Resolve(Open(one).Text("volume")), File: one))
            .Where(one => !hasDefault || places is [] || places.Contains(one.MountPoint));
        return new ConsoleSettings(parsed, access, places, [.. found]);
    }

    private static string OfHost(string name) =>
        Path.Combine(Path.GetDirectoryName(StateDirectory.ConfigurationFile)!, name);

    private static NodeException Refusal(string message) => new(message, ExitCodes.Usage);

    private static SettingsReader Open(string file)
    {
        string path = Path.GetFullPath(file);
        if (!File.Exists(path))
            throw Refusal($"There is no configuration file {path}. Correct its name.");
        TrustedPaths.Require(path, "configuration file");
        return new SettingsReader(path);
    }

    private static IReadOnlyList<string> ReadPaths(SettingsReader reader, string key) =>
        reader.Texts(key) is var paths && paths.All(path => Path.IsPathFullyQualified(path) || path is [_, ':'])
            ? paths
            : throw reader.Refusal(key, "it must be a list of absolute paths");
}

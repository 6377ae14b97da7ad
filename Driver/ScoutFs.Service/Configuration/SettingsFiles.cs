using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using Microsoft.Extensions.Logging;
using ScoutFs.AdminApi;
using ScoutFs.Hosting;
using ScoutFs.Platform.Hosts;
using ScoutFs.Platform.Permissions;

namespace ScoutFs.Service.Configuration;

/// <summary>Reads the configuration: the shipped appsettings.json, overridden by the host's file.</summary>
internal static class SettingsFiles
{
    /// <summary>Path of the host's configuration file.</summary>
    public static string HostFile => StateDirectory.ConfigurationFile;

    /// <summary>Reads and validates both.</summary>
    /// <param name="machineFile">Given by the user, so it must exist; null: <see cref="HostFile"/>, if there is
    /// one.</param>
    /// <exception cref="NodeException">The configuration is invalid.</exception>
    /// <exception cref="UntrustedPathException">Unprivileged accounts can change the host's file.</exception>
    public static ServiceSettings Read(string? machineFile)
    {
        var files = new List<string> { Path.Combine(AppContext.BaseDirectory, "appsettings.json") };
        if (machineFile is not null && !File.Exists(machineFile))
            throw new NodeException($"There is no configuration file {machineFile}.", ExitCodes.Usage);
        string file = Path.GetFullPath(machineFile ?? HostFile);
        if (File.Exists(file))
        {
            // appsettings.json is part of the program, and as trusted as the program's other files.
            TrustedPaths.Require(file, "configuration file");
            files.Add(file);
        }

        return Read(new SettingsReader(files));
    }

    /// <summary>Reads all settings from a reader.</summary>
    public static ServiceSettings Read(SettingsReader reader)
    {
        var metrics = ListenerSettings.Read(reader);
        var settings = new ServiceSettings
        {
            Log = new LogSettings(
                reader.Choice(
                    "logging:level",
                    ("trace", LogLevel.Trace),
                    ("debug", LogLevel.Debug),
                    ("information", LogLevel.Information),
                    ("warning", LogLevel.Warning),
                    ("error", LogLevel.Error)),
                AbsoluteOrEmpty(reader, "logging:directory"),
                reader.Number("logging:maxFileMib", 1, 1024),
                reader.Number("logging:maxFiles", 1, 1000)),
            UnmountTimeout = TimeSpan.FromSeconds(
                reader.Number(reader.ChooseKey("unmount:timeoutSeconds", "unmount:patienceSeconds"), 0, 86_400)),
            Metrics = metrics,
            Volumes = reader.Groups("volumes").ToDictionary(
                name => name, name => ReadVolume(reader, name, metrics), StringComparer.Ordinal),
        };
        reader.RequireNoOthers();
        return settings;
    }

    private static VolumeSettings ReadVolume(SettingsReader reader, string name, ListenerSettings metrics)
    {
        string key = "volumes:" + name;
        bool isPlain = name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.');
        if (!isPlain || name.StartsWith('.'))
        {
            throw reader.Refusal(
                key, "a volume name may contain only letters, digits, -, _ and ., and must not begin with a dot");
        }

        var volume = new VolumeSettings(
            reader.Text(key + ":meta"),
            reader.Text(key + ":data"),
            reader.Text(key + ":mountPoint"),
            reader.Text(key + ":options", ""),
            reader.Text(key + ":metricsAddress", ""),
            reader.Text(key + ":archiver", ""));
        if (volume.Archiver.Length > 0 && !Path.IsPathFullyQualified(volume.Archiver))
            throw reader.Refusal(key + ":archiver", "it must be the absolute path of the archiver's configuration");
        bool isDrive = OperatingSystem.IsWindows() && MountPointPath.DriveOf(volume.MountPoint) is not null;
        if (!isDrive && !Path.IsPathFullyQualified(volume.MountPoint))
        {
            string drive = OperatingSystem.IsWindows() ? ", or a drive such as X:" : "";
            throw reader.Refusal(key + ":mountPoint", $"it must be an absolute path{drive}");
        }

        if (metrics.FindFault(volume.MetricsAddress, out _) is { } fault)
            throw reader.Refusal(key + ":metricsAddress", fault);

        try
        {
            _ = NodeOptionTable.Parse([volume.Options]);
        }
        catch (NodeException exception)
        {
            throw reader.Refusal(key + ":options", exception.Message.TrimEnd('.'));
        }

        return volume;
    }

    private static string AbsoluteOrEmpty(SettingsReader reader, string key)
    {
        string path = reader.Text(key);
        return path.Length == 0 || Path.IsPathFullyQualified(path)
            ? path
            : throw reader.Refusal(key, "it must be an absolute path, or empty");
    }
}

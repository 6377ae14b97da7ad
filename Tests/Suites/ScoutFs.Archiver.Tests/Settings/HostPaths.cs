using System;
using System.Text.RegularExpressions;

namespace ScoutFs.Archiver.Tests.Settings;

/// <summary>Lets tests write their configurations with the paths of Linux.</summary>
internal static class HostPaths
{
    /// <summary>What makes a path that starts with a slash absolute on this OS.</summary>
    public static string Drive => OperatingSystem.IsWindows() ? "C:" : "";

    /// <summary>Makes the directories of stores absolute.</summary>
    public static string Adapt(string json) =>
        Regex.Replace(json, "(?<=\"directory\": \")/", Drive + "/", RegexOptions.IgnoreCase);
}

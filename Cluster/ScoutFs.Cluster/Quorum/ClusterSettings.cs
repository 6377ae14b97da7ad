using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Quorum;

/// <summary>Mount options that apply to all nodes of a cluster, stored in an xattr of the volume's root directory.
/// </summary>
/// <remarks>Paths are not among them, so a volume cannot choose a program for a host to run.</remarks>
public sealed class ClusterSettings
{
    /// <summary>The xattr. Its value has the syntax of <c>-o</c>.</summary>
    public const string XattrName = SettingNames.Cluster;

    /// <summary>What to do about an invalid value.</summary>
    public const string Correction =
        "Correct it with \"scoutfs cluster set-options\" on a mounted node, or with \"scoutfs volume setxattr\".";

    private readonly ImmutableSortedDictionary<string, string> _options;

    private ClusterSettings(ImmutableSortedDictionary<string, string> options) => _options = options;

    /// <summary>The options that a volume can store.</summary>
    public static ImmutableArray<string> Names { get; } =
        ["fence", "fence_boot_wait_s", "fence_timeout_s", "quorum_heartbeat_timeout_ms"];

    /// <summary>The volume stores no option.</summary>
    public bool IsEmpty => _options.IsEmpty;

    /// <summary>The value of <c>fence</c>; null if it is not set.</summary>
    public string? Fence => ValueOf(_options.Values, "fence");

    /// <summary>Selects the cluster-wide ones from single mount options; the last of a name wins.</summary>
    public static ClusterSettings Of(IEnumerable<string> options) => new(
        options.Where(Includes)
            .GroupBy(NameOf, StringComparer.Ordinal)
            .ToImmutableSortedDictionary(
                static group => group.Key, static group => group.Last(), StringComparer.Ordinal));

    /// <summary>Splits lists of mount options into single ones, "NAME" or "NAME=VALUE".</summary>
    public static string[] Split(params IEnumerable<string> lists) =>
        [.. lists.SelectMany(static list => list.Split(',', StringSplitOptions.RemoveEmptyEntries))];

    /// <summary>The name of a single mount option.</summary>
    /// <remarks><c>cluster_ca</c> is returned as <c>cluster_authority</c>, the name that nodes report.</remarks>
    public static string NameOf(string option)
    {
        string name = option.Split('=', 2)[0];
        return name == "cluster_ca" ? "cluster_authority" : name;
    }

    /// <summary>The last value that single mount options give to a name; null if they give none.</summary>
    public static string? ValueOf(IEnumerable<string> options, string name) =>
        options.LastOrDefault(option => NameOf(option) == name)?.Split('=', 2)[^1];

    /// <summary>Whether a single mount option is cluster-wide.</summary>
    public static bool Includes(string option) => Names.Contains(NameOf(option));

    /// <summary>Reads the settings as last committed, without a lock.</summary>
    /// <exception cref="VolumeException">The volume cannot be read, or the xattr has another option.</exception>
    public static async ValueTask<ClusterSettings> ReadAsync(IBlockDevice meta, CancellationToken cancellationToken) =>
        From(await SecuritySettings.ReadAsync(meta, cancellationToken));

    /// <summary>The settings in force.</summary>
    /// <exception cref="VolumeException">The xattr has another option.</exception>
    public static ClusterSettings From(SecuritySettings settings) => OptionsOf(settings) is var options
        && options.All(Includes)
        ? Of(options)
        : throw new VolumeException(
            FsError.Invalid,
            $"The xattr {XattrName} of the volume's root directory is "
            + $"\"{NameText.Printable(settings.ValueOf(XattrName))}\", but only {string.Join(", ", Names)} can be set "
            + $"there. {Correction}");

    /// <summary>The single options in force, valid or not.</summary>
    public static string[] OptionsOf(SecuritySettings settings) =>
        Split(Encoding.ASCII.GetString(settings.ValueOf(XattrName) ?? []).Trim('\n', '\0', ' '));

    /// <summary>The settings that a node's own single options do not override.</summary>
    public ClusterSettings Without(IEnumerable<string> options) => new(_options.RemoveRange(options.Select(NameOf)));

    /// <summary>The value of the xattr.</summary>
    public override string ToString() => string.Join(',', _options.Values);
}

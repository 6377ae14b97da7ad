using System;
using System.Collections.Immutable;
using System.Text;

namespace ScoutFs.Platform.Text;

/// <summary>The xattrs of a volume's root directory that configure the volume and are not file metadata.</summary>
/// <remarks>Hosts that run the kernel module or an earlier release list these xattrs, so a copy of files can remove or
/// replace them there. Each <see cref="Security"/> setting therefore has a backup in a hidden xattr.</remarks>
public static class SettingNames
{
    /// <summary>The mount options of all nodes.</summary>
    public const string Cluster = "trusted.scoutfs.cluster";

    /// <summary>The CA key, encrypted with the join token.</summary>
    public const string ClusterJoin = "trusted.scoutfs.cluster_join";

    /// <summary>The revoked host names.</summary>
    public const string Revoked = "trusted.scoutfs.revoked";

    /// <summary>The allowed kernel-module nodes.</summary>
    public const string LinuxNodes = "trusted.scoutfs.linux_nodes";

    /// <summary>The patterns of single-writer files.</summary>
    public const string SingleWriter = "trusted.scoutfs.single_writer";

    /// <summary>The name mapping of Windows drives.</summary>
    public const string NameMapping = "user.scoutfs.name_map";

    /// <summary>The explicit UIDs and GIDs of Windows accounts.</summary>
    public const string IdMap = "user.scoutfs.id_map";

    /// <summary>The source of all other UIDs and GIDs.</summary>
    public const string IdSource = "user.scoutfs.id_source";

    /// <summary>The Windows domain whose accounts have the IDs that the source gives to a node's own domain.</summary>
    public const string IdDomain = "user.scoutfs.id_domain";

    /// <summary>The label of Windows drives.</summary>
    public const string Label = "user.scoutfs.label";

    private const string BackupPrefix = "scoutfs.hide.setting.";

    /// <summary>The settings that decide who may join the cluster, and how a node is fenced.</summary>
    public static ImmutableArray<string> Security { get; } = [Cluster, ClusterJoin, Revoked, LinuxNodes];

    /// <summary>All settings.</summary>
    public static ImmutableArray<string> All { get; } =
        [.. Security, SingleWriter, NameMapping, IdMap, IdSource, IdDomain, Label];

    /// <summary>Whether an xattr of the root directory is a setting or the backup of one.</summary>
    public static bool Includes(string name) =>
        All.Contains(name) || name.StartsWith(BackupPrefix, StringComparison.Ordinal);

    /// <inheritdoc cref="Includes(string)"/>
    public static bool Includes(ReadOnlySpan<byte> name)
    {
        foreach (string setting in All)
        {
            if (Ascii.Equals(name, setting))
                return true;
        }

        return name.Length >= BackupPrefix.Length && Ascii.Equals(name[..BackupPrefix.Length], BackupPrefix);
    }

    /// <summary>The xattr with the backup of a security setting. Another volume's backup has another name.</summary>
    public static string BackupOf(string setting, ulong fsid) =>
        $"{BackupPrefix}{fsid:x16}{setting[setting.LastIndexOf('.')..]}";
}

using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Offline.Read;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Quorum;

/// <summary>Decides which values of <see cref="SettingNames.Security"/> are in force. Immutable.</summary>
/// <remarks>Kernel-module nodes and earlier releases change a setting without its backup, by an administrator's command
/// or by copying files. A change that a command could have made is accepted. After any other, the stricter of setting
/// and backup applies.</remarks>
/// <param name="stored">What the volume stores.</param>
public sealed class SecuritySettings(StoredSettings stored)
{
    private const long CacheBytes = 4L << 20;
    private const int MaxAttempts = 20;

    /// <summary>What the volume stores.</summary>
    public StoredSettings Stored { get; } = stored;

    /// <summary>The revoked host names.</summary>
    public string[] Revoked => LinesOf(ValueOf(SettingNames.Revoked));

    /// <summary>The addresses from which a kernel-module node may mount; none if the list is invalid.</summary>
    public ImmutableSortedSet<uint> AllowedLinuxHosts => LinuxNodesText.Parse(ValueOf(SettingNames.LinuxNodes)) ?? [];

    /// <summary>The addresses that only the backup still allows. Their nodes may still be mounted.</summary>
    public ImmutableSortedSet<uint> FormerLinuxHosts =>
        (LinuxNodesText.Parse(Stored.FindBackup(SettingNames.LinuxNodes)?.Value) ?? []).Except(AllowedLinuxHosts);

    /// <summary>See <see cref="LinuxNodesText.MayBeMounted"/>.</summary>
    public bool MayHaveLinux => LinuxNodesText.MayBeMounted(
        Stored.Find(SettingNames.LinuxNodes)?.Value, Stored.FindBackup(SettingNames.LinuxNodes)?.ToBackup());

    /// <summary>The settings that were removed or replaced without a command.</summary>
    public IEnumerable<string> Damaged => SettingNames.Security.Where(IsDamaged);

    /// <summary>The changes that return the damaged settings to their last good values.</summary>
    public IReadOnlyList<SettingChange> Restoration =>
    [
        .. Damaged.Select(name => new SettingChange(
            name, name == SettingNames.Revoked ? ValueOf(name) : Stored.FindBackup(name)?.Value)),
    ];

    /// <summary>The changes that bring the backups up to date with accepted changes.</summary>
    public IReadOnlyList<SettingChange> BackupUpdates =>
    [
        .. from name in SettingNames.Security
           where Stored.Find(name) is not null && (!WasCopiedOver || name == SettingNames.Revoked)
           let value = ValueOf(name)
           where value is not null && !Stored.BackupFor(name, value).IsSameAs(Stored.FindBackup(name))
           select new SettingChange(name, value) { IsBackupOnly = true },
    ];

    // A running cluster loses its CA key only to a copy, so the other settings are probably from that copy too.
    private bool WasCopiedOver => Stored.FindBackup(SettingNames.ClusterJoin) is not null
        && !IsSecretOf(Stored.Find(SettingNames.ClusterJoin)?.Value, Stored.Fsid);

    /// <summary>Whether a value of <see cref="SettingNames.ClusterJoin"/> belongs to a volume: it has the fsid after
    /// its version byte.</summary>
    public static bool IsSecretOf(ReadOnlySpan<byte> secret, ulong fsid) =>
        secret.Length > sizeof(ulong) && BinaryPrimitives.ReadUInt64LittleEndian(secret[1..]) == fsid;

    /// <summary>Reads them as last committed, without a lock. Other nodes may have the volume mounted.</summary>
    /// <exception cref="VolumeException">The volume cannot be read.</exception>
    public static async ValueTask<SecuritySettings> ReadAsync(IBlockDevice meta, CancellationToken cancellationToken)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                using var volume = await OfflineVolume.OpenAsync(meta, data: null, CacheBytes, cancellationToken);
                using var reader = new VolumeReader(volume);
                return new SecuritySettings(
                    await reader.ReadSecuritySettingsAsync(volume.Super.Header.Fsid, cancellationToken));
            }
            catch (VolumeException exception)
                when (exception.Error is FsError.Stale or FsError.Corrupt && attempt < MaxAttempts)
            {
                // A busy leader reuses the blocks that are being read.
            }
        }
    }

    /// <summary>The <see cref="BackupUpdates"/> that remove no address of a kernel-module node that may be mounted.
    /// </summary>
    /// <param name="unmounted">Addresses that are known to have no such node.</param>
    public IReadOnlyList<SettingChange> BackupUpdatesAfter(ImmutableSortedSet<uint> unmounted) =>
        [.. BackupUpdates.Where(one => one.Name != SettingNames.LinuxNodes || FormerLinuxHosts.IsSubsetOf(unmounted))];

    /// <summary>Some changes, followed by the <see cref="Restoration"/> of other settings if they change the CA key.
    /// Only the missing key shows that a copy has replaced those.</summary>
    public SettingChange[] Complete(SettingChange[] changes) =>
        Array.Exists(changes, static one => one.Name == SettingNames.ClusterJoin)
            ? [.. changes.UnionBy(Restoration, static one => one.Name)]
            : changes;

    /// <summary>The value in force of a security setting; null if there is none.</summary>
    public byte[]? ValueOf(string name)
    {
        var (set, backup) = (Stored.Find(name)?.Value, Stored.FindBackup(name)?.Value);
        if (!IsDamaged(name))
            return name != SettingNames.ClusterJoin || IsSecretOf(set, Stored.Fsid) ? set : null;
        return name switch
        {
            SettingNames.Revoked => Encoding.UTF8.GetBytes(
                string.Join('\n', LinesOf(backup).Union(LinesOf(set), StringComparer.OrdinalIgnoreCase))),
            SettingNames.LinuxNodes => Encoding.ASCII.GetBytes(
                new LinuxNodes((LinuxNodesText.Parse(set) ?? []).Intersect(LinuxNodesText.Parse(backup) ?? []))
                    .ToString()),
            _ => backup,
        };
    }

    private static string[] LinesOf(byte[]? value) => Encoding.UTF8.GetString(value ?? [])
        .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    private bool IsDamaged(string name)
    {
        var (set, backup) = (Stored.Find(name), Stored.FindBackup(name));
        if (name == SettingNames.Revoked)
        {
            // An earlier release's "revoke --undo" takes one name out of the same xattr.
            string[] names = LinesOf(set?.Value), saved = LinesOf(backup?.Value);
            int lost = saved.Except(names, StringComparer.OrdinalIgnoreCase).Count();
            bool isUndo = lost == 1 && names.Length == saved.Length - 1 && set?.Id == backup!.Id && !WasCopiedOver;
            return lost > 0 && !isUndo;
        }

        if (set is null)
            return backup is not null && (name != SettingNames.LinuxNodes || LinuxNodesText.AllowsAny(backup.Value));
        return WasCopiedOver && !set.Value.AsSpan().SequenceEqual(backup?.Value);
    }
}

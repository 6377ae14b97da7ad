using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Platform.Text;

namespace ScoutFs.Volume.Format;

/// <summary>The value of a setting, and the ID of the xattr that has or had this value.</summary>
/// <param name="Id">Replacing an xattr keeps its ID; removing it and setting it again does not.</param>
/// <param name="Value">The value.</param>
public sealed record StoredSetting(ulong Id, byte[] Value)
{
    /// <summary>The ID in a backup whose value the setting's xattr never had.</summary>
    public const ulong NoId = ulong.MaxValue;

    /// <summary>Whether both have the same ID and value.</summary>
    public bool IsSameAs(StoredSetting? other) => other?.Id == Id && other.Value.AsSpan().SequenceEqual(Value);

    /// <summary>The value of a backup's xattr: the ID in 8 bytes, then the setting's value.</summary>
    public byte[] ToBackup()
    {
        byte[] backup = [.. new byte[sizeof(ulong)], .. Value];
        BinaryPrimitives.WriteUInt64LittleEndian(backup, Id);
        return backup;
    }
}

/// <summary>The settings of a volume and their backups at one moment (format §10.5). Immutable.</summary>
/// <param name="fsid">The volume.</param>
/// <param name="xattrs">The existing ones of <see cref="NamesOf"/>, by name.</param>
public sealed class StoredSettings(ulong fsid, IReadOnlyDictionary<string, StoredSetting> xattrs)
{
    private readonly IReadOnlyDictionary<string, StoredSetting> _xattrs = xattrs;

    /// <summary>The volume.</summary>
    public ulong Fsid { get; } = fsid;

    /// <summary>Whether an xattr is a setting or its backup, which file operations neither list nor change.</summary>
    public static bool Includes(ulong ino, ReadOnlySpan<byte> name) =>
        ino == FormatConstants.RootIno && SettingNames.Includes(name);

    /// <summary>The names of all xattrs that store a volume's settings.</summary>
    public static IEnumerable<string> NamesOf(ulong fsid) =>
        SettingNames.All.Concat(SettingNames.Security.Select(name => SettingNames.BackupOf(name, fsid)));

    /// <summary>Returns one of <see cref="SettingNames.All"/>; null if it is not set.</summary>
    public StoredSetting? Find(string name) => _xattrs.GetValueOrDefault(name);

    /// <summary>Returns the backup of a setting; null if it has none.</summary>
    public StoredSetting? FindBackup(string name) =>
        Find(SettingNames.BackupOf(name, Fsid))?.Value is { Length: >= sizeof(ulong) } backup
            ? new StoredSetting(BinaryPrimitives.ReadUInt64LittleEndian(backup), backup[sizeof(ulong)..])
            : null;

    /// <summary>The backup that records a value for a setting whose xattr stays as it is.</summary>
    public StoredSetting BackupFor(string name, byte[] value) =>
        Find(name) is { } set && set.Value.AsSpan().SequenceEqual(value) ? set : new(StoredSetting.NoId, value);

    /// <summary>Whether no setting or backup differs.</summary>
    public bool IsSameAs(StoredSettings other) => _xattrs.Count == other._xattrs.Count
        && _xattrs.All(xattr => xattr.Value.IsSameAs(other.Find(xattr.Key)));
}

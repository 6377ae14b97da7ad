using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using System.Text;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Security;

/// <summary>The ID mapping that a volume stores for all its Windows nodes.</summary>
/// <param name="Table">The explicit mappings.</param>
/// <param name="Source">The source of all other IDs.</param>
public sealed record IdSettings(ImmutableArray<IdMapEntry> Table, IdSource Source)
{
    /// <summary>Parses the stored settings.</summary>
    /// <param name="stored">The volume's settings.</param>
    /// <param name="source">Replaces the stored source; null: nothing does.</param>
    /// <exception cref="VolumeException">A setting is invalid.</exception>
    public static IdSettings Read(StoredSettings stored, IdSource? source = null)
    {
        if (!IdList.TryParse(TextOf(stored, SettingNames.IdMap), out var table, out string fault))
        {
            throw new VolumeException(
                FsError.Invalid,
                $"The volume's ID map is invalid: {fault} Remove it with \"scoutfs volume setxattr -x META "
                + $"DATA / {SettingNames.IdMap}\", then create a new one with \"scoutfs volume windows\".");
        }

        string text = TextOf(stored, SettingNames.IdSource);
        if (source is null && text.Length > 0 && !IdSource.TryParse(text, out source, out _))
        {
            throw new VolumeException(
                FsError.Invalid,
                $"The volume uses the ID source \"{text}\" ({SettingNames.IdSource} on its root directory), which "
                + "this version does not support. Use a newer version.");
        }

        return new(table, source ?? IdSource.Computed);
    }

    /// <summary>Computes the result of a command, and the changes that store it.</summary>
    /// <param name="stored">The volume's settings.</param>
    /// <param name="users">Mappings to add, as "SID=UID". One that exists already is ignored.</param>
    /// <param name="groups">The same, as "SID=GID".</param>
    /// <param name="forgotten">SIDs whose mappings are removed first.</param>
    /// <param name="source">The new source; null keeps it.</param>
    /// <exception cref="VolumeException">The command or a stored setting is invalid.</exception>
    public static (IdSettings Now, List<SettingChange> Changes) Edit(
        StoredSettings stored, IList<string> users, IList<string> groups, IList<string> forgotten, string? source)
    {
        IdSource? wanted = null;
        if (source is not null && !IdSource.TryParse(source, out wanted, out string refusal))
            throw Refusal(refusal);
        var old = Read(stored, wanted);
        if (forgotten.Except(old.Table.Select(static entry => entry.Sid)).FirstOrDefault() is { } unknown)
        {
            throw new VolumeException(
                FsError.NotFound, $"{unknown} has no explicit mapping on this volume. Omit --forget.");
        }

        var lines = IdList.ToText(old.Table.Where(entry => !forgotten.Contains(entry.Sid))).Split('\n')
            .Union(users.Select(static pair => $"user {pair.Replace('=', ' ')}"))
            .Union(groups.Select(static pair => $"group {pair.Replace('=', ' ')}"));
        if (!IdList.TryParse(string.Join('\n', lines), out var table, out string fault))
            throw Refusal(fault);
        if (table.Except(old.Table).Any(static entry => entry.Id == uint.MaxValue))
            throw Refusal($"{uint.MaxValue} is not a valid ID on Linux. Specify a lower one.");
        byte[] value = Encoding.UTF8.GetBytes(IdList.ToText(table));
        if (value.Length > FormatConstants.MaxXattrValueBytes)
            throw Refusal("The table of IDs is full. Map the domain with the source sssd, rid or directory instead.");
        List<SettingChange> changes = [];
        if (users.Count + groups.Count + forgotten.Count > 0)
            changes.Add(new(SettingNames.IdMap, value.Length > 0 ? value : null));
        if (source is not null)
            changes.Add(new(SettingNames.IdSource, Encoding.UTF8.GetBytes(source)));
        return (old with { Table = table }, changes);
    }

    private static string TextOf(StoredSettings stored, string name) =>
        Encoding.UTF8.GetString(stored.Find(name)?.Value ?? []).TrimEnd('\n');

    private static VolumeException Refusal(string reason) => new(FsError.Invalid, $"{reason} Nothing was changed.");
}

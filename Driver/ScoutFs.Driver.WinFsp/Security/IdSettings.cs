using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Globalization;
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
    /// <summary>The recorded domain (<see cref="SettingNames.IdDomain"/>); empty if there is none.</summary>
    public string Domain { get; init; } = "";

    // A source that lists the recorded domain has freed the shared range for another.
    private bool IsRangeTaken => Domain.Length > 0 && Source.SharesRange(Domain);

    /// <summary>Whether a host of this domain is the first to use the shared range, and must record that.</summary>
    public bool MustRecord(string hostDomain) => Source.SharesRange(hostDomain) && !IsRangeTaken;

    /// <summary>Whether a host of this domain gives the IDs of the recorded domain to its own accounts.</summary>
    public bool ConflictsWith(string hostDomain) =>
        Source.SharesRange(hostDomain) && IsRangeTaken && hostDomain != Domain;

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

        return new(table, source ?? IdSource.Computed) { Domain = TextOf(stored, SettingNames.IdDomain) };
    }

    /// <summary>Computes the result of a command, and the changes that store it.</summary>
    /// <param name="stored">The volume's settings.</param>
    /// <param name="users">Mappings to add, as "SID=UID". One that exists already is ignored.</param>
    /// <param name="groups">The same, as "SID=GID".</param>
    /// <param name="forgotten">SIDs whose mappings are removed first, or the recorded domain's.</param>
    /// <param name="source">The new source; null keeps it.</param>
    /// <exception cref="VolumeException">The command or a stored setting is invalid.</exception>
    public static (IdSettings Now, List<SettingChange> Changes) Edit(
        StoredSettings stored, IList<string> users, IList<string> groups, IList<string> forgotten, string? source)
    {
        IdSource? wanted = null;
        if (source is not null && !IdSource.TryParse(source, out wanted, out string refusal))
            throw Refusal(refusal);
        var old = Read(stored, wanted);
        var table = old.Table;
        bool forgetsDomain = forgotten.Contains(old.Domain, StringComparer.OrdinalIgnoreCase) && old.Domain.Length > 0;
        foreach (string sid in forgotten.Except(forgetsDomain ? [old.Domain] : [], StringComparer.OrdinalIgnoreCase))
        {
            if (!old.Table.Any(entry => IsSame(entry.Sid, sid)))
            {
                throw new VolumeException(
                    FsError.NotFound, $"{sid} has no explicit mapping on this volume. Omit --forget.");
            }

            table = table.RemoveAll(entry => IsSame(entry.Sid, sid));
        }

        foreach (var added in users.Select(pair => Parse(pair, false)).Concat(groups.Select(pair => Parse(pair, true))))
            table = Add(table, added);
        byte[] value = Encoding.UTF8.GetBytes(IdList.ToText(table));
        if (value.Length > FormatConstants.MaxXattrValueBytes)
            throw Refusal("The table of IDs is full. Map the domain with the source sssd, rid or directory instead.");
        List<SettingChange> changes = [];
        if (users.Count + groups.Count + forgotten.Count > 0)
            changes.Add(new(SettingNames.IdMap, value.Length > 0 ? value : null));
        if (source is not null)
            changes.Add(new(SettingNames.IdSource, Encoding.UTF8.GetBytes(source)));
        if (forgetsDomain)
            changes.Add(new(SettingNames.IdDomain, null));
        return (old with { Table = table, Domain = forgetsDomain ? "" : old.Domain }, changes);
    }

    private static IdMapEntry Parse(string pair, bool isGroup)
    {
        if (pair.Split(['=', ' '], StringSplitOptions.RemoveEmptyEntries) is not [var text, var number]
            || !Sid.TryParse(text, out byte[] sid)
            || !uint.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out uint id))
        {
            throw Refusal(
                $"\"{pair}\" is not SID={(isGroup ? "GID" : "UID")}, such as S-1-5-21-1-2-3-1104=1000. "
                + "\"whoami /all\" prints SIDs.");
        }

        if (Sid.AuthorityOf(sid) == 5 && Sid.NumberOf(sid, 0) == 21 && !Sid.IsAccount(sid))
            throw Refusal($"{text} is not the SID of an account, which has four numbers after S-1-5-21.");
        return id == uint.MaxValue
            ? throw Refusal($"{id} is not a valid ID on Linux. Specify a lower one.")
            : new IdMapEntry(Sid.ToText(sid), id, isGroup);
    }

    private static ImmutableArray<IdMapEntry> Add(ImmutableArray<IdMapEntry> table, IdMapEntry added)
    {
        var rivals = table.RemoveAll(
            entry => entry.IsGroup != added.IsGroup || (entry.Id != added.Id && !IsSame(entry.Sid, added.Sid)));
        if (rivals.Any(entry => entry.Id == added.Id && IsSame(entry.Sid, added.Sid)))
            return table;
        return rivals is [var rival, ..]
            ? throw Refusal(
                $"{added.Sid}={added.Id} repeats the SID or the ID of another {(added.IsGroup ? "group" : "user")}, "
                + $"{rival.Sid}={rival.Id}. To replace that entry, add \"--forget {rival.Sid}\".")
            : table.Add(added);
    }

    // Stored tables may have several spellings of one SID.
    private static bool IsSame(string stored, string given) =>
        Sid.TryParse(given, out byte[] sid) && sid.AsSpan().SequenceEqual(Sid.Parse(stored));

    private static string TextOf(StoredSettings stored, string name) =>
        Encoding.UTF8.GetString(stored.Find(name)?.Value ?? []).TrimEnd('\n');

    private static VolumeException Refusal(string reason) => new(FsError.Invalid, $"{reason} Nothing was changed.");
}

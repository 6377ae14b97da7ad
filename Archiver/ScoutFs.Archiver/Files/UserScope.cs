using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Rebuilding;
using ScoutFs.Archiver.Volumes;
using static ScoutFs.AdminApi.ModeBits;

namespace ScoutFs.Archiver.Files;

/// <summary>What an ordinary user may learn from the catalogue and restore: its own inodes, below directories to which
/// it has proved access. No path is resolved on its behalf.</summary>
/// <param name="Uid">The user.</param>
/// <param name="Groups">Its groups. The first replaces any other.</param>
/// <param name="Sources">Ways to the one path that it has asked for. The first that has a history counts.</param>
/// <param name="Target">Where it may restore. No name: into that very directory.</param>
internal sealed record UserScope(
    uint Uid, IReadOnlyList<uint> Groups, IReadOnlyList<UserScope.Way> Sources, UserScope.Way? Target = null)
{
    /// <summary>The records of an inode that the user sees. It sees none of one that was given away.</summary>
    public IReadOnlyList<InodeRecord> Filter(IReadOnlyList<InodeRecord> records) =>
        Sources.Any(way => way.Names.Count == 0 && way.Directory == records[0].Ino) ? records
        : records.LastOrDefault(record => !record.IsGone)?.Uid != Uid ? []
        : [.. records.Where(record => record.IsGone || record.Uid == Uid)];

    /// <summary>A record without what only root, or a member of its group, could give to a file.</summary>
    public InodeRecord Strip(InodeRecord record)
    {
        bool isMember = Groups.Contains(record.Gid);
        uint dropped = !isMember ? SetGroup | GroupAccess : record.ToState().IsDirectory ? 0 : SetGroup;
        return record with
        {
            Mode = record.Mode & ~(SetUser | dropped),
            Gid = isMember ? record.Gid : Groups[0],
            IsRetained = false,
            Xattrs = record.Xattrs?.Where(xattr => xattr.Key.StartsWith("user.", StringComparison.Ordinal)
                || (isMember && InodeRestorer.AccessXattrs.Contains(xattr.Key))).ToDictionary(),
        };
    }

    /// <summary>This scope with the names that a mount has shown as they are stored.</summary>
    public UserScope ToStored(NameRules rules)
    {
        return this with { Sources = [.. Sources.Select(Convert)], Target = Target is null ? null : Convert(Target) };

        Way Convert(Way way) => way with { Names = [.. way.Names.Select(rules.ToStored)] };
    }

    /// <summary>A path that begins at an inode.</summary>
    /// <param name="Directory">The inode.</param>
    /// <param name="Names">The names below it, which need not exist.</param>
    internal sealed record Way(ulong Directory, IReadOnlyList<string> Names);
}

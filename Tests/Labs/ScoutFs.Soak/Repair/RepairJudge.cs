using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Repair;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Repair;

/// <summary>Compares the files of a repaired volume with those before the damage, and with the report.</summary>
/// <param name="sound">The volume before the damage.</param>
/// <param name="accident">The damaged copy.</param>
/// <param name="after">The inodes of the repaired volume.</param>
/// <param name="files">The files that the repair reported.</param>
internal sealed class RepairJudge(
    SoundVolume sound, Accident accident, Dictionary<ulong, StoredInode> after, List<AffectedFile> files)
{
    private const string DamagedTag = "scoutfs.hide.srch.damaged";
    private const FileDamage Doubtful = FileDamage.Outdated | FileDamage.Unverified | FileDamage.AttributesLost;

    private readonly Dictionary<ulong, FileDamage> _reported = files.GroupBy(static file => file.Ino).ToDictionary(
        static same => same.Key,
        static same => same.Aggregate(default(FileDamage), static (all, file) => all | file.Damage));

    // The directory that the repair created, or 0.
    private readonly ulong _lostAndFound = after[FormatConstants.RootIno].Entries.FirstOrDefault(entry =>
        entry.Name.StartsWith("lost+found", StringComparison.Ordinal) && !sound.Inodes.ContainsKey(entry.Ino)).Ino;

    /// <summary>Returns the first violation, or null.</summary>
    public string? Judge(RepairReport report)
    {
        if (after.Keys.FirstOrDefault(ino => HasWrongData(ino) && !IsMarked(ino)) is > 0 and ulong unmarked)
            return FormattableString.Invariant($"A file with wrong data is not reported and marked: inode {unmarked}");
        if (files.Exists(static file => file.Damage != FileDamage.Recovered) && !report.HasLosses)
            return "Files are damaged, but the exit status is 0";

        // Nothing can name the files that changed since.
        if (accident.IsMetaRolledBack)
            return report is { Gaps.Count: > 0, HasLosses: true } ? null : "Changes are lost, but no gap is reported";
        foreach (ulong ino in sound.Inodes.Keys.Union(after.Keys))
        {
            var (old, now) = (sound.Inodes.GetValueOrDefault(ino), after.GetValueOrDefault(ino));
            if (Judge(ino, old, now) is { } violation)
            {
                return FormattableString.Invariant(
                    $"{violation}: inode {ino}, reported as {DamageOf(ino)}\n  before: {old}\n  after:  {now}");
            }
        }

        return files.Find(file => !file.Damage.HasFlag(FileDamage.Lost) && !HasPath(file)) is { } misnamed
            ? $"A reported path does not lead to its file: {misnamed}"
            : null;
    }

    private string? Judge(ulong ino, StoredInode? old, StoredInode? now)
    {
        if (now is null)
            return JudgeMissing(ino, old!);
        if (HasForeignData(ino, old, now))
            return "A file has a data block that another file reused";

        // No application can reach an orphan.
        if (ino == _lostAndFound || (now.Item.Nlink == 0U && (old is null || old.Item.Nlink == 0U)))
            return null;
        if (old is null || old.Item.Nlink == 0U)
            return IsReported(ino, Doubtful) ? null : "A deleted file is back without a warning";
        if (HasSurvived(ino) && !now.Includes(old))
            return "A file whose own items survived has lost some of them";
        if (HasSurvived(ino) && old.Links.Any(link => after.ContainsKey(link.Directory) && !now.Links.Contains(link)))
            return "A file whose own items survived has lost a name";
        if (!now.HasDataOf(old) && !IsReported(ino, Doubtful | FileDamage.DataLost | FileDamage.Offline))
            return "Wrong data is not reported";
        if (!now.HasDataOf(old) && !IsReported(ino, Doubtful | FileDamage.DataLost)
            && (now.Item.DataVersion != old.Item.DataVersion || now.Item.Size != old.Item.Size))
        {
            return "An offline file would be recalled in another version";
        }

        if (!now.HasXattrsOf(old, DamagedTag) && !IsReported(ino, Doubtful | FileDamage.XattrsLost))
            return "Wrong xattrs are not reported";
        if (!now.HasAttributesOf(old) && !IsReported(ino, Doubtful))
            return "Wrong attributes are not reported";
        bool isSame = now.HasItemOf(old) && now.Links.SetEquals(old.Links) && now.Entries.SetEquals(old.Entries);
        bool hasGainedLostAndFound = ino == FormatConstants.RootIno && _lostAndFound != 0
            && now.Entries.Where(entry => entry.Ino != _lostAndFound).ToHashSet().SetEquals(old.Entries);
        return isSame || hasGainedLostAndFound || IsReported(ino, ~FileDamage.Recovered)
            ? null
            : "A change of the inode, its names or its entries is not reported";
    }

    private string? JudgeMissing(ulong ino, StoredInode old)
    {
        if (old.Item.Nlink == 0U)
            return null;
        if (HasSurvived(ino))
            return "A file whose own items survived is missing";

        // A file of which no trace is left can be reported only through its directory.
        bool isExplained = IsReported(ino, FileDamage.Lost) || old.Links.All(link =>
            !after.ContainsKey(link.Directory) || IsReported(link.Directory, Doubtful | FileDamage.EntriesLost));
        return isExplained ? null : "A file is missing, and neither it nor its directory is reported";
    }

    private bool HasForeignData(ulong ino, StoredInode? old, StoredInode now)
    {
        if (old is not null && now.HasDataOf(old))
            return false;
        Span<byte> stamp = stackalloc byte[sizeof(ulong)];
        foreach (var (_, blkno) in now.WrittenBlocks())
        {
            sound.Volume.Data.Read((long)blkno * FormatConstants.SmallBlockBytes, stamp);
            ulong owner = sound.DataOwners.TryGetValue(blkno, out ulong live) ? live
                : sound.History is null ? ino
                : Disk.Ref<Le64>(stamp).Value;
            if (owner != ino)
                return true;
        }

        return false;
    }

    private bool HasPath(AffectedFile file)
    {
        if (file.Path is null)
            return false;
        ulong at = FormatConstants.RootIno;
        string path = Encoding.Latin1.GetString(file.Path);
        foreach (string name in path.Split('/', StringSplitOptions.RemoveEmptyEntries))
            at = after.GetValueOrDefault(at)?.Entries.FirstOrDefault(entry => entry.Name == name).Ino ?? 0;
        return at == file.Ino;
    }

    private bool HasWrongData(ulong ino) => after[ino].Item.Nlink != 0U && after[ino].WrittenBlocks().Any(block =>
        accident.IsMetaRolledBack ? sound.DataOwners.GetValueOrDefault(block.Blkno) != ino
        : accident.Log.Count > 0 && accident.IsChanged(block.Blkno));

    private bool IsMarked(ulong ino) =>
        IsReported(ino, ~FileDamage.Recovered) && after[ino].Xattrs.ContainsKey(DamagedTag);

    private bool HasSurvived(ulong ino) => !sound.OwnLeaves[ino].Overlaps(accident.Blocks)
        && !sound.Inodes[ino].Extents.Exists(
            extent => extent.Blkno != 0 && accident.MayLose(extent.Blkno, extent.Count));

    private FileDamage DamageOf(ulong ino) => _reported.GetValueOrDefault(ino);

    private bool IsReported(ulong ino, FileDamage anyOf) => (DamageOf(ino) & anyOf) != 0;
}

using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Accounting;

/// <summary>The only code that decides which <see cref="DerivedNames"/> an inode has. For one batch of inodes.
/// </summary>
/// <remarks>
/// <para>Each write returns the inode to the change feed, where it is compared again. So a stale or interrupted write
/// corrects itself, and writers need no mutual exclusion.</para>
/// <para>A directory's move and a new policy change no file. Each directory above a counted file therefore has a
/// <i>mark</i>: a digest of all that its place means for its files. One with a wrong mark is <i>outdated</i>, until
/// <see cref="FolderRecount"/> has examined its entries.</para>
/// </remarks>
internal sealed class DerivedXattrs
{
    private static readonly ReleaseSettings NoSettings = new(0, 0, TimeSpan.Zero, 0, IsLargestFirst: false);

    private readonly VolumePolicy _policy;
    private readonly NameRules _names;
    private readonly Ancestors _above;

    // The rules that decide when a file is due, if any file ever is, and those that place files.
    private readonly ReleaseSettings _relevant;
    private readonly HashSet<ulong> _marked = [];
    private readonly List<XattrChange> _changes = [];
    private readonly Dictionary<ulong, ulong> _folders = [];

    // Those of the file that is being counted.
    private readonly Dictionary<string, string> _wanted = new(StringComparer.Ordinal);

    private DerivedXattrs(VolumePolicy policy, NameRules names, Ancestors above)
    {
        (_policy, _names, _above) = (policy, names, above);
        _relevant = NoSettings with
        {
            Policies = [.. policy.Rules.Where(one => one.IsPlacing || (one.IsReleased is { } && policy.HasTimedRules))],
        };
    }

    /// <summary>The xattr of an outdated directory. It is a total, so that all of them can be listed.</summary>
    public static string OutdatedXattrOf(ulong directory) => DerivedNames.Total(TotalKind.Outdated, directory);

    /// <summary>The changes that some inodes and the directories above them need, in the order of their writing.
    /// </summary>
    public static async Task<IReadOnlyList<XattrChange>> PlanAsync(
        IArchiveVolume volume, IEnumerable<InodeDescription> inodes, CancellationToken cancellationToken)
    {
        var relevant = inodes
            .Where(one => one.Inode.IsFile ? one.Links.Count > 0 : one.Derived.Keys.Any(DerivedNames.IsMark))
            .ToList();
        if (relevant.Count == 0)
            return [];
        var plan = await BeginAsync(volume, relevant, cancellationToken);
        foreach (var inode in relevant)
        {
            foreach (var link in inode.Links)
            {
                if (!plan._marked.Contains(link.Directory))
                    plan.MarkUpward(link.Directory);
            }

            if (inode.Inode.IsFile)
                plan.Count(inode);
            else
                plan.Mark(inode);
        }

        return plan._changes;
    }

    /// <summary>Makes those changes.</summary>
    /// <param name="volume">The volume.</param>
    /// <param name="inodes">Inodes of any type.</param>
    /// <param name="fail">Receives each inode that exists and cannot be changed.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The changes.</returns>
    public static async Task<IReadOnlyList<XattrChange>> UpdateAsync(
        IArchiveVolume volume,
        IEnumerable<InodeDescription> inodes,
        Func<ulong, Exception, Task> fail,
        CancellationToken cancellationToken)
    {
        var changes = await PlanAsync(volume, inodes, cancellationToken);
        await ApplyAsync(volume, changes, fail, cancellationToken);
        return changes;
    }

    /// <summary>Makes changes that were planned before.</summary>
    public static async Task ApplyAsync(
        IArchiveVolume volume,
        IReadOnlyList<XattrChange> changes,
        Func<ulong, Exception, Task> fail,
        CancellationToken cancellationToken)
    {
        if (changes.Count == 0)
            return;
        foreach (var (ino, exception) in await volume.ChangeXattrsAsync(changes, cancellationToken))
        {
            if (exception.Fault == VolumeFault.Lost)
                throw exception;
            if (exception.Fault == VolumeFault.Refused)
                await fail(ino, exception);
        }
    }

    /// <summary>Leaves an outdated directory with only the right mark, before its entries are examined.</summary>
    public static async Task ResetAsync(
        IArchiveVolume volume,
        InodeDescription directory,
        Func<ulong, Exception, Task> fail,
        CancellationToken cancellationToken)
    {
        string? right = (await BeginAsync(volume, [directory], cancellationToken)).MarkOf(directory);
        var changes = directory.Derived.Keys.Where(name => DerivedNames.IsMark(name) && name != right)
            .Select(name => new XattrChange(directory.Inode.Ino, name, null));
        await ApplyAsync(
            volume, right is null ? [] : [new(directory.Inode.Ino, right, ""), .. changes], fail, cancellationToken);
    }

    private static async Task<DerivedXattrs> BeginAsync(
        IArchiveVolume volume, List<InodeDescription> inodes, CancellationToken cancellationToken) => new(
        await volume.GetPolicyAsync(isFresh: true, cancellationToken),
        (await volume.GetNamesAsync(cancellationToken)).Shared,
        await Ancestors.FindAsync(volume, inodes, cancellationToken));

    private void MarkUpward(ulong directory)
    {
        foreach (ulong ino in _above.ListUpward(directory).Reverse().Where(_above.Found.ContainsKey))
            Mark(_above.Found[ino]);
    }

    private void Mark(InodeDescription directory)
    {
        ulong ino = directory.Inode.Ino;
        if (!_marked.Add(ino) || MarkOf(directory) is not { } right)
            return;
        if (directory.Derived.Keys.Any(name => DerivedNames.IsMark(name) && name != right)
            && !directory.Derived.ContainsKey(OutdatedXattrOf(ino)))
            _changes.Add(new XattrChange(ino, OutdatedXattrOf(ino), "0"));
        if (!directory.Derived.ContainsKey(right))
            _changes.Add(new XattrChange(ino, right, ""));
    }

    // Null: it is being moved or deleted, or a directory above it is unreadable.
    private string? MarkOf(InodeDescription directory)
    {
        bool isRoot = directory.Inode.Ino == InodeState.RootIno;
        if ((isRoot ? "" : _above.PathsOf(directory).FirstOrDefault()) is not { } path)
            return null;
        int level = path.AsSpan().Count('/');
        string place = level <= _policy.FolderDepth ? $"level {level}" : $"in {FolderOf(directory.Links[0])}";

        // A rule for a folder further down depends on the names so far.
        var rules = from rule in _relevant.Policies
                    let isInside = _names.StartsWith(path + "/", rule.Path)
                    where isInside || _names.StartsWith(rule.Path, path + "/")
                    select $"\n{VolumePolicy.TextOf(rule)}{(isInside ? "" : path)}";
        return DerivedNames.Mark(
            $"{_policy.FolderDepth} {string.Join(',', _policy.Counted)} {place}{string.Concat(rules)}");
    }

    // 0: unknown.
    private ulong FolderOf(LinkRecord link)
    {
        if (_folders.TryGetValue(link.Directory, out ulong known))
            return known;
        var upward = _above.ListUpward(link.Directory).ToList();
        return _folders[link.Directory] =
            upward[^1] == InodeState.RootIno ? upward[Math.Max(0, upward.Count - 1 - _policy.FolderDepth)] : 0;
    }

    private void Count(InodeDescription file)
    {
        var (inode, state) = (file.Inode, UsageStates.Of(file));
        string size = inode.Size.ToString(CultureInfo.InvariantCulture);
        ulong folder = file.Links is [var only] ? FolderOf(only) : file.Links.Min(FolderOf);
        var wanted = _wanted;
        wanted.Clear();
        wanted[DerivedNames.Total(state, folder, inode.Uid)] = size;
        if (!state.LacksCopy() && file.Tag?.Placement?.Stores is { } stores)
            wanted[PlacedTotals.XattrOf(state, folder, stores)] = size;
        if (file.Tag is not null && file.Tag.Placement != Placements.Of(_policy, file, _above, _names))
            wanted[DerivedNames.Misplaced] = "";
        foreach (var kind in _policy.Counted)
        {
            ulong id = kind switch { TotalKind.User => inode.Uid, TotalKind.Group => inode.Gid, _ => inode.Project };
            wanted[DerivedNames.Total(kind, id)] = size;
        }

        // A recalled file gets its new time of use together with its place in the release index.
        if (_policy.HasTimedRules && !state.LacksCopy() && file is { HasReleasableData: true, IsIndexed: true }
            && file.Tag is { } tag && _relevant.ForPaths(_above.PathsOf(file), inode, _names).ReleaseAfter is { } age)
            wanted[DerivedNames.Due((tag.UsedBefore != 0 ? tag.UsedBefore : tag.Used) + (long)age.TotalSeconds)] = "";
        foreach (var (name, value) in file.Derived)
        {
            if (!wanted.TryGetValue(name, out string? right))
                _changes.Add(new XattrChange(inode.Ino, name, null));
            else if (right == value)
                _ = wanted.Remove(name);
        }

        foreach (var (name, value) in wanted)
            _changes.Add(new XattrChange(inode.Ino, name, value));
    }
}

using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Volumes;

/// <summary>Finds the folders of rules.</summary>
internal static class RuleFolders
{
    /// <summary>The name of a rule that has lost its folder, so that its files may have the stores of another rule.
    /// </summary>
    public static async Task<string?> FindLostPlacementAsync(
        this IArchiveVolume volume, VolumePolicy policy, CancellationToken end) =>
        (await policy.Rules.ToAsyncEnumerable().FirstOrDefaultAsync(
            async (rule, token) => rule.PlacedIn is not null && !await volume.HasFolderAsync(rule.Path, token), end))
        ?.Name;

    /// <summary>Whether the volume has the directory of a rule, by the name rules that all archivers share.</summary>
    public static async Task<bool> HasFolderAsync(this IArchiveVolume volume, string path, CancellationToken end)
    {
        var rules = (await volume.GetNamesAsync(end)).Shared;
        ulong ino = InodeState.RootIno;
        foreach (string name in path.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            ulong parent = ino;
            ino = await Attempt.OrDefaultAsync(() => FindAsync(parent, name), VolumeCallException.IsOfInode);
            if (ino == 0)
                return false;
        }

        return true;

        async Task<ulong> FindAsync(ulong parent, string name)
        {
            ulong found = await volume.FindEntryAsync(parent, name, end);
            if (await volume.PeekAsync(found == 0 ? [] : [found], end) is [{ Inode.IsDirectory: true } directory]
                && directory.Links.Any(link => IsSame(RecordText.Decode(link.Name))))
                return found;
            return rules == NameRules.Exact ? 0 : (await volume.ListDirectoryAsync(parent, end)
                .FirstOrDefaultAsync(entry => entry.IsDirectory && IsSame(entry.Name), end)).Ino;

            bool IsSame(string stored) => rules.StartsWith(stored + "/", name + "/");
        }
    }
}

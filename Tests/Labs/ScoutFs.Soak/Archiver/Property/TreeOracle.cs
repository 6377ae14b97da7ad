using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Client;
using ScoutFs.Soak.Mounted;

namespace ScoutFs.Soak.Archiver.Property;

/// <summary>Compares the current volume with the model. It allows only what the manual allows.
/// </summary>
internal sealed class TreeOracle(ArchiveSite site, ModelTree model)
{
    private const string LostAndFound = "lost+found";

    /// <summary>Takes the attributes that a user's change has left into the model.</summary>
    public void Observe(ModelInode inode) => inode.Attributes = site.Tree.Describe(inode.Path);

    public void CheckAttributes(ModelInode inode)
    {
        Require(inode, "attributes", inode.Attributes, site.Tree.Describe(inode.Path));
        if (inode.Atime is not { } atime)
            return;
        var status = site.Tree.Stat(inode.Path);
        Require(inode, "atime", atime, (status.AtimeSec, status.AtimeNsec));
    }

    /// <summary>Reads a file, which recalls it if it is offline.</summary>
    public void CheckContents(ModelInode file, bool keepsAtime = true)
    {
        site.Tree.Compare(file.Path, file.Contents, file.Contents.ListRanges(), keepsAtime);
        if (!keepsAtime)
            file.Atime = null;
    }

    /// <summary>Compares all names and attributes of a rebuilt volume, without reading any file.</summary>
    /// <remarks>Files that were deleted since the last cleaning may have come back. They are deleted again.</remarks>
    public void CheckRebuilt()
    {
        if (ListDifferences() is [var first, ..])
            throw new SoakFailure($"The rebuilt volume differs from the model. {first.Text}");
        foreach (var (directory, name) in model.Directories.SelectMany(ListExtraNames).ToList())
        {
            DeleteTree(directory.PathOf(name));
            Observe(directory);
        }
    }

    /// <summary>Compares all names and attributes, and takes the volume's inode numbers into the model.</summary>
    public List<Difference> ListDifferences()
    {
        site.Log.Note("compare names and attributes");
        var differences = new List<Difference>();
        foreach (var inode in model.Inodes)
        {
            try
            {
                CheckInode(inode);
            }
            catch (Exception failure) when (failure is SoakFailure or ProgramFailure)
            {
                differences.Add(new Difference(inode, failure.Message) { IsMissing = failure is ProgramFailure });
            }
        }

        return differences;
    }

    /// <summary>Checks that nothing was released against the policy, and finds what should have been released.
    /// </summary>
    /// <param name="policy">A policy that releases.</param>
    /// <param name="before">The files before the release.</param>
    /// <returns>The files that the policy releases and that are still online.</returns>
    public List<ModelInode> ListUnreleased(ArchivePolicy policy, Dictionary<ulong, FileState> before)
    {
        var after = site.Probe.GetAll(model.Files);
        var online = new List<ModelInode>();
        foreach (var file in model.Files)
        {
            var (old, now) = (before[file.Ino], after[file.Ino]);
            if (file.IsPinned || file.Paths.All(policy.Keeps) || now.Size < policy.MinSize)
            {
                if (now.OfflineBytes > old.OfflineBytes)
                    throw new SoakFailure($"{file} was released against the policy.");
            }
            else if (!file.Paths.Any(policy.Keeps) && now is { Size: > 0, OnlineBytes: > 0 })
            {
                online.Add(file);
            }
        }

        return online;
    }

    private static void Require<T>(ModelInode inode, string what, T expected, T found)
    {
        if (!EqualityComparer<T>.Default.Equals(expected, found))
            throw new SoakFailure($"Wrong {what} of {inode}:\n  {found}, not\n  {expected}");
    }

    private void CheckInode(ModelInode inode)
    {
        inode.Ino = site.Tree.Stat(inode.Path).Ino;
        foreach (string path in inode.Paths.Skip(1))
            Require(inode, "inode number of a hard link", inode.Ino, site.Tree.Stat(path).Ino);
        CheckAttributes(inode);
        var state = site.Probe.Get(inode.Ino);
        Require(inode, "retention", inode.IsRetained, state.IsRetained);
        Require(inode, "project ID", inode.ProjectId, state.ProjectId);
        foreach (var (_, name) in inode.Kind == InodeKind.Directory ? ListExtraNames(inode) : [])
        {
            string path = inode.PathOf(name);
            if (!(path == LostAndFound ? model.HasDeletions : model.WasDeleted(inode, name)))
                throw new SoakFailure($"The volume has {ByteStrings.Quote(path)}, which the model lacks.");
        }
    }

    private IEnumerable<(ModelInode Directory, string Name)> ListExtraNames(ModelInode directory) =>
        site.Tree.List(directory.Path).Except(directory.Entries.Keys).Select(name => (directory, name));

    private void DeleteTree(string path)
    {
        var status = site.Tree.Stat(path);
        if (status.IsDirectory)
        {
            foreach (string name in site.Tree.List(path))
                DeleteTree($"{path}/{name}");
        }
        else if (site.Probe.Get(status.Ino).IsRetained)
        {
            site.Probe.Set(status.Ino, new FileChanges { IsRetained = false });
        }

        site.Tree.Remove(path, status.IsDirectory);
    }
}

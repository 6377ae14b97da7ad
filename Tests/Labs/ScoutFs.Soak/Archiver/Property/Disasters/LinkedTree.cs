using System.Linq;
using ScoutFs.Soak.Mounted;

namespace ScoutFs.Soak.Archiver.Property.Disasters;

/// <summary>A directory with hard links, within it and to files outside, is deleted and restored.</summary>
internal static class LinkedTree
{
    public static void Restore(Drill drill)
    {
        string name = drill.Begin("a directory with hard links is deleted");
        var (site, editor, prng) = (drill.Site, drill.Editor, drill.Prng);
        var top = editor.Create(drill.Model.Root, name, InodeKind.Directory);
        ModelInode[] directories = [top, editor.Create(top, "below", InodeKind.Directory)];

        // Each has a name in the root, and one or two in the tree.
        ModelInode[] files = [.. drill.CreateWitnesses(), .. drill.CreateWitnesses()];
        foreach (var (index, file) in files.Index())
        {
            for (int link = 0; link <= index / 2; link++)
                editor.Link(file, prng.Pick(directories), $"link-{index}-{link}");
        }

        editor.Remove(prng.Pick(files));
        drill.Archive(releases: prng.OneIn(2));
        var groups = files.Select(file => (file.Contents, Links: file.Links
            .Where(link => link.Directory.IsWithin(top))
            .Select(link => (Index: link.Directory == top ? 0 : 1, link.Name))
            .ToList())).ToList();
        editor.RemoveTree(top);
        drill.Archive(releases: false);
        if (prng.OneIn(2))
            _ = site.Archiver("clean").Finish();

        string target = $"{name}-restored";
        _ = site.Archiver("restore", site.Tree.Full(name), "--to", site.Tree.Full(target)).Finish();
        try
        {
            directories[0] = editor.Adopt(drill.Model.Root, target, InodeKind.Directory);
            directories[1] = editor.Adopt(directories[0], "below", InodeKind.Directory);
            foreach (var (contents, links) in groups)
            {
                var file = editor.Adopt(directories[links[0].Index], links[0].Name, InodeKind.File, contents);
                links[1..].ForEach(link => drill.Model.Link(directories[link.Index], link.Name, file));
                RequireSeparate(site, file);
                drill.Oracle.CheckContents(file);
            }
        }
        catch (ProgramFailure failure)
        {
            throw new SoakFailure($"restore has succeeded, but {failure.Message}");
        }

        editor.RemoveTree(directories[0]);
    }

    // Links within the tree stay links; a link to a file outside becomes a separate file.
    private static void RequireSeparate(ArchiveSite site, ModelInode file)
    {
        if (file.Paths.Select(site.Tree.Stat).Any(status => status.Ino != file.Ino || status.Links != file.Links.Count))
            throw new SoakFailure($"restore has succeeded, but {file} does not have its {file.Links.Count} links.");
        if (site.Probe.Get(file.Ino).OfflineBytes > 0)
            throw new SoakFailure($"restore has succeeded, but {file} is offline.");
    }
}

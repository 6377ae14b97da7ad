using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.RegularExpressions;
using ScoutFs.Soak.Mounted;

namespace ScoutFs.Soak.Archiver.Property.Disasters;

/// <summary>The invariant of all disasters: where the result of a command differs from the model, the command has
/// failed and has named the file or the gap.</summary>
/// <param name="drill">The site and the model.</param>
/// <param name="gap">Matches a description of what the disaster has destroyed. Null: nothing that the archive needs,
/// so no result may differ.</param>
internal sealed class Audit(Drill drill, Regex? gap = null)
{
    private int _countRestored;

    private ArchiveSite Site => drill.Site;

    /// <summary>The FSID for "versions" and "restore"; null: the volume's own.</summary>
    public string? From { get; init; }

    private string[] FromOption => From is null ? [] : ["--from", From];

    /// <summary>Recalls and reads every file.</summary>
    /// <returns>The files that cannot be recalled.</returns>
    public List<ModelInode> ReadAll()
    {
        var recall = Site.Archiver("recall", Site.Tree.Full("")).Conclude();
        var online = drill.ListOnline(drill.Model.Files);
        var lost = drill.Model.Files.Except(online).ToList();
        foreach (var file in lost)
            Excuse(recall, recall.Reports(file), $"{file} is still offline");
        Site.Log.Note("read all online files");
        online.ForEach(file => drill.Oracle.CheckContents(file));
        return lost;
    }

    /// <summary>Reads a file that cannot be recalled beside the service. That must neither hang nor return wrong data.
    /// </summary>
    public void ReadLost(ModelInode file)
    {
        Site.StartService();
        Site.Log.Note($"read the lost {file}");
        try
        {
            drill.Oracle.CheckContents(file);
        }
        catch (ProgramFailure failure) when (failure.Message.Contains("EIO", StringComparison.Ordinal))
        {
            Site.Log.Note(failure.Message);
        }

        Site.StopService(isKilled: false);
    }

    /// <summary>Checks that "verify" names the lost files, and that "status" is unhealthy afterward.</summary>
    public CommandResult Verify(List<ModelInode> lost)
    {
        var verify = Site.Archiver("verify").Conclude();
        foreach (var file in lost)
            Excuse(verify, verify.Reports(file), $"{file} cannot be recalled");
        if (lost is [var first, ..] && Site.Archiver("status").Conclude() is { HasFailed: false } status)
            throw new SoakFailure($"verify has found that {first} is lost, but {status.Summary}");
        return verify;
    }

    /// <summary>Lists and restores earlier versions. The restored files join the model.</summary>
    public void Restore(List<PastVersion> versions)
    {
        string[] paths = [.. versions.Select(version => Site.Tree.Full(version.Path))];
        var list = Site.Archiver("versions", [.. paths, "--json", .. FromOption]).Conclude();
        foreach (var version in versions)
        {
            if (!list.Output.Contains($"\"version\":\"{version.Id}\"", StringComparison.Ordinal))
                Excuse(list, list.Reports(version.Path), $"Version {version.Id} of {version.Path} is not listed");
            Restore(version);
        }
    }

    /// <summary>Replaces the volume by a rebuilt one, and compares names and attributes.</summary>
    /// <returns>Whether it equals the model.</returns>
    public bool Rebuild()
    {
        string fsid = Site.ArchivedFsid;
        Site.ReplaceVolume();
        drill.Configure(releases: false);
        var rebuild = Site.Archiver("rebuild", Site.Tree.Full(""), "--from", fsid).Conclude();
        var differences = drill.Oracle.ListDifferences();
        foreach (var difference in differences)
            Excuse(rebuild, rebuild.Reports(difference.Inode), difference.Text);
        if (differences.Count > 0)
            return false;
        drill.Oracle.CheckRebuilt();
        return true;
    }

    /// <summary>Checks that the stores still have the data of witnesses.</summary>
    public void RequireStored(IEnumerable<PastVersion> versions)
    {
        if (versions.FirstOrDefault(version => !drill.IsStored(version.Contents)) is { } gone)
            throw new SoakFailure($"The archiver has destroyed the copy of version {gone.Id} of {gone.Path}.");
    }

    private void Restore(PastVersion version)
    {
        string name = $"{version.Path}-{version.Id}-{++_countRestored}";
        string[] arguments = [Site.Tree.Full(version.Path), "--version", version.Id, "--to", Site.Tree.Full(name)];
        var restore = Site.Archiver("restore", [.. arguments, .. FromOption]).Conclude();
        bool exists = Site.Tree.List(".").Contains(name);
        if (exists && Site.Probe.Get(Site.Tree.Stat(name).Ino).OfflineBytes == 0)
        {
            drill.Oracle.CheckContents(drill.Editor.Adopt(drill.Model.Root, name, InodeKind.File, version.Contents));
            return;
        }

        Excuse(restore, restore.Reports(version.Path), $"Version {version.Id} of {version.Path} is not restored");
        if (exists)
            drill.Editor.Remove(drill.Editor.Adopt(drill.Model.Root, name, InodeKind.File));
    }

    private void Excuse(CommandResult result, bool namesFile, string difference)
    {
        if (gap is null)
            throw new SoakFailure($"{difference}\nThe archive has lost nothing that explains this. {result.Summary}");
        if (!namesFile && !result.Reports(gap))
            throw new SoakFailure($"{difference}\nThe command has not failed and said so. {result.Summary}");
    }
}

using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text.RegularExpressions;
using ScoutFs.Soak.Mounted;

namespace ScoutFs.Soak.Archiver.Property.Disasters;

/// <summary>The devices of a volume whose files are all archived are rolled back or overwritten.</summary>
internal sealed partial class DeviceAccident
{
    // Super blocks, quorum blocks and stamps, but no btree block and no file data.
    private const int HeadBytes = 128 << 10;

    private readonly Drill _drill;
    private readonly ArchiveSite _site;
    private readonly ModelInode[] _witnesses;
    private readonly Checkpoint _checkpoint;

    // After a rollback of the metadata: the data that files had last. To recover all of that is right, too.
    private Dictionary<ModelInode, ModelContents> _lastData = [];

    /// <summary>Leaves some files online and some offline, and takes a snapshot.</summary>
    public DeviceAccident(Drill drill)
    {
        (_drill, _site) = (drill, drill.Site);
        _ = drill.Begin("an accident to the devices");
        var released = drill.CreateWitnesses();
        drill.Archive(releases: drill.Prng.OneIn(2));
        _witnesses = [.. drill.CreateWitnesses(), .. released];
        drill.Archive(releases: false);
        _checkpoint = new Checkpoint(_site, drill.Model);
    }

    /// <summary>Both devices return to the snapshot. Nothing is lost, and the scenario continues from there.</summary>
    public void RollBackBoth()
    {
        var later = Advance(releases: true);
        var audit = new Audit(_drill) { From = _site.ArchivedFsid };
        _site.Unmount();
        RollBack(_checkpoint.Meta, _site.Volume.Meta);
        RollBack(_checkpoint.Data, _site.Volume.Data);
        _checkpoint.RestoreModel();
        _checkpoint.Discard();
        _site.CountRollback();
        _site.Remount();

        // The same changes get the same inode numbers and versions again.
        _ = Advance(releases: true);
        audit.Restore([later[0], later[^1]]);
        _ = audit.ReadAll();
        _ = _site.Archiver("verify").Finish();
    }

    /// <summary>One device returns to the snapshot, which gives files old data or that of other files.</summary>
    public void RollBackOne()
    {
        var (prng, volume) = (_drill.Prng, _site.Volume);
        var kept = Advance(releases: false);
        _site.Unmount();
        bool isMeta = prng.OneIn(2);

        // With a start of the data device that fits the metadata, only the archive's checksums show the accident.
        bool isHidden = prng.OneIn(2);
        byte[] head = ReadHead(isMeta ? _checkpoint.Data : volume.Data);
        RollBack(isMeta ? _checkpoint.Meta : _checkpoint.Data, isMeta ? volume.Meta : volume.Data);
        if (isMeta)
        {
            _lastData = _witnesses.ToDictionary(static file => file, static file => file.Contents);
            _checkpoint.RestoreModel();
        }

        if (isHidden)
        {
            Overwrite(volume.Data, head);
            _site.Remount();
            FindCorruptFiles();
        }
        else
        {
            Repair(["SCOUTFS_VOLUME_IS_COPY=1"], [], losesMetadata: false);
        }

        End(kept);
    }

    /// <summary>The start of one device or of both is overwritten, or both are formatted.</summary>
    public void OverwriteStarts()
    {
        var (prng, volume) = (_drill.Prng, _site.Volume);
        var kept = _witnesses.Select(_drill.VersionOf).ToList();
        string fsid = $"{_site.Probe.Fsid:x16}";
        _site.Unmount();
        if (prng.OneIn(4))
        {
            _ = _site.Scoutfs("mkfs", "-A", "--force", "-Q", "0,127.0.0.1,5000", volume.Meta, volume.Data).Finish();
            Repair([], ["--take-over", "--force", "--fsid", fsid], losesMetadata: true);
        }
        else
        {
            string[] devices = prng.Pick<string[]>([[volume.Meta], [volume.Data], [volume.Meta, volume.Data]]);
            byte[] bytes = new byte[prng.Pick([HeadBytes, 1 << 20, 16 << 20])];
            Array.Fill(bytes, prng.Pick<byte>([0, 0, 0xff]));
            Array.ForEach(devices, device => Overwrite(device, bytes));
            Repair([], ["--take-over", "--force"], devices.Contains(volume.Meta) && bytes.Length > HeadBytes);
        }

        End(kept);
    }

    [GeneratedRegex("\"gaps\": ?\\[\\s*\"")]
    private static partial Regex Gap();

    private static byte[] ReadHead(string device)
    {
        byte[] head = new byte[HeadBytes];
        using var file = File.OpenRead(device);
        file.ReadExactly(head);
        return head;
    }

    // Overwrites a file in place, frees the blocks of another, and creates files. Returns the new versions.
    private List<PastVersion> Advance(bool releases)
    {
        _drill.Editor.Write(_witnesses[1], 0, _witnesses[1].Contents.Size);
        _drill.Rewrite(_witnesses[0]);
        ModelInode[] files = [.. _witnesses[..2], .. _drill.CreateWitnesses()];
        _drill.Archive(releases);
        return [.. files.Select(_drill.VersionOf)];
    }

    private void RollBack(string snapshot, string device)
    {
        _site.Log.Note($"roll {device} back");
        Checkpoint.Copy(snapshot, device);
    }

    private void Overwrite(string device, byte[] bytes)
    {
        _site.Log.Note($"overwrite the first {bytes.Length} bytes of {device}");
        using var file = File.OpenWrite(device);
        file.Write(bytes);
    }

    // The repair must name what it cannot bring back, and then the archive must replace wrong data.
    private void Repair(string[] variables, string[] options, bool losesMetadata)
    {
        var volume = _site.Volume;
        string target = _site.PathOf("repaired.img");
        string[] arguments = ["repair", volume.Meta, volume.Data, "--to", target, "--create", "10G", "--json"];
        var repair = _site.ScoutfsWith(variables, [.. arguments, .. options]).Conclude();
        File.Move(target, volume.Meta, overwrite: true);
        _site.Remount();
        _site.Adopt();

        var differences = _drill.Oracle.ListDifferences();
        foreach (var difference in differences)
        {
            var suspects = _drill.Model.Inodes.Where(inode =>
                inode == difference.Inode || (difference.IsMissing && difference.Inode.IsWithin(inode)));
            Require(losesMetadata && (repair.Reports(Gap()) || suspects.Any(repair.Reports)), difference, repair);
        }

        var files = _drill.Model.Files.Except(differences.Select(static difference => difference.Inode)).ToList();
        foreach (var wrong in ListWrong(files))
            Require(repair.Reports(wrong.Inode), wrong, repair);

        _drill.Configure(releases: _drill.Prng.OneIn(2));
        _ = _site.Archiver("run", "--once").Conclude();
        Restore(files, mayFail: losesMetadata || _lastData.Count > 0);
    }

    private void FindCorruptFiles()
    {
        _drill.Configure(releases: false);
        _ = _site.Archiver("run", "--once").Conclude();
        _ = _site.Archiver("recall", _site.Tree.Full("")).Conclude();
        var corrupt = ListWrong(_drill.Model.Files);
        _site.Log.Note($"{corrupt.Count} files are corrupt");
        if (corrupt.Count == 0)
            return;
        var verify = _site.Archiver("verify").Conclude();
        corrupt.ForEach(wrong => Require(verify.Reports(wrong.Inode), wrong, verify));
        var status = _site.Archiver("status").Conclude();
        Require(status.HasFailed, corrupt[0], status);

        _drill.Configure(releases: true);
        _ = _site.Archiver("run", "--once").Conclude();
        Restore(_drill.Model.Files, mayFail: false);
    }

    private void Restore(List<ModelInode> files, bool mayFail)
    {
        var compare = _site.Archiver("compare", "--marked", "--restore").Conclude();
        var recall = _site.Archiver("recall", _site.Tree.Full("")).Conclude();
        var others = ListWrong(files).ConvertAll(static wrong => wrong.Inode);
        others.ForEach(file => file.Contents = _lastData.GetValueOrDefault(file, file.Contents));
        foreach (var wrong in ListWrong(others))
            Require(mayFail && compare.Reports(wrong.Inode), wrong, compare);
        foreach (var file in files.Except(_drill.ListOnline(files)))
            Require(mayFail && recall.Reports(file), new Difference(file, $"{file} is still offline."), recall);
    }

    // Reads those that are online.
    private List<Difference> ListWrong(List<ModelInode> files)
    {
        _site.Log.Note("read all online files");
        var wrong = new List<Difference>();
        foreach (var file in _drill.ListOnline(files))
        {
            try
            {
                _drill.Oracle.CheckContents(file);
            }
            catch (SoakFailure failure)
            {
                wrong.Add(new Difference(file, failure.Message));
            }
        }

        return wrong;
    }

    private static void Require(bool isExcused, Difference difference, CommandResult result)
    {
        if (!isExcused)
            throw new SoakFailure($"{difference.Text}\nThe command does not account for this. {result.Summary}");
    }

    private void End(List<PastVersion> kept)
    {
        new Audit(_drill).RequireStored(kept);
        _site.Unmount();
        _checkpoint.Return();
    }
}

using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text.RegularExpressions;
using ScoutFs.Soak.Mounted;

namespace ScoutFs.Soak.Archiver.Property.Disasters;

/// <summary>Objects of any kind are deleted, emptied or truncated. Nothing here knows the layout of a store.</summary>
internal sealed partial class ObjectLoss
{
    private const string Incomplete = "missing|incomplete|not complete|corrupt|lacks|lost|gap";

    private readonly Drill _drill;
    private readonly ArchiveSite _site;
    private readonly List<PastVersion> _past;
    private readonly List<PastVersion> _surviving;
    private readonly List<ModelInode> _online;
    private readonly Checkpoint _checkpoint;
    private readonly Audit _audit;

    /// <summary>Archives earlier, released and online versions, and then damages the stores.</summary>
    public ObjectLoss(Drill drill)
    {
        (_drill, _site) = (drill, drill.Site);
        _ = drill.Begin("objects are lost");
        var before = _site.Stores[0].ListKeys();
        var (superseded, released) = (drill.CreateWitnesses(), drill.CreateWitnesses());
        drill.Archive(releases: true);
        _past = drill.Supersede(superseded);
        _ = drill.CreateWitnesses();
        drill.Archive(releases: false);
        if (drill.Prng.OneIn(3))
            _ = _site.Archiver("clean").Finish();
        _online = drill.ListOnline(drill.Model.Files);
        _checkpoint = new Checkpoint(_site, drill.Model);
        _audit = new Audit(drill, Damage(before));
        _surviving = [.. _past.Concat(released.Select(drill.VersionOf)).Where(one => drill.IsStored(one.Contents))];
    }

    /// <summary>The volume is lost before any command has seen the damage.</summary>
    public void LoseVolumeToo()
    {
        if (_audit.Rebuild())
            _ = _audit.ReadAll();
        End();
    }

    /// <summary>Archiving, releasing and cleaning continue. Then the administrator looks for the damage.</summary>
    public void KeepWorking()
    {
        _drill.Configure(releases: true);
        _ = _drill.CreateWitnesses();
        string[][] commands = [["run", "--once"], ["clean"], ["verify", "--quick"]];
        foreach (string[] command in _drill.Prng.Shuffle(commands)[..(1 + _drill.Prng.NextInt32(commands.Length))])
            _ = _site.Archiver(command[0], command[1..]).Conclude();

        _drill.Configure(releases: false);
        var lost = _audit.ReadAll();
        if (lost.Find(_online.Contains) is { } released)
            throw new SoakFailure($"{released} was released without a usable copy.");
        _audit.Restore(_past);
        var verify = _audit.Verify(lost);
        if (!_site.Archiver("run", "--once").Conclude().HasFailed)
        {
            if (lost is [var first, ..])
                _audit.ReadLost(first);

            // A successful verify promises a complete archive.
            var audit = verify.HasFailed ? _audit : new Audit(_drill);
            if (audit.Rebuild())
                _ = audit.ReadAll();
        }

        End();
    }

    // Keys that differ only in their numbers are of one kind.
    [GeneratedRegex("[0-9a-f]*[0-9][0-9a-f]*|\\b[a-f]\\b")]
    private static partial Regex Number();

    // Returns what a message about the damage must match; null if another store makes up for it.
    private Regex? Damage(List<string> before)
    {
        var prng = _drill.Prng;
        var victim = prng.Pick(_site.Stores);
        var stores = prng.OneIn(2) ? _site.Stores : [victim];
        var all = victim.ListKeys();
        var recent = all.Except(before).ToList();

        // Compressed objects hold records, so the loss of one affects many files.
        var records = recent.FindAll(key => File.ReadAllBytes(victim.PathOf(key)) is [0x1f, 0x8b, ..]);

        // A store that lacks all of its newest objects looks like an older, complete one, so only a few are damaged.
        var keys = new List<string>();
        for (int count = stores.Count > 1 ? 1 : 1 + prng.NextInt32(2); count > 0; count--)
        {
            var candidates = prng.Pick([all, recent, recent, records, records]);
            keys.Add(prng.Pick(prng.Pick(candidates.GroupBy(key => Number().Replace(key, "")).ToList()).ToList()));
        }

        foreach (string path in stores.SelectMany(store => keys.Select(store.PathOf)).Where(File.Exists))
        {
            long length = new FileInfo(path).Length;
            long? rest = prng.Pick<long?>([null, null, 0, length / 2, length - 1, prng.NextInt32(1 + (int)length)]);
            _site.Log.Note(rest is null ? $"delete {path}" : $"truncate {path} from {length} to {rest} bytes");
            if (rest is null)
            {
                File.Delete(path);
                continue;
            }

            using var file = File.OpenWrite(path);
            file.SetLength(long.Max(rest.Value, 0));
        }

        // An object at the top identifies the store, so a message may name the store instead.
        var words = keys.Select(static key => Path.GetFileName(key)).ToList();
        if (keys.Exists(words.Contains))
            words.AddRange(stores.Select(static store => store.Root));
        string names = string.Join('|', words.Select(Regex.Escape));
        return stores.Count < _site.Stores.Count
            ? null
            : new Regex($"{names}|catalogue.*({Incomplete})|({Incomplete}).*catalogue", RegexOptions.IgnoreCase);
    }

    private void End()
    {
        _audit.RequireStored(_surviving);
        _site.Unmount();
        _checkpoint.Return();
    }
}

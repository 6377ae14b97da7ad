using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text.Json.Nodes;
using ScoutFs.Soak.Mounted;
using ScoutFs.Testing.Syscalls;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Archiver.Property;

/// <summary>What the administrator does, and what happens to the site, while the archiver service is stopped.</summary>
internal sealed class Administrator(
    PropertySoakOptions options,
    ArchiveSite site,
    ModelTree model,
    TreeOracle oracle,
    TreeEditor editor,
    Users users,
    Prng prng)
{
    /// <summary>The policy of this round.</summary>
    public ArchivePolicy Policy { get; private set; } = new();

    /// <summary>Whether this policy or the one before excludes files.</summary>
    public bool HadExclusions { get; private set; }

    /// <summary>Makes the first volume and the archive, with only the settings that every release has.</summary>
    public void Install()
    {
        site.ReplaceVolume();
        Initialize();
        if (!prng.OneIn(2))
            return;

        // An empty archive of format 3 differs only in its mark.
        site.Log.Note("begin with archive format 3");
        string path = site.Stores[0].PathOf("scoutfs-archive.json");
        var mark = JsonNode.Parse(File.ReadAllText(path))!;
        mark["format"] = Math.Min(3, (int)mark["format"]!);
        File.WriteAllText(path, mark.ToJsonString());
    }

    public void ChangePolicy()
    {
        var policy = ArchivePolicy.Draw(prng, options);
        (Policy, HadExclusions) = (policy, Policy.HasExclusions || policy.HasExclusions);
        site.Configure(Policy);
    }

    /// <summary>Takes every file offline that the policy allows.</summary>
    public void ArchiveAndRelease()
    {
        site.Configure(Policy with { Releases = true });
        var before = site.Probe.GetAll(model.Files);

        // A run that has to repair a copy leaves the release to the next.
        for (int attempt = 1; ; attempt++)
        {
            _ = site.Archiver("run", "--once").Finish();
            if (oracle.ListUnreleased(Policy, before) is not [var file, ..])
                return;
            if (attempt == 2)
                throw new SoakFailure($"Two runs have not released {file}.");
        }
    }

    /// <summary>Rewrites files and releases them with scoutfs, which the manual allows once they have a copy.</summary>
    public void ReleaseByHand()
    {
        var eligible = model.Files.Where(file => !file.IsRetained && !file.IsPinned && Policy.Archives(file));
        var files = prng.Shuffle(eligible)[..3];
        foreach (var file in files)
        {
            editor.Resize(file, 0);
            editor.Write(file, 0, 2 * AwkwardValues.BlockBytes + AwkwardValues.Size(prng));
        }

        Archive();
        foreach (var file in files)
        {
            using var handle = site.Tree.Open(file.Path, OpenFlags.O_RDONLY);
            string[] range = prng.OneIn(3) ? ["-o", "4096", "-l", "4096"] : [];
            string version = $"{site.Probe.Get(file.Ino).Version.DataVersion}";
            string path = $"/proc/{Environment.ProcessId}/fd/{handle.DangerousGetHandle()}";
            _ = site.Scoutfs(["release", "-V", version, .. range, path]).Finish();
        }

        site.StartService();
        users.Read(files[0]);
        users.ChangeData(files[1]);
        site.StopService(isKilled: false);
    }

    /// <summary>Kills the archiver or the node in the middle of a run.</summary>
    public void InterruptArchiving()
    {
        site.Configure(Policy with { Releases = true });
        site.Probe.Sync();
        Interrupt(site.Archiver("run", "--once"), prng.Milliseconds(2500));
    }

    /// <summary>Kills the conversion of the catalogue, and then a cleaning, soon after each has written a part.
    /// </summary>
    public void InterruptCompaction()
    {
        site.Probe.Sync();
        foreach (string command in new[] { "upgrade", "clean" })
        {
            var before = ListParts().ToList();
            var process = site.Archiver(command);
            process.WaitUntil(() => ListParts().Except(before).Any());
            Interrupt(process, prng.Milliseconds(60));
        }

        IEnumerable<string> ListParts() =>
            site.Stores[0].ListKeys().Where(key => key.Contains("/catalogue/", StringComparison.Ordinal));
    }

    /// <summary>Leaves one offline file in each of four containers, and kills the cleaning that merges them.</summary>
    public void InterruptMerging()
    {
        _ = site.Archiver("upgrade").Finish();
        site.Configure(Policy with { Releases = true, KeepDays = 0, SmallFileSize = null });
        var expiring = new List<ModelInode>();
        for (int i = 0; i < 4; i++)
        {
            _ = editor.CreateUnique(5000);
            expiring.Add(editor.CreateUnique(400_000));
            _ = site.Archiver("run", "--once").Finish();
        }

        expiring.ForEach(editor.Remove);
        site.Probe.Sync();
        _ = site.Archiver("clean").Finish();
        var before = ListMerged().ToList();
        var cleaning = site.Archiver("clean", "--full");
        cleaning.WaitUntil(() => ListMerged().Except(before).Any());
        Interrupt(cleaning, prng.Milliseconds(60));
        _ = site.Archiver("clean", "--full").Finish();
        site.Log.Note($"{ListMerged().Except(before).Count()} objects of merged containers are new");

        IEnumerable<string> ListMerged() =>
            site.Stores[0].ListKeys().Where(key => key.Contains("merged.", StringComparison.Ordinal));
    }

    /// <summary>Damages one copy each of two files that have their data elsewhere: online, or in another store.
    /// </summary>
    public void DamageCopies()
    {
        ModelInode[] victims = [editor.CreateUnique(5000), editor.CreateUnique(5 << 20)];
        bool isOffline = prng.OneIn(2) && site.Stores.Count > 1;
        if (isOffline)
            ArchiveAndRelease();
        else
            Archive();
        foreach (var victim in victims)
            site.Log.Note($"{victim}: {prng.Pick(site.Stores).Damage(victim.Contents, deletes: prng.OneIn(2))}");
        if (isOffline)
        {
            site.StartService();
            users.Read(prng.Pick(victims));
            site.StopService(isKilled: false);

            // The service may have repaired both.
            _ = site.Archiver("verify").Finish(0, 1);
        }
        else if (prng.OneIn(2))
        {
            string report = site.Archiver("verify").Finish(1);
            if (victims.FirstOrDefault(victim => !report.Contains(victim.Path, StringComparison.Ordinal)) is { } missed)
                throw new SoakFailure($"verify does not name {missed}:\n{report}");
        }
        else
        {
            ArchiveAndRelease();
        }
    }

    /// <summary>Adds a second store, or replaces one of two by an empty one.</summary>
    public void ChangeStores()
    {
        if (site.Stores.Count == 1)
        {
            site.AddStore();
            Initialize();
            return;
        }

        Archive();
        var store = prng.Pick(site.Stores);
        site.Log.Note($"erase the store {store.Name}");
        store.Erase();
        Initialize("--replace", store.Name);
    }

    /// <summary>Loses the volume, and maybe one of two stores, and checks the names and attributes of a rebuild.
    /// </summary>
    public void LoseAndRebuild()
    {
        // Excluded files would come back empty.
        Policy = Policy with { ExcludesSuffix = false, ExcludesDirectory = false };
        Archive();
        if (prng.OneIn(2))
        {
            _ = site.Archiver("clean").Finish();
            model.ForgetDeleted();
        }

        string fsid = site.ArchivedFsid;
        site.ReplaceVolume();
        bool losesStore = prng.OneIn(2) && site.Stores.Count > 1;
        if (losesStore)
        {
            var store = prng.Pick(site.Stores);
            site.Log.Note($"lose the store {store.Name}");
            store.Erase();
            _ = site.Stores.Remove(store);
            Initialize();
        }

        string[] arguments = [site.Tree.Full(""), "--from", fsid];
        for (int kills = options.Has(Features.Kills) ? 1 + prng.NextInt32(2) : 0; kills > 0; kills--)
        {
            var rebuild = site.Archiver("rebuild", arguments);
            rebuild.WaitUntil(() => site.Tree.List(".").Count > 0);
            Interrupt(rebuild, prng.Milliseconds(900));
        }

        _ = site.Archiver("rebuild", arguments).Finish();
        oracle.CheckRebuilt();
        site.Configure(Policy with { Releases = false });
    }

    private void Initialize(params string[] arguments)
    {
        site.Configure(Policy);
        _ = site.Archiver("init", arguments).Finish();
    }

    private void Archive()
    {
        site.Configure(Policy with { Releases = false });
        _ = site.Archiver("run", "--once").Finish();
    }

    private void Interrupt(LoggedProcess process, TimeSpan work)
    {
        process.WaitForWork(work);
        bool killsNode = prng.OneIn(3);
        if (killsNode)
            site.KillNode();
        site.Log.Note("kill the archiver");
        process.Dispose();
        if (killsNode)
            site.Remount();
    }
}

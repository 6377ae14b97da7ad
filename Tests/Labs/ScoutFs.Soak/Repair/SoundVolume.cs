using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Security.Cryptography;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Testing;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Offline.Read;

namespace ScoutFs.Soak.Repair;

#pragma warning disable VSTHRD011 // These lazy tasks deadlock only with a synchronization context, and there is none.

/// <summary>A consistent volume, of which copies are damaged, and the facts that their repairs are judged by.</summary>
internal sealed class SoundVolume
{
    private static readonly CancellationToken None = CancellationToken.None;

    private static readonly Lazy<Task<SoundVolume>>[] Small =
    [
        Used("merged", 1, unmergedRounds: 0, isCrashed: false),
        Used("unmerged", 2, unmergedRounds: 2, isCrashed: false),
        Used("crashed", 3, unmergedRounds: 1, isCrashed: true),
        Used("crashed with a long log", 4, unmergedRounds: 7, isCrashed: true),
        Sample(static () => SampleVolume.Busy),
        Sample(static () => SampleVolume.Plain),
        Golden("g4-archive"),
    ];

    private static readonly Lazy<Task<SoundVolume>>[] Large =
        [Golden("g1-basic"), Golden("g8-srch"), Golden("g3-large-dir")];

    private readonly Lazy<Task<string>> _manifest;

    private SoundVolume(string name, VolumeEditor volume, VolumeHistory? history)
    {
        (Name, Volume, History) = (name, volume, history);
        _manifest = new(() => HashManifestAsync(volume.Meta, volume.Data));
    }

    /// <summary>Name, for messages.</summary>
    public string Name { get; }

    /// <summary>The volume, which must be forked before any change.</summary>
    public VolumeEditor Volume { get; }

    /// <summary>How the volume came about; null unless its data blocks name their inodes.</summary>
    public VolumeHistory? History { get; }

    /// <summary>All inodes.</summary>
    public Dictionary<ulong, StoredInode> Inodes { get; private set; } = [];

    /// <summary>For each inode, the leaves that hold the current versions of its items, deletions included.</summary>
    public Dictionary<ulong, HashSet<ulong>> OwnLeaves { get; } = [];

    /// <summary>The owner of each written data block.</summary>
    public Dictionary<ulong, ulong> DataOwners { get; } = [];

    /// <summary>Groups of metadata blocks to choose from, so that rare kinds are damaged often enough.</summary>
    public List<ulong[]> Targets { get; } = [];

    /// <summary>Blocks that are no longer referenced.</summary>
    public ulong[] Freed { get; private set; } = [];

    /// <summary>The hash of the manifest.</summary>
    public Task<string> Manifest => _manifest.Value;

    /// <summary>Chooses the volume of a seed, and builds it the first time.</summary>
    public static Task<SoundVolume> OfAsync(ulong seed) =>
        (seed % 499 == 0 ? Large[seed / 499 % (ulong)Large.Length] : Small[seed % (ulong)Small.Length]).Value;

    /// <summary>Hashes the manifest of a volume, which covers all names, attributes and file data.</summary>
    public static async Task<string> HashManifestAsync(IBlockDevice meta, IBlockDevice data)
    {
        using var volume = await OfflineVolume.OpenAsync(meta, data, 4 << 20, None);
        using var reader = new VolumeReader(volume);
        using var manifest = new MemoryStream();
        var root = await new PathResolver(reader).ResolveAsync("/"u8.ToArray(), false, None);
        await new ManifestWriter(reader, manifest).WriteAsync(root, static problem => throw problem, null, None);
        return Convert.ToHexString(SHA256.HashData(manifest.ToArray()));
    }

    private static Lazy<Task<SoundVolume>> Used(string name, ulong seed, int unmergedRounds, bool isCrashed) =>
        new(() =>
        {
            var history = new VolumeHistory(seed, unmergedRounds, isCrashed);
            return new SoundVolume(name, history.Volume, history).SurveyAsync();
        });

    private static Lazy<Task<SoundVolume>> Sample(Func<SampleVolume> sample) =>
        new(() => new SoundVolume(sample().Name, sample().Edit(), null).SurveyAsync());

    private static Lazy<Task<SoundVolume>> Golden(string name) => new(async () =>
    {
        var golden = await GoldenVolume.LoadAsync(name, None);
        var volume = new VolumeEditor(
            await VolumeEditorDevice.CopyAsync(golden.Meta, None),
            await VolumeEditorDevice.CopyAsync(golden.DataDevice, None));
        return await new SoundVolume(name, volume, null).SurveyAsync();
    });

    private async Task<SoundVolume> SurveyAsync()
    {
        ulong[] used = [.. (await ReferencedBlocks.OfAsync(Volume.Meta)).Select(static block => block.Blkno).Order()];
        Freed =
        [
            .. Volume.Meta.AllocatedOffsets().Select(static offset => (ulong)offset / FormatConstants.LargeBlockBytes)
                .Where(static blkno => blkno >= FormatConstants.FirstMetaBlkno).Except(used),
        ];
        Inodes = await StoredInode.ReadAllAsync(Volume.Meta);
        foreach (var (ino, inode) in Inodes)
        {
            OwnLeaves[ino] = [];
            foreach (var (_, blkno) in inode.WrittenBlocks())
                DataOwners[blkno] = ino;
        }

        var trees = Volume.ForestRoots.ToArray();
        ulong[] leaves = [.. trees.SelectMany(root => Volume.BlocksAt(root, 0))];
        var current = leaves
            .SelectMany(leaf => Volume.ItemsOf(leaf).Select(item => (item.Key, item.Seq, Leaf: leaf)))
            .Where(item => item.Key.Zone == KeyZone.Fs && Inodes.ContainsKey(item.Key.First))
            .GroupBy(static item => item.Key)
            .Select(static versions => versions.MaxBy(static item => item.Seq));
        foreach (var (key, _, leaf) in current)
            _ = OwnLeaves[key.First].Add(leaf);

        var super = Volume.Super;
        ulong[] parents =
        [
            .. trees.SelectMany(root => Enumerable.Range(1, root.Height - 1).SelectMany(
                level => Volume.BlocksAt(root, level))),
        ];
        ulong[] roots =
        [
            .. trees.Concat([super.LogsRoot, super.LogMerge, super.SrchRoot, super.DataAlloc.Root])
                .Where(static root => !root.IsEmpty).Select(static root => root.Ref.Blkno.Value),
        ];
        Targets.AddRange(
            new[] { leaves, leaves, leaves, parents, roots, used, used, Freed }.Where(static one => one.Length > 0));
        Console.WriteLine(FormattableString.Invariant(
            $"{Name}: {Inodes.Count} inodes in {trees.Length} trees, {leaves.Length} leaves, {Freed.Length} freed"));
        return this;
    }
}

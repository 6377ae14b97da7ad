using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Testing.Scale;
using ScoutFs.Testing.Synthetic;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;
using static ScoutFs.Testing.Scale.ScaleWorld;

namespace ScoutFs.Soak.Scale;

/// <summary>Measures the metadata of files that the engine itself wrote and merged, with names of 14 bytes, one extent,
/// and 100 files in a directory.</summary>
internal static class SpacePerFile
{
    private const int Files = 200_000;
    private const int Directories = Files / 100;
    private const int Merges = 5;

    private static readonly CancellationToken None = CancellationToken.None;

    public static void Measure()
    {
        var volume = new SyntheticVolume(new SyntheticShape(1_000_000_000_000));
        ulong synthetic = volume.UsedMetaBlocks * FormatConstants.LargeBlockBytes / volume.Shape.Files;
        ScaleSoak.Print($"\nmetadata bytes per file, synthetic volume: {synthetic}");
        ScaleSoak.Print($"written one directory after another: {Run(isScattered: false, xattrBytes: 0)}");
        ScaleSoak.Print($"written into random directories: {Run(isScattered: true, xattrBytes: 0)}");
        ScaleSoak.Print($"the same, then given an xattr of 100 bytes: {Run(isScattered: true, xattrBytes: 100)}");
    }

    private static ulong Run(bool isScattered, int xattrBytes)
    {
        var world = new ScaleWorld(new SyntheticShape(1) { SpareMetaBlocks = 1_000_000 }, voters: 1);
        return world.Scheduler.Run(() => RunAsync(world, isScattered, xattrBytes));
    }

    private static async Task<ulong> RunAsync(ScaleWorld world, bool isScattered, int xattrBytes)
    {
        var node = await world.MountAsync(new MountOptions(), world.Volume.Shape.Slots[0]);
        ulong before = (await node.Fs.StatFsAsync(None)).Counts.FreeMetaBlocks;
        var directories = new List<ulong>();
        for (int i = 0; i < Directories; i++)
            directories.Add((await world.CreateAsync(node, FormatConstants.RootIno, FileMode.Directory)).Ino);
        var prng = new Prng(1);
        var inos = new List<ulong>();
        byte[] zeros = new byte[FormatConstants.SmallBlockBytes];
        while (inos.Count < Files)
        {
            int directory = isScattered ? prng.NextInt32(Directories) : inos.Count / (Files / Directories);
            inos.Add((await world.CreateAsync(node, directories[directory])).Ino);
            Require((await node.Fs.WriteAsync(inos[^1], 0, zeros, false, false, None)).Error);
            if (inos.Count % (Files / Merges) == 0)
                await world.MergeAsync(node);
        }

        // As an archive agent does, some time after the files were written.
        byte[] name = "user.tag"u8.ToArray();
        for (int i = 0; i < Files && xattrBytes > 0; i++)
        {
            byte[] value = new byte[xattrBytes - name.Length];
            Require(await node.Fs.SetXattrAsync(inos[i], name, value, XattrMode.Any, None));
            if ((i + 1) % (Files / Merges) == 0)
                await world.MergeAsync(node);
        }

        ulong after = (await node.Fs.StatFsAsync(None)).Counts.FreeMetaBlocks;
        return (before - after) * FormatConstants.LargeBlockBytes / Files;
    }
}

using System;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Client;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;
using static ScoutFs.Benchmarks.Figures;
using FileMode = System.IO.FileMode;
using TotalName = ScoutFs.Client.TotalName;
using XattrName = ScoutFs.Client.XattrName;
using XattrTags = ScoutFs.Client.XattrTags;

namespace ScoutFs.Benchmarks;

/// <summary>
/// <c>archive DIR [FILES]</c>: measures an archive agent's queries through the client library on a volume with that
/// many files. <c>archive DIR transfers</c>: measures data transfer rates and recall latency.
/// </summary>
/// <remarks>Every file has an xattr that is searched and totaled. The engine creates the files in this process, in
/// image files in DIR; a separate daemon then mounts them.</remarks>
internal static class ArchiveRates
{
    /// <summary>The command-line verb that selects this benchmark.</summary>
    public const string Verb = "archive";

    private const int FilesPerDirectory = 1000;
    private const int ChangedFiles = 1000;
    private const int Rounds = 3;

    private static readonly string Tag = XattrName.InTotal("rates", new TotalName(1, 2, 3), XattrTags.Searchable);
    private static readonly CancellationToken None = CancellationToken.None;

    /// <summary>Runs the benchmark.</summary>
    public static async Task<int> RunAsync(string[] args)
    {
        if (args.Length == 0 || !File.Exists(ScoutFsProgram.Path))
        {
            await Console.Error.WriteLineAsync(
                $"Usage: {Verb} DIR [FILES|transfers]\nBuild the solution in Release first (this needs "
                + $"{ScoutFsProgram.Path})");
            return 64;
        }

        bool isOfTransfers = args.Length > 1 && args[1] == "transfers";
        int files = args.Length > 1 && !isOfTransfers ? int.Parse(args[1], CultureInfo.InvariantCulture) : 100_000;
        string directory = Directory.CreateDirectory(Path.Combine(args[0], "scoutfs-archive-rates")).FullName;
        try
        {
            await using var mount = await MountedImages.CreateAsync(
                directory, fs => isOfTransfers ? ArchiveTransfers.FillAsync(fs) : FillAsync(fs, files));
            if (isOfTransfers)
                await ArchiveTransfers.MeasureAsync(mount.Volume);
            else
                await MeasureAsync(mount, files);
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }

        return 0;
    }

    private static async Task FillAsync(FileSystem fs, int files)
    {
        byte[] tag = Encoding.ASCII.GetBytes(Tag);
        byte[] value = "4096"u8.ToArray();
        ulong directory = 0;
        for (int i = 0; i < files; i++)
        {
            if (i % FilesPerDirectory == 0)
            {
                directory = await MountedImages.MakeAsync(
                    fs, FormatConstants.RootIno, i / FilesPerDirectory, isFile: false);
            }

            ulong ino = await MountedImages.MakeAsync(fs, directory, i % FilesPerDirectory, isFile: true);
            Invariant.Require(await fs.SetXattrAsync(ino, tag, value, XattrMode.Create, None) == FsError.None);
        }
    }

    private static async Task MeasureAsync(MountedImages mount, int files)
    {
        var volume = mount.Volume;
        ChangeCursor? last = null;
        double[] feeds = new double[Rounds], changes = new double[Rounds];
        double[] searches = new double[Rounds], totals = new double[Rounds];
        for (int round = 0; round < Rounds; round++)
        {
            feeds[round] = await TimeAsync(async () =>
            {
                (int count, last) = await ReadFeedAsync(volume, null);
                Invariant.Require(count >= files);
            });
            Change(volume, files, round);
            changes[round] = await ReadChangesAsync(volume, last!);
            searches[round] = await TimeAsync(
                async () => Invariant.Require(await volume.SearchXattrsAsync(Tag).CountAsync() == files));
            totals[round] = await TimeAsync(
                async () => Invariant.Require((await volume.ListTotalsAsync().SingleAsync()).Count == files));
        }

        Print($"{ChangedFiles} changes among {files} files: {Median(changes) * 1e3:f1} ms");
        Print($"the whole feed: {files / Median(feeds):n0} files/s");
        Print($"search that finds all: {files / Median(searches):n0} files/s");
        Print($"totals: {Median(totals) * 1e3:f1} ms");
        await mount.MountAnewAsync();
        await CountItemsAsync(volume, last!);
    }

    // Handles each change as an archiver would: finds, describes, reads, tags and releases the file.
    private static async Task CountItemsAsync(ScoutFsVolume volume, ChangeCursor after)
    {
        using var node = await NodeAdminClient.FindAsync(volume.MountPoint, None);
        var before = await node!.ListCountersAsync(None);
        int count = 0;
        await foreach (var batch in volume.ReadChangesAsync(ChangeKind.Contents, after))
        {
            var files = await volume.DescribeFilesAsync(batch.Changes.Select(change => change.Ino)).ToListAsync();
            foreach (var version in files.Select(file => file.State.Version))
            {
                await using (var contents = volume.OpenContents(version))
                    await contents.CopyToAsync(Stream.Null);
                await volume.SetXattrAsync(version.Ino, "scoutfs.hide.srch.copied", new byte[1]);
                await volume.ReleaseAsync(version);
                count++;
            }
        }

        Invariant.Require(count == ChangedFiles);
        var now = await node.ListCountersAsync(None);
        Print($"items read for a changed file: {Each("item_lookup") + Each("item_next"):f1}");
        Print($"reads of the forest for a changed file: {Each("forest_read_items"):f2}");

        double Each(string counter) => (double)(now[counter] - before[counter]) / count;
    }

    // Changes a fixed number of files, spread over the volume.
    private static void Change(ScoutFsVolume volume, int files, int round)
    {
        for (int i = 0; i < ChangedFiles; i++)
        {
            int number = (int)((long)i * files / ChangedFiles) + round;
            string path = Path.Combine(
                volume.MountPoint, $"{number / FilesPerDirectory}", $"{number % FilesPerDirectory}");
            using var file = new FileStream(path, FileMode.Append);
            file.WriteByte(1);
            if (i == ChangedFiles - 1)
                file.Flush(flushToDisk: true);
        }
    }

    // The feed reports changes once they are durable, so only the pass that finds all of them is timed.
    private static async Task<double> ReadChangesAsync(ScoutFsVolume volume, ChangeCursor after)
    {
        while (true)
        {
            int count = 0;
            double seconds = await TimeAsync(async () => (count, _) = await ReadFeedAsync(volume, after));
            if (count >= ChangedFiles)
                return seconds;
            await Task.Delay(100);
        }
    }

    private static async Task<(int Count, ChangeCursor? Next)> ReadFeedAsync(ScoutFsVolume volume, ChangeCursor? after)
    {
        int count = 0;
        await foreach (var batch in volume.ReadChangesAsync(ChangeKind.Contents, after))
        {
            count += batch.Changes.Count;
            after = batch.Next;
        }

        return (count, after);
    }

    private static async Task<double> TimeAsync(Func<Task> work)
    {
        long start = Stopwatch.GetTimestamp();
        await work();
        return Stopwatch.GetElapsedTime(start).TotalSeconds;
    }
}

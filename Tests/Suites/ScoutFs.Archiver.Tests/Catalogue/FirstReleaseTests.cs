using System;
using System.Collections.Generic;
using System.Formats.Tar;
using System.IO;
using System.IO.Compression;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Cleaning;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Merging;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Archiver.Verifying;
using ScoutFs.Testing.Time;

namespace ScoutFs.Archiver.Tests.Catalogue;

/// <summary>An archive that the archiver of commit 094a9c1 wrote stays usable.</summary>
/// <remarks>Its volume had the files of <see cref="Files"/>, a directory, a hard link, a symbolic link and an extended
/// attribute. The record of "hole" lacks "bytes", so that archiver could not read its own catalogue.</remarks>
internal sealed class FirstReleaseTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    private static readonly Dictionary<string, byte[]> Files = new()
    {
        ["plain"] = [.. "second\n"u8],
        ["hole"] = new byte[65536],
        ["sparse"] = [.. new byte[16384], .. "end"u8],
    };

    [Test]
    public async Task Archive_VerifiedAndCleaned_RecallsEveryFile([Values] bool isUpgraded)
    {
        var archive = await LoadAsync();
        var mark = await StoreMark.ReadAsync(archive.Store, None);
        Assert.That(mark.Format, Is.EqualTo(1));
        if (isUpgraded)
        {
            var time = new SteppedTime();
            Assert.That(await time.RunAsync(FormatUpgrade.RunAsync(archive.Store, time, None)));
            Assert.That(await StoreMark.ReadAsync(archive.Store, None), Is.EqualTo(mark with { Format = 5 }));
        }

        ulong fsid = Convert.ToUInt64((await VolumeRecord.ListAsync(archive.Store, None)).Single().Fsid, 16);
        Assert.That((await MoverGroup.ReadAllAsync(archive.Store, fsid, None)).Positions.IsDone(1, 1));
        var records = await ReadAsync(archive, fsid);
        Assert.That(records["plain"].Links, Has.Count.EqualTo(2));
        Assert.That(records["plain"].Xattrs!["user.note"], Is.EqualTo("kept"u8.ToArray()));
        Assert.That(records["link"].Target, Is.EqualTo("dir/plain"));

        archive.Volume.SetRoot(records[""]);
        var check = new ArchiveCheck(
            archive.Volume, archive.Store, fsid, archive.Archive, archive.Said.Add, archive.Time);
        await check.RunAsync(archive.Positions, None);
        Assert.That((check.CountCopies, check.FaultCount), Is.EqualTo((3L, 0L)));

        // The files as a rebuild leaves them: offline, with a note of their copy.
        foreach (var (name, contents) in Files)
        {
            var record = records[name];
            archive.Volume.Write(record.Ino, name, contents);
            archive.Volume.ReleaseByHand(record.Ino);
            var inode = await archive.Volume.FindInodeAsync(record.Ino, None);
            await archive.Volume.SetReleasedAsync(
                record.Ino, record.Copy! with { Version = inode!.DataVersion }, isBorrowed: false, None);
        }

        archive.Volume.OwnFsid = fsid;
        foreach (string seq in await archive.Store.ListNamesAsync(ArchiveKeys.Reached(fsid), None))
            await archive.Volume.ChangeNotesAsync($"0.{seq}", [], None);
        archive.Time.Advance(TimeSpan.FromDays(3650));
        var cleaner = new CatalogueCleaner(
            archive.Volume, archive.Store, new CleanSettings(default, default), archive.Time);
        var result = await cleaner.CleanAsync(fsid, isDry: false, null, None);
        Assert.That(result.ForgottenCount, Is.EqualTo(1), "The first version of plain");
        Assert.That((await ReadAsync(archive, fsid))["hole"].Copy, Is.EqualTo(records["hole"].Copy));
        foreach (var (name, contents) in Files)
        {
            _ = await archive.RecallAsync(records[name].Ino);
            Assert.That(archive.Volume.Read(records[name].Ino), Is.EqualTo(contents), name);
        }
    }

    [Test]
    public async Task Upgrade_BesideAnArchiver_IsRefusedUntilItIsSilent([Values] bool isRunning)
    {
        var archive = await LoadAsync();
        ulong fsid = Convert.ToUInt64((await VolumeRecord.ListAsync(archive.Store, None)).Single().Fsid, 16);
        var other = new MoverGroup(archive.Store, fsid, "other", archive.Time);
        await other.BeatAsync(archive.Positions, None);
        var time = new SteppedTime();
        Assert.That(
            () => time.RunAsync(
                FormatUpgrade.RunAsync(archive.Store, time, None),
                meanwhile: _ => isRunning ? other.BeatAsync(archive.Positions, None) : Task.CompletedTask),
            isRunning ? Throws.TypeOf<StoreException>().With.Message.Contain("other") : Throws.Nothing);
        Assert.That((await StoreMark.ReadAsync(archive.Store, None)).Format, Is.EqualTo(isRunning ? 1 : 5));
    }

    // By name. That of the root is empty.
    private static async Task<Dictionary<string, InodeRecord>> ReadAsync(SimulatedArchive archive, ulong fsid)
    {
        var parts = await CatalogueReader.ListAsync(archive.Store, fsid, None);
        var inodes = await CatalogueReader.ReadInodesAsync(archive.Store, parts, skip: null, None).ToListAsync();
        return inodes.SelectMany(all => all[^1].Links, (all, link) => (link.Name, all[^1]))
            .Append(("", inodes.Single(all => all[0].Ino == SimulatedVolume.RootIno)[^1])).ToDictionary();
    }

    private static async Task<SimulatedArchive> LoadAsync()
    {
        var archive = new SimulatedArchive();
        await using var packed = typeof(FirstReleaseTests).Assembly.GetManifestResourceStream("first-release.tar.gz")!;
        await using var tar = new TarReader(new GZipStream(packed, CompressionMode.Decompress));
        while (await tar.GetNextEntryAsync() is { } entry)
        {
            using var bytes = new MemoryStream();
            await (entry.DataStream ?? Stream.Null).CopyToAsync(bytes);
            await using var writer = archive.Store.Create(entry.Name, bytes.Length);
            await writer.WriteAsync(bytes.ToArray(), None);
            await writer.CompleteAsync(None);
        }

        return archive;
    }
}

using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Files;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Platform.Text;

namespace ScoutFs.Service.Tests.Archiving;

/// <summary>The archiver follows the rules of a Windows drive for names, descriptors and pins.</summary>
[Platform(Exclude = "Win", Reason = "The archiver gets the simulated drive's paths in their Linux form.")]
internal sealed class DriveArchiveTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [Test]
    public async Task LinuxNodes_WhoseListIsLost_MayBeMounted()
    {
        await using var drive = await ArchivedDrive.CreateAsync();
        Assert.That(await drive.Volume.MayHaveLinuxNodesAsync(default), Is.False);

        _ = await drive.VolumeSettings.ChangeAsync(
            _ => [new(SettingNames.LinuxNodes, [.. "allow 10.0.0.1"u8]) { IsBackupOnly = true }], default);

        Assert.That(await drive.Volume.MayHaveLinuxNodesAsync(default), Is.True);
    }

    [Test]
    public async Task Release_WithKeepFirst_LeavesTheStartReadableAndDoesNotRepeat()
    {
        const string Photo = ArchivedDrive.Previewed + "/photo";
        const string Icon = ArchivedDrive.Previewed + "/icon";
        string text = string.Concat(Enumerable.Range(10_000, 4000));
        await using var drive = await ArchivedDrive.CreateAsync();
        var files = drive.Files;
        Expect(files.MakeDirectory(ArchivedDrive.Previewed), files.Write(Photo, text), files.Write(Icon, "icon"));
        ulong ino = await drive.FindAsync(Photo);
        for (int round = 0; round < 2; round++)
        {
            await drive.RunOnceAsync();
            Assert.That(files.Read(Photo, 8192), Is.EqualTo(text[..8192]));
            var file = (await drive.Volume.DescribeAsync([ino], None))[0];
            Assert.That((file.Inode.OnlineBlocks, file.Inode.OfflineBlocks, file.IsIndexed), Is.EqualTo((2, 3, false)));
            Assert.That(await drive.ReleaseAsync(Photo), Is.EqualTo(FileResult.Unchanged));
            Assert.That(files.Read(Photo, text.Length), Is.EqualTo(text));
            Assert.That((await drive.Volume.DescribeAsync([ino], None))[0].HasReleasableData);
            Assert.That(await drive.ReleaseAsync(Photo), Is.EqualTo(FileResult.Done));
        }

        Assert.That((await drive.ReleaseAsync(Icon)).Message, Does.Contain("release.keepFirst"));
    }

    [Test]
    public async Task Name_ThatADeletedFileHadInAnotherCase_StaysWithTheCurrentOne(
        [Values] bool isRebuilt, [Values] bool hasOtherDeletion)
    {
        await using var drive = await ArchivedDrive.CreateAsync();
        var files = drive.Files;
        Expect(files.MakeDirectory("/top"), files.Write("/top/Plan.XLSX", "old"), files.Write("/top/other", "other"));
        Expect(files.MakeDirectory("/top/data"), files.Write("/top/data/f", "old"));
        await drive.RunOnceAsync();
        Expect(files.Write("/top/new", "current plan"), files.Rename("/top/new", "/top/Plan.xlsx"));
        Expect(files.Delete("/top/data"), files.MakeDirectory("/top/Data"), files.Write("/top/Data/f", "current f"));
        if (hasOtherDeletion)
            Expect(files.Delete("/top/other"));
        await drive.RunOnceAsync();

        string top = isRebuilt ? "/top" : "/copy";
        if (isRebuilt)
            await drive.RebuildAsync();
        else
            Assert.That(await drive.RestoreAsync("/top", top), Is.Zero);
        files = drive.Files;
        Assert.That(files.Read($"{top}/Plan.xlsx"), Is.EqualTo("current plan"));
        Assert.That(files.Read($"{top}/Data/f"), Is.EqualTo("current f"));

        // Without proof that they were replaced, the earlier ones come back too.
        var names = NamesOf(files, top).ToLookup(name => name.Contains('~'));
        Assert.That(names[false], Is.EquivalentTo(["Data", "Plan.xlsx", "other"]));
        Assert.That(names[true].Count(), Is.EqualTo(hasOtherDeletion ? 2 : 0));
        if (isRebuilt && !hasOtherDeletion)
            Assert.That(files.Walk("/lost+found").Count(entry => entry.Stat.Size == "old".Length), Is.EqualTo(2));
    }

    [Test]
    public async Task File_ThatAnUnarchivedOneReplacedInAnotherCase_SurvivesACleaning()
    {
        await using var drive = await ArchivedDrive.CreateAsync();
        Expect(drive.Files.Write("/Plan.XLSX", "old"));
        await drive.RunOnceAsync();
        Expect(drive.Files.Write("/new", "unarchived"), drive.Files.Rename("/new", "/Plan.xlsx"));
        await drive.Volume.SyncAsync(None);
        await drive.CleanAsync();
        await drive.RebuildAsync();
        Assert.That(drive.Files.Read("/plan.xlsx"), Is.EqualTo("old"));
    }

    [Test]
    public async Task MarkedFiles_OnADrive_LoseTheirMarksOnlyIfTheArchiveHasTheirData()
    {
        await using var drive = await ArchivedDrive.CreateAsync(kept: ["/"]);
        Expect(drive.Files.Write("/same", "archived"), drive.Files.Write("/newer", "archived"));
        await drive.RunOnceAsync();
        Expect(drive.Files.Write("/newer", "not archived"));
        var (same, newer) = (await drive.FindAsync("/SAME"), await drive.FindAsync("/newer"));
        await drive.Volume.SetXattrAsync(same, InodeDescription.DamagedXattr, [], None);
        await drive.Volume.SetXattrAsync(newer, InodeDescription.DamagedXattr, [], None);
        Assert.That(await drive.RestoreMarkedAsync(), Is.EqualTo(1));
        Assert.That(await drive.Volume.ListMarkedAsync(None).ToListAsync(), Is.EqualTo([newer]));
        Assert.That(drive.Files.Read("/newer"), Is.EqualTo("not archived"));
    }

    [Test]
    public async Task Names_ThatLinuxMadeSideBySide_AreRebuiltInTheirOrder()
    {
        await using var drive = await ArchivedDrive.CreateAsync();
        Expect(drive.Files.Write("/makefile", "first"));
        var regular = new InodeRecord { Ino = 0, Time = 0, Mode = 0x8000 };
        _ = await drive.Volume.CreateAsync(InodeState.RootIno, "Makefile", regular, None);
        await drive.RunOnceAsync();
        string alias = NamesOf(drive.Files, "").Single(name => name != "makefile");
        Expect(drive.Files.WriteAt("/" + alias, 0, "second"));
        await drive.RunOnceAsync();
        Assert.That(await drive.RestoreAsync("/makefile", "/one"), Is.Zero);
        Assert.That(await drive.RestoreAsync("/" + alias, "/two"), Is.Zero);
        Assert.That((drive.Files.Read("/one"), drive.Files.Read("/two")), Is.EqualTo(("first", "second")));
        await drive.RunOnceAsync();

        await drive.RebuildAsync();
        Assert.That(drive.Files.Read("/makefile"), Is.EqualTo("first"));
        alias = NamesOf(drive.Files, "").Single(name => name.Contains('~'));
        Assert.That(drive.Files.Read("/" + alias), Is.EqualTo("second"));
    }

    [Test]
    public async Task PoliciesAndExclusions_IgnoreCase_ForAllArchiversOfTheVolume([Values] bool isWindows)
    {
        await using var drive = await ArchivedDrive.CreateAsync(["/home", "/a\uf03ab"], ["*.tmp", "/scratch/*"]);
        await drive.RunOnceAsync();
        var files = drive.Files;
        Expect(files.MakeDirectory("/Home"), files.MakeDirectory("/Scratch"), files.MakeDirectory("/A\uf03aB"));
        string[] paths = ["/Home/f", "/A\uf03aB/f", "/x.TMP", "/Scratch/f", "/other"];
        Expect([.. paths.Select(path => files.Write(path, "data"))]);
        await drive.RunOnceAsync(isWindows);
        Assert.That(paths.Where(path => files.Has(path, DriveFiles.Offline)), Is.EqualTo(["/other"]));
        foreach (string path in paths)
        {
            var tag = await drive.Volume.FindTagAsync(await drive.FindAsync(path), None);
            Assert.That(tag?.Copy is null, Is.EqualTo(path is "/x.TMP" or "/Scratch/f"), path);
        }
    }

    [Test]
    public async Task DeletedFiles_AreFoundAsWindowsNamesThem_AndKeepTheirSpelling()
    {
        await using var drive = await ArchivedDrive.CreateAsync();
        var files = drive.Files;
        string[] names = ["Report.docx", "A\uf03aB", "Dot.", "Mapped\uf02e"];
        Expect([files.MakeDirectory("/Dir"), .. names.Select(name => files.Write($"/Dir/{name}", name))]);
        await drive.RunOnceAsync();
        Assert.That(await drive.RestoreAsync("/dir/report.docx"), Is.EqualTo(1), "it exists");
        Expect([.. names.Select(name => files.Delete($"/Dir/{name}"))]);
        foreach (string path in names.Select(name => $"/dir/{name.ToUpperInvariant()}"))
        {
            Assert.That(await drive.CountVersionsAsync(path), Is.EqualTo(1), path);
            Assert.That(await drive.RestoreAsync(path), Is.Zero, path);
        }

        Assert.That(NamesOf(files, "/Dir"), Is.EquivalentTo(names));
        Assert.That(names.Select(name => files.Read($"/Dir/{name}")), Is.EqualTo(names));
        Assert.That(await drive.RestoreAsync("/DIR/report.docx", "/to\uf03f."), Is.Zero);
        Assert.That(files.Read("/to\uf03f."), Is.EqualTo("Report.docx"));
    }

    [TestCase("O:SYG:BAD:P(A;OICI;FA;;;BA)(A;OICI;FA;;;SY)")]
    [TestCase("O:BAG:BAD:P(A;OICI;FA;;;BA)(A;OICI;FA;;;SY)(A;;FR;;;S-1-5-21-1-2-3-1104)")]
    public async Task Rebuild_OfTheRoot_RestoresExactlyItsDescriptor(string sddl)
    {
        await using var drive = await ArchivedDrive.CreateAsync();
        string initial = drive.Files.GetSecurity("/");
        Expect(drive.Files.SetSecurity("/", sddl));
        string wanted = drive.Files.GetSecurity("/");
        Assert.That(wanted, Is.Not.EqualTo(initial));
        await drive.RunOnceAsync();
        await drive.RebuildAsync();
        Assert.That(drive.Files.GetSecurity("/"), Is.EqualTo(wanted));
    }

    [Test]
    public async Task Pin_OfWindows_KeepsFilesOnlineAndRecallsThem([Values("/dir/f", "/dir")] string pinned)
    {
        await using var drive = await ArchivedDrive.CreateAsync();
        var files = drive.Files;
        Expect(files.MakeDirectory("/dir"), files.Write("/dir/f", "data"), files.SetPin(pinned, true));
        await drive.RunOnceAsync();
        Assert.That((await drive.ReleaseAsync("/dir/f")).Message, Does.Contain("pinned"));
        Assert.That(files.Has("/dir/f", DriveFiles.Offline), Is.False);

        _ = await drive.PinAsync(pinned, isPinned: false);
        Assert.That(files.Has(pinned, DriveFiles.Pinned), Is.False);
        await drive.RunOnceAsync();
        Assert.That(files.Has("/dir/f", DriveFiles.Offline));

        Expect(files.SetPin("/dir/f", true));
        await drive.RunOnceAsync();
        Assert.That(files.Has("/dir/f", DriveFiles.Offline), Is.False);
    }

    [Test]
    public async Task Pin_OfTheArchiver_IsShownAndRemovedByWindows()
    {
        await using var drive = await ArchivedDrive.CreateAsync();
        var files = drive.Files;
        Expect(files.Write("/f", "data"));
        Assert.That(await drive.PinAsync("/f", isPinned: true), Is.EqualTo(FileResult.Done));
        Assert.That(files.Has("/f", DriveFiles.Pinned));
        Expect(files.SetPin("/f", false));
        await drive.RunOnceAsync();
        Assert.That(files.Has("/f", DriveFiles.Offline));
    }

    [Test]
    public async Task Pin_OfAnEarlierArchiver_CountsUntilUnpin()
    {
        await using var drive = await ArchivedDrive.CreateAsync();
        Expect(drive.Files.Write("/f", "data"));
        await drive.Volume.SetXattrAsync(await drive.FindAsync("/f"), "scoutfs.hide.srch.archiver-pin", [], None);
        await drive.RunOnceAsync();
        Assert.That(drive.Files.Has("/f", DriveFiles.Offline), Is.False);
        Assert.That(await drive.PinAsync("/f", isPinned: false), Is.EqualTo(FileResult.Done));
        Assert.That(await drive.ReleaseAsync("/f"), Is.EqualTo(FileResult.Done));
    }

    private static IEnumerable<string> NamesOf(DriveFiles files, string path) =>
        files.List(path).Select(entry => entry.Name);

    private static void Expect(params uint[] errors) => Assert.That(errors, Is.All.Zero);
}

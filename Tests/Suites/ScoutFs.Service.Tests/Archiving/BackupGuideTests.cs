using System;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Text.RegularExpressions;
using System.Threading.Tasks;
using System.Xml.Linq;
using NUnit.Framework;
using ScoutFs.Cluster.Grpc.Archive;
using ScoutFs.Service.Configuration;
using ScoutFs.Testing.Pages;

namespace ScoutFs.Service.Tests.Archiving;

/// <summary>The settings of docs/how-to/set-up-backup-and-antivirus.md.</summary>
internal sealed class BackupGuideTests
{
    private const string ListPattern = @"never_recall=\S+";
    private const uint FileOffline = 4350;

    private static string Guide =>
        File.ReadAllText(Path.Join(ReferencePage.Root, "docs/how-to/set-up-backup-and-antivirus.md"));

    [Test]
    public void NeverRecall_OfTheGuide_KeepsTheDefaults() => Assert.That(
        NodeOptionTable.Parse([Find(ListPattern).Single()]).Windows.NeverRecallingPrograms.ToArray(),
        Is.EqualTo(new NodeOptions().Windows.NeverRecallingPrograms.Append("BackupAgent")));

    [Test]
    public void Paths_OfTheGuide_AreThoseOfTheInstaller()
    {
        var product = XDocument.Load(Path.Join(ReferencePage.Root, "Installer/Product.wxs"));
        Type[] programs = [typeof(NodeOptions), typeof(Archiver.Sessions.ArchiverHost)];
        Assert.That(
            Find(@"(?<=-ExclusionProcess ')[^']+"),
            Is.EqualTo(programs.Select(type => $@"{PathOf("INSTALLDIR")}\{type.Assembly.GetName().Name}.exe")));
        Assert.That(Find("%ProgramData%[^`]+"), Is.EqualTo([PathOf("CONFIGDIR")]));

        string PathOf(string id)
        {
            var folder = product.Descendants()
                .Single(element => element.Name.LocalName == "Directory" && element.Attribute("Id")!.Value == id);
            return id switch
            {
                "ProgramFiles64Folder" => @"C:\Program Files",
                "CommonAppDataFolder" => "%ProgramData%",
                _ => $@"{PathOf(folder.Parent!.Attribute("Id")!.Value)}\{folder.Attribute("Name")!.Value}",
            };
        }
    }

    [TestCase(ListPattern, true, 0)]
    [TestCase(ListPattern, false, 1)]
    [TestCase(@"(?<=`)recall=\w+", false, 0)]
    public async Task Backup_WithAnOptionOfTheGuide_RecallsOnlyIfAllowed(string pattern, bool isListed, int expected)
    {
        using var self = Process.GetCurrentProcess();
        string[] option = Find(pattern).Single()
            .Replace("BackupAgent", isListed ? self.ProcessName : "other", StringComparison.Ordinal).Split('=');
        await using var drive = await ServedDrive.MountAsync(seed: 1);
        await drive.Service.Client.SetOptionAsync(option[0], option[1], default);
        var (files, archive) = (drive.Files, drive.Service.Client.Archive);
        Assert.That((files.Write("/online", "new"), files.Write("/released", "old")), Is.EqualTo((0, 0)));
        ulong ino = await archive.FindFileAsync("released", default);
        ulong version = (await archive.GetFileAsync(new FileRequest { Ino = ino })).DataVersion;
        _ = await archive.ReleaseAsync(new ReleaseRequest { Ino = ino, DataVersion = version, Length = 4096 });
        Assert.That(
            files.List("/").Where(entry => (entry.Stat.Attributes & DriveFiles.Offline) != 0).Select(one => one.Name),
            Is.EqualTo(["released"]));
        Assert.That(files.Read("/online"), Is.EqualTo("new"));

        var read = Task.Run(() => files.TryRead("/released"));
        int recalls = 0;
        for (bool isDone = false; !isDone; await Task.Delay(10))
        {
            isDone = read.IsCompleted;
            var waiters = archive.ListAsync(archive.ListWaiting, new WaitingRequest(), piece => piece.Waiting, default);
            if (await waiters.CountAsync() > 0 && recalls++ == 0)
                _ = await archive.StageAsync(ino, version, 0, new MemoryStream([.. "old"u8]), default);
        }

        Assert.That((recalls, await read), Is.EqualTo((expected, expected == 0 ? FileOffline : 0)));
    }

    private static string[] Find(string pattern) => [.. Regex.Matches(Guide, pattern).Select(match => match.Value)];
}

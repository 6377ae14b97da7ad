using System.Threading.Tasks;
using NUnit.Framework;

namespace ScoutFs.Service.Tests.Archiving;

internal sealed class DriveUserRestoreTests
{
    [Test]
    public async Task Restore_ByTheOwnerInAnotherCase_KeepsSpellingStreamsAndDescriptor()
    {
        await using var drive = await ArchivedDrive.CreateAsync();
        var files = drive.Files;
        Assert.That(files.Write("/Report.txt", "text") | files.Write("/Report.txt:note", "stream"), Is.Zero);
        Assert.That(
            files.SetSecurity("/Report.txt", "O:S-1-22-1-1000G:S-1-22-2-100D:P(A;;FA;;;SY)(A;;FA;;;S-1-22-1-1000)"),
            Is.Zero);
        string descriptor = files.GetSecurity("/Report.txt");
        await drive.RunOnceAsync();
        Assert.That(files.Delete("/Report.txt"), Is.Zero);

        Assert.That(await drive.RestoreAsync(1001, "Report.txt"), Is.EqualTo(1));
        Assert.That(await drive.RestoreAsync(1000, "REPORT.TXT"), Is.Zero);
        Assert.That(await drive.RestoreAsync(1000, "report.txt"), Is.EqualTo(1), "it exists");
        Assert.That(files.List("/").ConvertAll(entry => entry.Name), Is.EqualTo(["Report.txt"]));
        Assert.That(
            (files.Read("/Report.txt"), files.Read("/Report.txt:note"), files.GetSecurity("/Report.txt")),
            Is.EqualTo(("text", "stream", descriptor)));
    }
}

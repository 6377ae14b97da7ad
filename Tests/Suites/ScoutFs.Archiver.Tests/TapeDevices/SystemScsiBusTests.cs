using System;
using System.IO;
using System.Runtime.Versioning;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Archiver.Tests.TapeDevices;

internal sealed class SystemScsiBusTests
{
    [Test]
    [Platform("Linux")]
    [SupportedOSPlatform("linux")]
    public void List_MixedDevices_HasOnlyDrivesAndChangers()
    {
        var sysfs = Directory.CreateTempSubdirectory("scoutfs-test-");
        try
        {
            foreach (var (name, type) in new[] { ("sg0", 0), ("sg1", 1), ("sg2", 5), ("sg3", 8), ("sg4", 13) })
                File.WriteAllText(sysfs.CreateSubdirectory($"{name}/device").FullName + "/type", $"{type}\n");
            _ = sysfs.CreateSubdirectory("sg5");
            Assert.That(LinuxTransport.List(sysfs.FullName), Is.EquivalentTo(["/dev/sg1", "/dev/sg3"]));
        }
        finally
        {
            sysfs.Delete(recursive: true);
        }
    }

    [Test]
    public async Task Open_RegularFile_IsRefused()
    {
        await using var file = File.Create(Path.GetTempFileName(), 1, FileOptions.DeleteOnClose);
        await RefusesAsync(file.Name, "not a tape drive");
    }

    [Test]
    public Task Open_MissingDevice_NamesTheNextStep() =>
        RefusesAsync(OperatingSystem.IsWindows() ? @"\\.\Tape987654" : "/dev/sg987654", "tape discover");

    [TestCase("iscsi:///target/1", "expected iscsi://")]
    [TestCase("iscsi://127.0.0.1:0/target", "expected iscsi://")]
    [TestCase("iscsi://127.0.0.1:0/target/256", "expected iscsi://")]
    [TestCase("iscsi://ann%secret@127.0.0.1:0/target/1", "Cannot open an iSCSI URL with credentials")]
    public Task Open_BadUrl_IsRefused(string url, string message) => RefusesAsync(url, message);

    private static Task RefusesAsync(string path, string message) => Assert.ThatAsync(
        () => new SystemScsiBus().OpenAsync(path, isExclusive: true),
        Throws.TypeOf<TapeException>().With.Message.Contains(message));
}

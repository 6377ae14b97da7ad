using System.Diagnostics;
using System.IO;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cli.Mounts;
using ScoutFs.Integration.Tests.Devices;

namespace ScoutFs.Integration.Tests;

/// <summary><c>mount</c>, <c>status</c> and <c>umount</c> with a real node.</summary>
[Platform("Linux")]
internal sealed class MountCommandTests
{
    private string _directory = "";

    [SetUp]
    public void RequireFuse()
    {
        if (FuseSupport.FindFault() is { } fault)
            Assert.Ignore(fault);
    }

    [TearDown]
    public void DeleteLogs()
    {
        if (_directory.Length > 0)
            CliSession.DeleteLog(_directory);
    }

    [Test]
    public async Task Mount_Volume_StaysUntilUmount()
    {
        using var images = await CliImages.FormattedAsync();
        string directory = _directory = images.InDirectory("mnt");
        _ = Directory.CreateDirectory(directory);
        var run = (await CliRun.RunAsync("mount", "-o", "nosuid", images.Meta, images.Data, directory)).Expect(0);
        Assert.That(run.Output, Is.EqualTo($"Mounted at {directory}.\n"));
        try
        {
            await File.WriteAllTextAsync(Path.Combine(directory, "letter"), "dear reader");
            (await CliRun.RunAsync("mount", images.Meta, images.Data, directory)).ExpectFailure(
                "mount failed: Device or resource busy (16)", "is already mounted at");

            string text = (await CliRun.RunAsync("status", directory)).Expect(0).Output;
            Assert.That(text, Does.StartWith($"{directory}: mounted").And.Contains(images.Meta));
            string json = (await CliRun.RunAsync("status", "--json", directory)).Expect(0).Output;
            var status = JsonNode.Parse(json)![0]!;
            Assert.That((string?)status["state"], Is.EqualTo("mounted"));
            Assert.That((string?)status["mount_point"], Is.EqualTo(directory));

            using var user = Process.Start(new ProcessStartInfo("sleep", ["600"]) { WorkingDirectory = directory })!;
            (await CliRun.RunAsync("umount", directory)).ExpectFailure(
                "umount failed: Device or resource busy (16)", $"sleep (process {user.Id})");
            user.Kill();
            await user.WaitForExitAsync();
        }
        finally
        {
            run = await CliRun.RunAsync("umount", directory);
        }

        Assert.That(run.Expect(0).Output, Is.EqualTo($"Unmounted {directory}.\n"));
        _ = (await CliRun.RunAsync("check", images.Meta, images.Data)).Expect(0);
        (await CliRun.RunAsync("umount", directory)).ExpectFailure(
            "umount failed: Invalid argument (22)", "Nothing is mounted");
        (await CliRun.RunAsync("status", directory)).ExpectFailure(
            "status failed: No such file or directory (2)", "No volume is mounted");
    }

    [Test]
    public async Task Umount_ForcedWhileAContainerHasIt_EndsNothingElse()
    {
        TestDisk.RequireRoot();
        using var images = await CliImages.FormattedAsync();
        string directory = _directory = images.InDirectory("mnt");
        _ = Directory.CreateDirectory(directory);
        _ = (await CliRun.RunAsync("mount", images.Meta, images.Data, directory)).Expect(0);
        using var container = Process.Start("unshare", ["--mount", "sleep", "600"]);
        while (await File.ReadAllTextAsync($"/proc/{container.Id}/comm") != "sleep\n")
            await Task.Yield();
        RunSystem("umount", directory);
        RunSystem("mount", "-t", "tmpfs", "tmpfs", directory);
        try
        {
            string other = Path.Combine(directory, "other");
            await File.WriteAllTextAsync(other, "");
            _ = (await CliRun.RunAsync("umount", "--force", directory)).Expect(0);
            Assert.That(other, Does.Exist);
        }
        finally
        {
            container.Kill();
            RunSystem("umount", directory);
        }

        _ = (await CliRun.RunAsync("check", images.Meta, images.Data)).Expect(0);
    }

    private static void RunSystem(string program, params string[] arguments) =>
        Assert.That(TestDisk.TryRun(program, out string text, arguments), Is.True, text);

    [Test]
    public async Task Mount_NoDevice_SaysWhich()
    {
        using var images = CliImages.Empty();
        string directory = _directory = images.InDirectory("mnt");
        string absent = images.InDirectory("absent.img");
        (await CliRun.RunAsync("mount", absent, images.Data, directory)).ExpectFailure(
            "mount failed: No such file or directory (2)", $"mkdir -p {directory}");
        _ = Directory.CreateDirectory(directory);
        (await CliRun.RunAsync("mount", absent, images.Data, directory)).ExpectFailure(
            "mount failed: No such file or directory (2)", absent);
    }

    [Test]
    public async Task Mount_NoVolume_TellsWhatTheNodeSays()
    {
        using var images = CliImages.Empty();
        string directory = _directory = images.InDirectory("mnt");
        _ = Directory.CreateDirectory(directory);
        var run = (await CliRun.RunAsync("mount", images.Meta, images.Data, directory)).Expect(1);
        Assert.That(run.Error, Does.Contain(images.Meta));
    }

    [Test]
    public async Task Mount_CrashedElsewhere_NeedsTakeOver()
    {
        using var images = await CliImages.FormattedAsync();
        await images.MarkInUseAsync();
        string directory = _directory = images.InDirectory("mnt");
        _ = Directory.CreateDirectory(directory);
        var run = (await CliRun.RunAsync("mount", images.Meta, images.Data, directory)).Expect(1);
        Assert.That(run.Error, Does.Contain("is in use or was not cleanly unmounted").And.Contains("--take-over"));
        _ = (await CliRun.RunAsync("mount", "--take-over", images.Meta, images.Data, directory)).Expect(0);
        _ = (await CliRun.RunAsync("umount", directory)).Expect(0);
    }
}

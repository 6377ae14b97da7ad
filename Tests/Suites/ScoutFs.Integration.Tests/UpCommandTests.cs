using System;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Mounts;
using ScoutFs.Cli.Shared;

namespace ScoutFs.Integration.Tests;

/// <summary><c>up</c> with a real node and a real mount, and all that is refused before.</summary>
[Platform("Linux")]
internal sealed class UpCommandTests
{
    private DirectoryInfo _directory = null!;

    private string MountPoint => Path.Combine(_directory.FullName, "volume");

    [SetUp]
    public void MakeDirectory()
    {
        if (FuseSupport.FindFault() is { } fault)
            Assert.Ignore(fault);
        _directory = Directory.CreateTempSubdirectory("scoutfs-test-");
    }

    [TearDown]
    public async Task DeleteDirectoryAsync()
    {
        if (_directory is null)
            return;
        if (MountTable.Find(MountPoint) is not null)
            _ = await CliRun.RunAsync("umount", "--force", MountPoint);
        CliSession.DeleteLog(MountPoint);
        _directory.Delete(recursive: true);
    }

    [Test]
    public async Task Up_Twice_MountsTheSameVolumeAgain()
    {
        var first = await StartAsync();
        Assert.That(first.Text, Does.StartWith("Created a volume of 4.00 GB"));
        await File.WriteAllTextAsync(Path.Combine(MountPoint, "letter"), "dear reader");
        first.Interrupt();
        Assert.That(await first.EndAsync(), Is.Zero, first.Text);
        Assert.That(first.Text, Does.Contain($"Unmounted {MountPoint}."));
        Assert.That(Directory.EnumerateFileSystemEntries(MountPoint), Is.Empty);

        var second = await StartAsync();
        Assert.That(second.Text, Does.Not.Contain("Created").And.Contains("--size is for new volumes"));
        Assert.That(await File.ReadAllTextAsync(Path.Combine(MountPoint, "letter")), Is.EqualTo("dear reader"));
        second.Interrupt();
        Assert.That(await second.EndAsync(), Is.Zero, second.Text);
        _ = (await CliRun.RunAsync("check", MountPoint + ".meta.img", MountPoint + ".data.img")).Expect(0);
    }

    [Test]
    public async Task Up_NodeKilled_SaysSoAndTheNextRecovers()
    {
        var first = await StartAsync();
        await using (var file = new FileStream(Path.Combine(MountPoint, "letter"), FileMode.CreateNew))
        {
            file.Write("synced"u8);
            file.Flush(flushToDisk: true);
        }

        using (var client = await NodeAdminClient.FindAsync(MountPoint, CancellationToken.None))
        {
            var status = await client!.GetStatusAsync(CancellationToken.None);
            using var node = Process.GetProcessById(status.ProcessId);
            node.Kill();
        }

        Assert.That(await first.EndAsync(), Is.EqualTo(1), first.Text);
        Assert.That(first.Text, Does.Contain("was killed by signal 9").And.Contains("to recover the volume"));
        var second = await StartAsync();
        Assert.That(await File.ReadAllTextAsync(Path.Combine(MountPoint, "letter")), Is.EqualTo("synced"));
        second.Interrupt();
        Assert.That(await second.EndAsync(), Is.Zero, second.Text);
    }

    [Test]
    public async Task Up_SeveralNodes_ShareTheVolumeAndComeBackWhenKilled()
    {
        string[] places = [.. Enumerable.Range(1, 3).Select(nr => Path.Combine(MountPoint, $"{nr}"))];
        var up = CliSession.Start("up", MountPoint, "--nodes", "3", "--size", "4G", "--take-over");
        await up.WaitForAsync("unmounts.");
        for (int i = 0; i < places.Length; i++)
            await File.WriteAllTextAsync(Path.Combine(places[i], $"from{i}"), "dear reader");
        foreach (string place in places)
            Assert.That(Directory.GetFiles(place), Has.Length.EqualTo(3), place);

        using (var node = Process.GetProcessById(await FindProcessAsync()))
            node.Kill();
        await up.WaitForAsync($"Removed the stale mount at {places[1]}");
        while (MountTable.Find(places[1]) is null)
            await Task.Delay(100);
        Assert.That(await File.ReadAllTextAsync(Path.Combine(places[1], "from0")), Is.EqualTo("dear reader"));
        string restart = await File.ReadAllTextAsync($"/proc/{await FindProcessAsync()}/cmdline");
        Assert.That(restart, Does.Contain("--meta").And.Not.Contain("--take-over"));
        up.Interrupt();
        Assert.That(await up.EndAsync(), Is.Zero, up.Text);
        (await CliRun.RunAsync("up", MountPoint, "--nodes", "2")).ExpectFailure(
            "up failed: Invalid argument (22)", "--nodes 3");
        _ = (await CliRun.RunAsync("check", MountPoint + ".meta.img", MountPoint + ".data.img")).Expect(0);

        async Task<int> FindProcessAsync()
        {
            using var client = await NodeAdminClient.FindAsync(places[1], CancellationToken.None);
            return (await client!.GetStatusAsync(CancellationToken.None)).ProcessId;
        }
    }

    // Three random choices are equal less than once in ten million runs.
    [Test]
    public async Task Up_VolumesThatAreNotMounted_DoNotAllGetTheSamePorts()
    {
        var console = new CliConsole(Stream.Null, TextWriter.Null, false, false, TimeProvider.System);
        string[] ports = new string[3];
        for (int i = 0; i < ports.Length; i++)
        {
            var images = UpImages.Beside($"{MountPoint}{i}", nodeCount: 2);
            await images.PrepareAsync(console, 1UL << 30, CancellationToken.None);
            var printed = (await CliRun.RunAsync("print", "--tree", "super", images.Meta)).Expect(0);
            ports[i] = printed.OutputLines.Single(line => line.Contains("slots[0].port", StringComparison.Ordinal));
        }

        Assert.That(ports, Has.Some.Not.EqualTo(ports[0]));
    }

    [Test]
    public async Task Up_InterruptedWhileInUse_WaitsAndNamesTheUser()
    {
        var up = await StartAsync();
        using var user = Process.Start(new ProcessStartInfo("sleep", ["600"]) { WorkingDirectory = MountPoint })!;
        up.Interrupt();
        await up.WaitForAsync($"sleep (process {user.Id})");
        Assert.That(MountTable.Find(MountPoint), Is.Not.Null);
        user.Kill();
        Assert.That(await up.EndAsync(), Is.Zero, up.Text);
    }

    [Test]
    public async Task Up_TerminalTakesNoOutput_StillUnmountsWhenInterrupted()
    {
        using var output = new StoppedTerminal();
        var up = CliSession.StartOn(output, "up", MountPoint, "--size", "4G");
        await output.Written.WaitAsync(TimeSpan.FromMinutes(1));
        Assert.That(MountTable.Find(MountPoint), Is.Not.Null);
        up.Interrupt();
        Assert.That(await up.EndAsync(), Is.Zero, up.Text);
        Assert.That(MountTable.Find(MountPoint), Is.Null);
    }

    [Test]
    public async Task Up_UnmountedByAnotherCommand_Ends()
    {
        var up = await StartAsync();
        var again = (await CliRun.RunAsync("up", MountPoint)).Expect(0);
        Assert.That(again.Output, Does.StartWith($"A volume is already mounted at {MountPoint}."));
        string elsewhere = Path.Combine(_directory.FullName, "elsewhere");
        (await CliRun.RunAsync("up", elsewhere, "--meta", MountPoint + ".meta.img", "--data", MountPoint + ".data.img"))
            .ExpectFailure("up failed: Device or resource busy (16)", $"is already mounted at {MountPoint}");
        _ = (await CliRun.RunAsync("umount", MountPoint)).Expect(0);
        Assert.That(await up.EndAsync(), Is.Zero, up.Text);
    }

    [Test]
    public async Task Up_DirectoryWithFiles_IsRefused()
    {
        _ = _directory.CreateSubdirectory("volume/letters");
        (await CliRun.RunAsync("up", MountPoint)).ExpectFailure(
            "up failed: Directory not empty (39)", "the mount would hide its files");
        Assert.That(_directory.EnumerateFileSystemInfos().Count(), Is.EqualTo(1));
    }

    [Test]
    public async Task Up_HalfAVolume_IsRefused()
    {
        CliImages.SetLength(MountPoint + ".data.img", 1 << 30);
        (await CliRun.RunAsync("up", MountPoint)).ExpectFailure(
            "up failed: No such file or directory (2)", $"{MountPoint}.meta.img does not");
    }

    [TestCase("naa.600a0b80001111aa", "naa.600a0b80001111bb")]
    [TestCase("serial:1", "no-such-data.img")]
    [TestCase("no-such-meta.img", "eui.0025385b71b02a9d")]
    public async Task Up_MissingDisks_CreatesNoImages(string meta, string data)
    {
        // A wrong option ends the command even if it creates the volume.
        var run = await CliRun.RunAsync("up", MountPoint, "--meta", meta, "--data", data, "-o", "no_such_option=1");
        string[] created = [.. new[] { meta, data }.Where(File.Exists)];
        Array.ForEach(created, File.Delete);
        Assert.That(created, Is.Empty);
        run.ExpectFailure("up failed: No such file or directory (2)", data);
    }

    [Test]
    public async Task Up_DirectoriesAsDevices_AreRefused()
    {
        string folder = _directory.CreateSubdirectory("folder").FullName;
        var run = (await CliRun.RunAsync("up", MountPoint, "--meta", folder, "--data", folder)).Expect(1);
        Assert.That(run.Error, Does.Contain($"{folder} is a directory"));
    }

    [Test]
    public void Nodes_OnADrive_GetConsecutiveLettersAndTheirOwnImages()
    {
        Assert.That(string.Join(' ', UpMountPoints.OfNodes("X:", 3)), Is.EqualTo("X: Y: Z:"));
        Assert.That(() => UpMountPoints.OfNodes("Y:", 3), Throws.Exception.With.Message.Contain("Specify X: or"));
        Assert.That(UpImages.Beside("S:", 3).Meta, Is.Not.EqualTo(UpImages.Beside("S:").Meta));
        Assert.That(UpImages.Beside("S:", 3).CommandFor("S:"), Does.EndWith(" up --nodes 3 S:"));
        Assert.That(
            new UpImages("m", "d") { NodeCount = 3 }.CommandFor("S:"), Does.EndWith(" --nodes 3 S: --meta m --data d"));
    }

    [Test]
    public async Task Up_ImagesWithoutVolume_AreLeftAlone()
    {
        CliImages.SetLength(MountPoint + ".meta.img", 1 << 30);
        CliImages.SetLength(MountPoint + ".data.img", 1 << 30);
        (await CliRun.RunAsync("up", MountPoint)).ExpectFailure(
            "up failed: Invalid argument (22)", "mkfs -A -Q 0,127.0.0.1,5000");
    }

    [Test]
    public async Task Up_WrongOption_EndsAsWrongUsage()
    {
        var run = (await CliRun.RunAsync("up", MountPoint, "--size", "4G", "-o", "no_such_option=1")).Expect(64);
        Assert.That(run.Error, Does.Contain("no_such_option"));
    }

    [Test]
    public async Task Up_OneDeviceOnly_IsAUsageError() =>
        (await CliRun.RunAsync("up", "--meta", "meta.img")).ExpectUsageError(
            "up", "--meta and --data must be given together");

    /// <summary>Takes what is written once the volume is mounted, and does not return.</summary>
    private sealed class StoppedTerminal : MemoryStream
    {
        private readonly TaskCompletionSource _written = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly ManualResetEventSlim _end = new();

        public Task Written => _written.Task;

        public override void Write(ReadOnlySpan<byte> buffer)
        {
            if (buffer.IndexOf("Mounted at"u8) < 0)
                return;
            _ = _written.TrySetResult();
            _end.Wait();
        }

        public override ValueTask WriteAsync(
            ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            Write(buffer.Span);
            return ValueTask.CompletedTask;
        }

        protected override void Dispose(bool isDisposing)
        {
            _end.Set();
            base.Dispose(isDisposing);
        }
    }

    private async Task<CliSession> StartAsync()
    {
        var up = CliSession.Start("up", MountPoint, "--size", "4G");
        await up.WaitForAsync("Ctrl-C");
        return up;
    }
}

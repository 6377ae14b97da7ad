using System;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Platform.Processes;
using ScoutFs.Service.Supervision;
using ScoutFs.Service.Tests.Network;
using ScoutFs.Testing.Sizes;
using ScoutFs.Testing.Tapes;

namespace ScoutFs.Service.Tests.Archiving;

/// <summary>A Windows program reads from tgt's tape library, through an archiver that runs as the daemon runs it.
/// </summary>
[Platform("Linux")]
[CancelAfter(900_000)]
internal sealed class DriveTapeTests
{
    private const string Barcode = "TAPE01L8";

    private DirectoryInfo _folder = null!;

    private string Configuration => Path.Join(_folder.FullName, "archiver.json");

    [SetUp]
    public void CreateFolder() => _folder = Directory.CreateTempSubdirectory("scoutfs-drive-tape-");

    [TearDown]
    public void DeleteFolder() => _folder.Delete(recursive: true);

    // The second case has the product's timeout, and outlasts an extension that is not renewed.
    [TestCase(1, 3)]
    [FullSizeCase(20, 210)]
    public async Task Read_FromAnExportedCartridge_WaitsForItsImport(int defaultSeconds, int absentSeconds)
    {
        var end = TestContext.CurrentContext.CancellationToken;
        string volume = _folder.CreateSubdirectory("volume").FullName;
        await using var library = await VirtualLibrary.StartAsync();
        await using var drive = await ServedDrive.MountAsync(
            1, mountPoint: volume, recallSeconds: defaultSeconds, hangLimit: TimeSpan.FromMinutes(10));
        var (files, archive) = (drive.Files, drive.Service.Client.Archive);
        string text = string.Join(' ', Enumerable.Range(0, 10_000));
        Assert.That(files.Write("/film", text), Is.Zero);
        await MoveToTheShelfAsync(volume, library);

        // Without an archiver, the default applies. The recall stays requested.
        const uint FileIsOffline = 4350;
        Assert.That(files.TryRead("/film"), Is.EqualTo(FileIsOffline));

        var log = new ListLog();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(end);
        var running = new ArchiverSupervisor(
            CompanionPrograms.Archiver, Configuration, TimeProvider.System, log).RunAsync(stop.Token);
        try
        {
            // Warnings go to the event log.
            while (!log.Lines.Any(line => line.Contains($"Warning: scoutfs-archiver: The cartridge {Barcode} is"))
                || !await archive.ListWaitingAsync(false, end).AnyAsync(wait => wait.Reason.Contains(Barcode), end))
                await Task.Delay(100, end);

            var reading = Task.Factory.StartNew(
                () => files.Read("/film"), end, TaskCreationOptions.LongRunning, TaskScheduler.Default);
            for (int second = 0; second < absentSeconds; second++)
            {
                await Task.Delay(1000, end);
                Assert.That(files.Write("/new", $"{second}") | files.Rename("/new", "/other"), Is.Zero);
                Assert.That(files.Read("/other"), Is.EqualTo($"{second}"));
                Assert.That(reading.IsCompleted, Is.False, $"after {second} s: {reading.Exception}");
            }

            await library.PutAsync(Barcode);
            await RunAsync("tape", "import");
            Assert.That(await reading.WaitAsync(end), Is.EqualTo(text));
        }
        finally
        {
            await stop.CancelAsync();
            await running;
            await TestContext.Out.WriteLineAsync(string.Join('\n', log.Lines));
        }
    }

    private async Task MoveToTheShelfAsync(string volume, VirtualLibrary library)
    {
        var tape = new { changer = library.Changer, drives = library.Drives };
        var store = new { directory = _folder.CreateSubdirectory("cache").FullName, tape };
        await File.WriteAllTextAsync(Configuration, JsonSerializer.Serialize(new { volume, store }));
        await RunAsync("init");
        await RunAsync("tape", "label", Barcode);
        await RunAsync("archive", $"{volume}/film");
        await RunAsync("tape", "flush", "--evict");
        await RunAsync("release", $"{volume}/film");
        await RunAsync("tape", "export", Barcode);
        await library.TakeAsync();
    }

    private async Task RunAsync(params string[] words)
    {
        using var process = Process.Start(
            new ProcessStartInfo(CompanionPrograms.Archiver, [.. words, "--config", Configuration])
            {
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
        await using var kill = TestContext.CurrentContext.CancellationToken.Register(process.Kill);
        string[] output = await Task.WhenAll(
            process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        Assert.That(process.ExitCode, Is.Zero, string.Join(' ', [.. words, .. output]));
    }
}

using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;

namespace ScoutFs.Service.Tests.Archiving;

/// <summary>More data than fits on a Windows drive, beside an archiver with its default settings.</summary>
[CancelAfter(600_000)]
internal sealed class DriveMigrationTests
{
    private const int DataBytes = 32 << 20;
    private const int FileBytes = 4 << 20;
    private const uint DiskFull = 112;

    [Test]
    public async Task Files_OfTenTimesTheVolume_AreCopiedInAndReadOut(CancellationToken end)
    {
        await using var drive = await ArchivedDrive.CreateWithDefaultsAsync(DataBytes);
        var numbers = Enumerable.Range(0, 10 * DataBytes / FileBytes).ToList();
        foreach (int number in numbers)
        {
            // As CopyFile does, with a preallocation, with large writes, and with small ones.
            var (path, text) = ($"/{number:d3}", TextOf(number));
            await RequireAsync(drive.Files.Write(path, number % 3 == 0 ? text : ""));
            if (number % 3 == 1)
                await RequireAsync(drive.Files.Resize(path, FileBytes));
            for (int at = 0; number % 3 != 0 && at < FileBytes; at += 1 << 20)
                await RequireAsync(drive.Files.WriteAt(path, at, text.Substring(at, 1 << 20)));
            end.ThrowIfCancellationRequested();
        }

        Assert.That(numbers.Where(number => drive.Files.Read($"/{number:d3}", FileBytes) != TextOf(number)), Is.Empty);

        async Task RequireAsync(uint error)
        {
            if (error != 0)
                Assert.Fail($"Error {error}. {(await drive.Node.GetStatusAsync(end)).SpaceRefusal}\n{drive.Messages}");
        }
    }

    [Test]
    public async Task File_ThatCannotFit_FailsWithTheReason(CancellationToken end)
    {
        await using var drive = await ArchivedDrive.CreateWithDefaultsAsync(DataBytes);
        Assert.That(drive.Files.Write("/large", ""), Is.Zero);
        uint error = 0;
        for (int i = 0; error == 0 && i < 2 * DataBytes / FileBytes; i++)
            error = drive.Files.WriteAt("/large", -1, TextOf(i));
        Assert.That(error, Is.EqualTo(DiskFull));
        Assert.That((await drive.Node.GetStatusAsync(end)).SpaceRefusal, Does.Contain("may release no further file"));
    }

    private static string TextOf(int number) => string.Concat(Enumerable.Repeat($"{number:d7}\n", FileBytes / 8));
}

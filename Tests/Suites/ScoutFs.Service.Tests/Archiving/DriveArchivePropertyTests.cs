using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Sizes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests.Archiving;

/// <summary>The archiver's property test on a Windows drive: users see the same as on a drive without an archiver,
/// through releases, recalls, restores and rebuilds.</summary>
[Platform(Exclude = "Win", Reason = "The archiver gets the simulated drive's paths in their Linux form.")]
internal sealed class DriveArchivePropertyTests
{
    private const string Top = DriveUsers.Top;
    private const string Kept = Top + "/keep";
    private const int StepsOfRound = 30;
    private const int RoundsOfVolume = 3;

    private static IEnumerable<int> Seeds => Enumerable.Range(1, TestSize.Of(1, 2, 100));

    [TestCaseSource(nameof(Seeds))]
    public async Task Drive_WithAnArchiver_ShowsTheSameAsOneWithout(int seed)
    {
        await using var plain = await ServedDrive.MountAsync(seed: 1);
        await using var drive = await ArchivedDrive.CreateAsync([Kept]);
        var model = plain.Files;
        Assert.That((model.MakeDirectory(Top), drive.Files.MakeDirectory(Top)), Is.EqualTo((0u, 0u)));
        var users = new DriveUsers(new Prng((ulong)seed));
        int rounds = TestSize.Of(2, 4) * RoundsOfVolume;
        int released = 0;
        for (int round = 1; round <= rounds; round++)
        {
            for (int i = 0; i < StepsOfRound; i++)
            {
                var (name, run) = users.Next(model);
                await TestContext.Out.WriteLineAsync($"round {round}: {name}");
                Assert.That(run(drive.Files), Is.EqualTo(run(model)), name);
            }

            var times = TimesOf(drive.Files, Top);
            released += await ArchiveAsync(drive);
            Compare(drive.Files, Top, isExact: true);
            if (round % RoundsOfVolume == 2)
            {
                string copy = $"/restored{round}";
                Assert.That(await drive.RestoreAsync(Top.ToUpperInvariant(), copy), Is.Zero);
                Compare(drive.Files, copy, isExact: false);
                CompareData(model, drive.Files, copy);
            }
            else if (round % RoundsOfVolume == 0)
            {
                // Without a cleaning deleted files come back, so only the last rebuild goes without one.
                if (round < rounds)
                    await drive.CleanAsync();
                await drive.RebuildAsync();
                Compare(drive.Files, Top, isExact: round < rounds);
                Assert.That(drive.Files.GetSecurity("/"), Is.EqualTo(model.GetSecurity("/")), "the root");
            }

            void Compare(DriveFiles files, string top, bool isExact)
            {
                var (expected, found) = (Describe(model, Top), Describe(files, top));
                Assert.That(expected.Except(found), Is.Empty, $"{top} has:\n{string.Join('\n', found)}");
                Assert.That(times.Except(TimesOf(files, top)), Is.Empty, $"times in {top}");
                if (isExact)
                    Assert.That(found.Except(expected), Is.Empty, top);
            }
        }

        CompareData(model, drive.Files, Top);
        Assert.That(released, Is.Positive, "Nothing was released, so the run says nothing about the archive.");
    }

    // Returns the number of files that were released.
    private static async Task<int> ArchiveAsync(ArchivedDrive drive)
    {
        var files = drive.Files;
        var online = files.Walk(Top)
            .Where(entry => entry.Stat.Size > 0 && (entry.Stat.Attributes & DriveFiles.Offline) == 0)
            .Select(entry => Top + entry.Path)
            .ToList();
        var expected = online.FindAll(path => !IsKept(path));
        await drive.RunOnceAsync();

        // A file that was recalled in the second of its previous use counts as used in the next one.
        if (!expected.TrueForAll(IsOffline))
        {
            long second = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
            while (DateTimeOffset.UtcNow.ToUnixTimeSeconds() <= second)
                await Task.Delay(20);
            await drive.RunOnceAsync();
        }

        Assert.That(online.FindAll(IsOffline), Is.EqualTo(expected), drive.Messages);
        return expected.Count;

        bool IsOffline(string path) => files.Has(path, DriveFiles.Offline);

        bool IsKept(string path) => path.Length > 0 && (path.Equals(Kept, StringComparison.OrdinalIgnoreCase)
            || files.Has(path, DriveFiles.Pinned) || IsKept(path[..path.LastIndexOf('/')]));
    }

    private static void CompareData(DriveFiles model, DriveFiles files, string top)
    {
        foreach (var (path, _) in model.Walk(Top).Where(entry => !DriveFiles.IsDirectory(entry.Stat)))
            Assert.That(files.Read(top + path), Is.EqualTo(model.Read(Top + path)), top + path);
    }

    private static List<string> Describe(DriveFiles files, string top) =>
        [files.Describe(top), .. files.Walk(top).Select(entry => $"{entry.Path} {files.Describe(top + entry.Path)}")];

    private static List<string> TimesOf(DriveFiles files, string top) =>
        [.. files.Walk(top).Select(entry => $"{entry.Path} {entry.Stat.CreationTime} {entry.Stat.LastWriteTime}")];
}

using System;
using System.Diagnostics;
using System.IO;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Volume.Format;

namespace ScoutFs.Integration.Tests;

/// <summary>Offline commands on two devices that are not from the same copy and moment.</summary>
[Platform("Linux", Reason = "cp(1) copies the sparse images.")]
internal sealed class CliCopyMismatchTests
{
    private const int SuperOffset = (int)FormatConstants.SuperBlkno * FormatConstants.SmallBlockBytes;

    [Test]
    public async Task Commands_WithAnOlderCopyOfOneDevice_Refuse([Values] bool isMetaOlder)
    {
        using var images = await CliImages.FormattedAsync();
        string older = isMetaOlder ? images.Meta : images.Data;
        await RollBackAsync(images, older);

        await AssertRefusedAsync(images, $"{older} is an older copy");
    }

    [Test]
    public async Task Commands_WithDevicesOfTwoUsedCopies_Refuse()
    {
        using var images = await CliImages.FormattedAsync();
        using var copy = await CliImages.FormattedAsync();
        await PutAsync(images, "/first");
        await CopySparseAsync(images.Meta, copy.Meta);
        await CopySparseAsync(images.Data, copy.Data);
        await PutAsync(images, "/second");
        await PutAsync(copy, "/second");
        await CopySparseAsync(copy.Data, images.Data);

        // The number of commits of a put depends on timing, so either device may also count as the older one.
        // CloneTests has the message for copies with equally many commits.
        await AssertRefusedAsync(images, "This is not damage, and nothing was changed.");
    }

    [Test]
    public async Task Repair_AfterALostWriteOfTheSuperblock_Runs()
    {
        using var images = await CliImages.FormattedAsync();
        await PutAsync(images, "/first");
        byte[] head = await CliImages.HeadAsync(images.Meta);
        await PutAsync(images, "/second");
        CliImages.Write(images.Meta, SuperOffset, head.AsSpan(SuperOffset, FormatConstants.SmallBlockBytes));

        var repair = await CliRun.RunAsync("repair", images.Meta, images.Data, "--dry-run");

        Assert.That(repair.ExitCode, Is.LessThan(2), repair.Error);
    }

    [Test]
    public async Task Repair_OlderCopyAndAFlippedBitInTheDataSuperblock_Refuses([Values] bool isMetaOlder)
    {
        using var images = await CliImages.FormattedAsync();
        string older = isMetaOlder ? images.Meta : images.Data;
        await RollBackAsync(images, older);
        CliImages.Write(images.Data, SuperOffset + 4000, [1]);

        var repair = await CliRun.RunAsync("repair", images.Meta, images.Data, "--dry-run");

        Assert.That(repair.Expect(2).Error, Does.Contain($"{older} is an older copy"));
    }

    [Test]
    public async Task Repair_CorruptDataSuperblock_DoubtsOnlyAnOlderDataDevice([Values] bool isOlder)
    {
        using var images = await CliImages.FormattedAsync();
        await (isOlder ? RollBackAsync(images, images.Data) : PutAsync(images, "/first"));
        CliImages.Write(images.Data, SuperOffset + 4000, [0xff, 0xff]);

        var repair = await CliRun.RunAsync("repair", images.Meta, images.Data, "--dry-run", "--json");

        Assert.That(repair.Expect(isOlder ? 1 : 0).Output.Contains("not copies of the same"), Is.EqualTo(isOlder));
    }

    [Test]
    public async Task PrepareEmptyDataDevice_OlderMetadataAndTheCurrentData_Refuses([Values] bool wasMounted)
    {
        using var images = await CliImages.FormattedAsync();
        if (wasMounted)
            _ = (await CliRun.RunAsync("volume", "mkdir", images.Meta, images.Data, "/d")).Expect(0);
        string older = images.InDirectory("older");
        await CopySparseAsync(images.Meta, older);
        await PutAsync(images, "/first");
        byte[] head = await CliImages.HeadAsync(images.Data);

        var run = await CliRun.RunAsync("prepare-empty-data-device", older, images.Data);
        var check = await CliRun.RunAsync("prepare-empty-data-device", "--check", older, images.Data);

        Assert.That(run.Expect(1).Error, Does.Contain($"{older} is an older copy"));
        Assert.That(check.Expect(1).Error, Does.Contain($"{older} is an older copy"));
        Assert.That(await CliImages.HeadAsync(images.Data), Is.EqualTo(head));
    }

    [Test]
    public async Task PrepareEmptyDataDevice_UsedVolume_TakesItsOwnANewAndAnErasedDevice()
    {
        using var images = await CliImages.FormattedAsync();
        string other = images.InDirectory("other");
        CliImages.SetLength(other, 16L << 30);
        _ = (await CliRun.RunAsync("volume", "mkdir", images.Meta, images.Data, "/d")).Expect(0);

        await ReplaceAsync(images.Data);
        await ReplaceAsync(other);
        await ReplaceAsync(other);

        // Stamps cannot tell the retired device from that of a clone which is in use.
        var retired = await CliRun.RunAsync("prepare-empty-data-device", images.Meta, images.Data);
        Assert.That(retired.Expect(1).Error, Does.Contain("write zeros over its first MiB"));
        CliImages.Write(images.Data, 0, new byte[1 << 20]);
        await ReplaceAsync(images.Data);

        async Task ReplaceAsync(string data)
        {
            _ = (await CliRun.RunAsync("prepare-empty-data-device", "--check", images.Meta, data)).Expect(0);
            _ = (await CliRun.RunAsync("prepare-empty-data-device", images.Meta, data)).Expect(0);
            _ = (await CliRun.RunAsync("prepare-empty-data-device", images.Meta, data)).Expect(0);
            _ = (await CliRun.RunAsync("volume", "mkdir", images.Meta, data, $"/{Guid.NewGuid()}")).Expect(0);
        }
    }

    private static async Task RollBackAsync(CliImages images, string device)
    {
        await PutAsync(images, "/first");
        await CopySparseAsync(device, images.InDirectory("copy"));
        await PutAsync(images, "/second");
        await CopySparseAsync(images.InDirectory("copy"), device);
    }

    private static async Task PutAsync(CliImages images, string path)
    {
        string source = images.InDirectory("source");
        await File.WriteAllTextAsync(source, path);
        _ = (await CliRun.RunAsync("volume", "put", images.Meta, images.Data, source, path)).Expect(0);
    }

    private static async Task CopySparseAsync(string source, string target)
    {
        using var copy = Process.Start("cp", ["--sparse=always", source, target]);
        await copy.WaitForExitAsync();
        Assert.That(copy.ExitCode, Is.Zero);
    }

    private static async Task AssertRefusedAsync(CliImages images, string message)
    {
        string target = images.InDirectory("target");
        (int ExitCode, string[] Arguments)[] commands =
        [
            (2, ["repair", images.Meta, images.Data, "--to", target, "--create", "8G"]),
            (1, ["volume", "mkdir", images.Meta, images.Data, "/third"]),
            (1, ["volume", "cat", images.Meta, images.Data, "/first"]),
            (1, ["volume", "export", images.Meta, images.Data, "/", target]),
        ];
        foreach (var (exitCode, arguments) in commands)
            Assert.That((await CliRun.RunAsync(arguments)).Expect(exitCode).Error, Does.Contain(message));
        var check = (await CliRun.RunAsync("check", images.Meta, images.Data, "--json")).Expect(2);
        Assert.That(check.Error, Does.Contain(message));
        Assert.That(check.Output, Does.Contain(message).And.Not.Contain("\"clean\""));
        Assert.That(target, Does.Not.Exist);
    }
}

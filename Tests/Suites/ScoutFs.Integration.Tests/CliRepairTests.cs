using System;
using System.IO;
using System.Linq;
using System.Text.Json.Nodes;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cli;
using ScoutFs.Cli.Shared;
using ScoutFs.Integration.Tests.Devices;

namespace ScoutFs.Integration.Tests;

/// <summary>The command line of <c>repair</c>.</summary>
internal sealed class CliRepairTests
{
    [Test]
    public async Task Repair_Twice_SwitchesOnceAndRetiresTheOldDevice()
    {
        using var images = await CliImages.FormattedAsync();
        (string target, string report) = (images.InDirectory("new.img"), images.InDirectory("report"));
        string[] repair = ["repair", images.Meta, images.Data, "--to", target, "--create", "8G", "--report", report];

        var first = (await CliRun.RunAsync(repair)).Expect(0);
        Assert.That(await File.ReadAllTextAsync(report), Is.EqualTo(first.Output.ReplaceLineEndings("\n")));
        var second = (await CliRun.RunAsync([.. repair, "--json"])).Expect(0);

        Assert.That(first.OutputLines[^2], Does.Match(@"\(6\.\d+ GB for a kernel-module node\)"));
        Assert.That(first.Output, Does.Contain("cannot detect an outdated copy").And.Contain("The newest change"));
        Assert.That((DateTimeOffset?)JsonNode.Parse(second.Output)!["newest_change"], Is.Not.Null);
        Assert.That(first.OutputLines[^1], Does.StartWith("Repaired."));
        Assert.That((string?)JsonNode.Parse(second.Output)!["result"], Is.EqualTo("already_repaired"));
        _ = (await CliRun.RunAsync("check", target, images.Data)).Expect(0);
        Assert.That(
            (await CliRun.RunAsync("volume", "ls", images.Meta, images.Data, "/")).Expect(1).Error,
            Does.Contain("a repair has replaced it"));
        Assert.That(
            (await CliRun.RunAsync("check", images.Meta, images.Data)).Error, Does.Contain("a repair has replaced it"));
    }

    [Test]
    public async Task Repair_AgainAfterTheOldDeviceReadsBetter_IsRefusedAndKeepsTheFirstReport()
    {
        const int rootOffset = 2 * 65536;
        using var images = await CliImages.FormattedAsync();
        (string target, string report) = (images.InDirectory("new.img"), images.InDirectory("report"));
        string[] repair = ["repair", images.Meta, images.Data, "--to", target, "--create", "8G", "--report", report];
        byte[] root = new byte[4096];
        using (var meta = File.OpenHandle(images.Meta))
            Assert.That(await RandomAccess.ReadAsync(meta, root, rootOffset), Is.EqualTo(root.Length));
        CliImages.Write(images.Meta, rootOffset, new byte[root.Length]);
        _ = (await CliRun.RunAsync(repair)).Expect(1);
        string first = await File.ReadAllTextAsync(report);

        CliImages.Write(images.Meta, rootOffset, root);
        var second = (await CliRun.RunAsync(repair)).Expect(2);

        Assert.That(second.Error, Does.Contain("another result").And.Contain("--from-replaced"));
        Assert.That(await File.ReadAllTextAsync(report), Is.EqualTo(first));
        Assert.That(Directory.GetFiles(Path.GetDirectoryName(report)!, "report*"), Has.Length.EqualTo(1));
        repair[4] = images.InDirectory("better.img");
        _ = (await CliRun.RunAsync([.. repair, "--from-replaced"])).Expect(0);
    }

    [Test]
    public async Task Repair_DryRunWithTheRootLost_ListsItAndWritesNothing()
    {
        using var images = await CliImages.FormattedAsync();
        CliImages.Write(images.Meta, 2 * 65536, new byte[4096]);
        byte[] head = await CliImages.HeadAsync(images.Data);

        var run = (await CliRun.RunAsync("repair", images.Meta, images.Data, "--dry-run", "--json")).Expect(1);

        Assert.That(
            JsonNode.Parse(run.Output)!["files"]!.AsArray().Single()!.ToJsonString(),
            Is.EqualTo("""{"ino":1,"type":"dir","path":"/","damage":["attributes_lost"]}"""));
        Assert.That(
            JsonNode.Parse(run.Output)!["notes"]!.ToJsonString(),
            Does.Contain("starts a new catalogue").And.Contain("Review the volume settings"));
        Assert.That(await CliImages.HeadAsync(images.Data), Is.EqualTo(head));
    }

    [TestCase(0, 2)]
    [TestCase(1, 0)]
    public async Task Repair_OutputFillsUp_ExitCodeTellsWhetherItHappened(int goodWrites, int exitCode)
    {
        using var images = await CliImages.FormattedAsync();
        string target = images.InDirectory("new.img");
        await using var full = new FillingStream(goodWrites);
        await using var output = new CliOutput(full);
        await using var error = new StringWriter();

        int actual = await Program.RunAsync(
            ["repair", images.Meta, images.Data, "--to", target, "--create", "8G"],
            new CliConsole(output, error, false, false, TimeProvider.System),
            CancellationToken.None);

        Assert.That(actual, Is.EqualTo(exitCode), error.ToString());
        Assert.That(error.ToString(), exitCode == 0 ? Does.Contain("Repaired.") : Does.Contain("No space"));
        _ = (await CliRun.RunAsync("check", exitCode == 0 ? target : images.Meta, images.Data)).Expect(0);
    }

    [Test]
    [Platform("Linux")]
    public async Task Repair_DiskFillsUp_SaysSoFirstAndChangesNothing()
    {
        TestDisk.RequireRoot();
        using var images = await CliImages.GoldenAsync("g8-srch");
        byte[] head = await CliImages.HeadAsync(images.Data);
        string small = Directory.CreateDirectory(images.InDirectory("small")).FullName;
        string target = Path.Combine(small, "new.img");
        string[] repair = ["repair", images.Meta, images.Data, "--take-over", "--memory-mib", "1"];
        Assert.That(TestDisk.TryRun("mount", out string text, "-t", "tmpfs", "-o", "size=64k", "none", small), text);
        try
        {
            var sorting = (await CliRun.RunAsync([.. repair, "--dry-run", "--scratch", small])).Expect(2);
            var writing = (await CliRun.RunAsync([.. repair, "--to", target, "--create", "8G"])).Expect(2);

            Assert.That(sorting.Error, Does.Contain($"scratch directory {small} is full").And.Contain("--scratch"));
            Assert.That(writing.Error, Does.Contain($"{target} is full").And.Contain("--to"));
            Assert.That(sorting.Error + writing.Error, Does.Not.Contain("input/output").And.Not.Contain("works"));
            Assert.That(Directory.GetFiles(small), Is.Empty);
            Assert.That(await CliImages.HeadAsync(images.Data), Is.EqualTo(head));
        }
        finally
        {
            // Lazily, because a process that another test is starting may hold inherited descriptors.
            Assert.That(TestDisk.TryRun("umount", out text, "--lazy", small), text);
        }
    }

    [Test]
    public async Task Repair_ForcedOntoADataDeviceWithAnotherFilesystem_IsRefused()
    {
        using var images = await CliImages.FormattedAsync();
        string[] repair =
            ["repair", images.Meta, images.Data, "--to", images.InDirectory("new.img"), "--create", "8G", "--force"];
        CliImages.Write(images.Data, 65536, new byte[4096]);
        CliImages.Write(images.Data, 0, "XFSB"u8.ToArray());
        byte[] head = await CliImages.HeadAsync(images.Data);

        Assert.That((await CliRun.RunAsync(repair)).Expect(2).Error, Does.Contain("XFS filesystem"));

        Assert.That(await CliImages.HeadAsync(images.Data), Is.EqualTo(head));
        CliImages.Write(images.Data, 0, new byte[4096]);
        _ = (await CliRun.RunAsync(repair)).Expect(0);
    }

    [Test]
    public async Task Repair_Mistakes_ChangeNothing()
    {
        using var images = await CliImages.FormattedAsync();
        using var others = await CliImages.FormattedAsync();
        string target = images.InDirectory("new.img");
        byte[] head = await CliImages.HeadAsync(others.Meta);
        string[] start = ["repair", images.Meta, images.Data];

        await RefusedAsync("is given twice", "--to", images.Meta);
        await RefusedAsync("another scoutfs volume", "--to", others.Meta);
        await RefusedAsync("need at least 1", "--to", target, "--create", "500M");
        await RefusedAsync("not the report", "--to", target, "--create", "8G", "--report", others.Meta);
        await RefusedAsync("another place", "--to", target, "--create", "8G", "--report", images.InDirectory("no/r"));
        await RefusedAsync("with --scratch", "--to", target, "--create", "8G", "--scratch", images.InDirectory("no"));
        await images.MarkInUseAsync();
        await RefusedAsync("--take-over", "--to", target, "--create", "8G");

        _ = (await CliRun.RunAsync(start)).Expect(64);
        Assert.That(File.Exists(target), Is.False);
        Assert.That(await CliImages.HeadAsync(others.Meta), Is.EqualTo(head));
        _ = (await CliRun.RunAsync("check", images.Meta, images.Data)).Expect(0);

        async Task RefusedAsync(string reason, params string[] options) =>
            Assert.That((await CliRun.RunAsync([.. start, .. options])).Expect(2).Error, Does.Contain(reason));
    }

    private sealed class FillingStream(int goodWrites) : MemoryStream
    {
        public override void Write(ReadOnlySpan<byte> buffer)
        {
            if (goodWrites-- <= 0)
                throw new IOException("No space left on device", 28);
        }

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            Write(buffer.Span);
            return default;
        }
    }
}

using System;
using System.IO;
using System.Linq;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cli.Mounts;
using ScoutFs.Integration.Tests.Devices;
using ScoutFs.Testing;

namespace ScoutFs.Integration.Tests;

/// <summary>Nodes on disks, which other machines could have as well.</summary>
[Platform("Linux")]
internal sealed class SharedDiskTests
{
    // O_DSYNC.
    private const int WriteThrough = 0x1000;

    // O_ACCMODE.
    private const int AccessMode = 3;

    [TestCase("cluster", WriteThrough)]
    [TestCase("rw", 0)]
    public async Task Disks_BesideOtherNodes_AreWrittenPastTheirCache(string options, int flag)
    {
        if (FuseSupport.FindFault() is { } fault)
            Assert.Ignore(fault);
        await using var meta = TestDisk.Create(DiskKind.Loop, 24L << 30);
        await using var data = TestDisk.Create(DiskKind.Loop, 24L << 30);
        string slot = $"0,127.0.0.1,{LoopbackPorts.Reserve(1)[0]}";
        _ = (await CliRun.RunAsync("mkfs", "-A", "-Q", slot, meta.Path, data.Path)).Expect(0);
        string directory = Directory.CreateDirectory(meta.ImagePath + ".mount").FullName;
        _ = (await CliRun.RunAsync("mount", "-o", options, meta.Path, data.Path, directory)).Expect(0);
        try
        {
            await File.WriteAllTextAsync(Path.Combine(directory, "file"), "contents");
            var status = JsonNode.Parse((await CliRun.RunAsync("status", "--json", directory)).Expect(0).Output)![0]!;
            string process = $"/proc/{(int)status["process_id"]!}";
            var flags = new DirectoryInfo(process + "/fd").EnumerateFileSystemInfos()
                .Where(handle => handle.LinkTarget == meta.Path || handle.LinkTarget == data.Path)
                .Select(handle => File.ReadAllLines($"{process}/fdinfo/{handle.Name}")[1].Split('\t')[1])
                .Select(static octal => Convert.ToInt32(octal, 8));

            // The claims that keep other programs off the disks are read-only.
            var writable = flags.Where(static bits => (bits & AccessMode) != 0);
            Assert.That(writable.Select(static bits => bits & WriteThrough), Is.EqualTo([flag, flag]));
        }
        finally
        {
            _ = (await CliRun.RunAsync("umount", directory)).Expect(0);
            CliSession.DeleteLog(directory);
        }

        _ = (await CliRun.RunAsync("check", meta.Path, data.Path)).Expect(0);
    }
}

using System.IO;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cli.Mounts;
using ScoutFs.Integration.Tests.Devices;

namespace ScoutFs.Integration.Tests.Archive;

/// <summary>Tests of commands on a mounted volume; it is mounted once for all of a fixture.</summary>
[Platform("Linux")]
internal abstract class MountedVolumeFixture
{
    private CliImages? _images;

    /// <summary>Where it is mounted.</summary>
    protected string Mount { get; private set; } = "";

    [OneTimeSetUp]
    public async Task MountAsync()
    {
        TestDisk.RequireRoot();
        if (FuseSupport.FindFault() is { } fault)
            Assert.Ignore(fault);
        _images = await MakeAsync();
        string directory = _images.InDirectory("mnt");
        _ = Directory.CreateDirectory(directory);
        _ = (await CliRun.RunAsync("mount", "-o", "noatime", _images.Meta, _images.Data, directory)).Expect(0);
        Mount = directory;
    }

    [OneTimeTearDown]
    public async Task UnmountAsync()
    {
        if (Mount.Length > 0)
        {
            _ = (await CliRun.RunAsync("umount", Mount)).Expect(0);
            _ = (await CliRun.RunAsync("check", _images!.Meta, _images.Data)).Expect(0);
            CliSession.DeleteLog(Mount);
        }

        _images?.Dispose();
    }

    /// <summary>Makes the volume.</summary>
    protected abstract Task<CliImages> MakeAsync();

    /// <summary>A path in the mount.</summary>
    protected string At(string path) => Path.Combine(Mount, path);

    /// <summary>What a command prints that succeeds.</summary>
    protected static async Task<string> PrintAsync(params string[] words)
    {
        var run = (await CliRun.RunAsync(words)).Expect(0);
        Assert.That(run.Error, Is.Empty);
        return run.Output;
    }
}

using System;
using System.IO;
using System.Linq;
using System.Text;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Syscalls;

namespace ScoutFs.Posix.Tests;

/// <summary>
/// Where the tests run: any directory of any mounted filesystem, named by the environment variable SCOUTFS_TEST_DIR, or
/// else a volume that is mounted when the first fixture needs it. Where that is not possible either, the tests are not
/// listed (<see cref="OnMountAttribute"/>).
/// </summary>
[SetUpFixture]
public sealed class TestMount
{
    private static readonly string Wanted = Environment.GetEnvironmentVariable("SCOUTFS_TEST_DIR") ?? "";

#pragma warning disable NUnit1032 // The analyzer takes OpenAsync for a test. CloseAsync disposes of them.
    private static Folder? _folder;
    private static TestVolume? _volume;
    private static TestCluster? _cluster;
#pragma warning restore NUnit1032

    /// <summary>Whether the tests may become other users.</summary>
    public static bool IsRoot { get; } = OperatingSystem.IsLinux() && Libc.Geteuid() == 0;

    /// <summary>Whether there is, or will be, a filesystem to test. Known before any test is set up.</summary>
    public static bool IsThere { get; } = OperatingSystem.IsLinux() && (Wanted.Length > 0 || TestVolume.CanMount);

    /// <summary>Whether the tests make their volume themselves, and may make others.</summary>
    public static bool IsOwnVolume { get; } = IsThere && Wanted.Length == 0;

    /// <summary>SCOUTFS_TEST_CLUSTER is 1: the single-node tests run on a node of a cluster, and no others.</summary>
    public static bool IsCluster { get; } = Environment.GetEnvironmentVariable("SCOUTFS_TEST_CLUSTER") == "1";

    /// <summary>What the filesystem can do. Known before any test is set up.</summary>
    public static Traits Traits { get; } =
        new(IsOwnVolume ? "fuse.scoutfs" : IsThere && Directory.Exists(Wanted) ? TypeOf(Wanted) : "");

    /// <summary>The directory that everything happens below.</summary>
    public static Folder Folder => _folder ?? throw new InvalidOperationException("No filesystem is mounted.");

    /// <summary>Opens <see cref="Folder"/>, unless an earlier fixture has.</summary>
    internal static async Task OpenAsync()
    {
        if (_folder is not null)
            return;
        if (IsOwnVolume && IsCluster)
            _cluster = await TestCluster.MountAsync(count: 2);
        else if (IsOwnVolume)
            _volume = await TestVolume.MountAsync();
        string path = _cluster?.PlaceOf(0) ?? _volume?.MountPoint ?? Path.GetFullPath(Wanted);
        _folder = Open(path);
        await TestContext.Progress.WriteLineAsync($"Testing {path}, a filesystem of type {Traits.Type}");
    }

    [OneTimeSetUp]
    public void SetUmask()
    {
        if (IsThere)
            _ = Libc.Umask(Octal.Bits(22));
    }

    [OneTimeTearDown]
    public async Task CloseAsync()
    {
        _folder?.Dispose();
        await using (_cluster)
        await using (_volume)
            await (_cluster?.CheckAsync() ?? _volume?.CheckAsync() ?? Task.CompletedTask);
    }

    private static Folder Open(string path) => Folder.At(Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(path)));

    /// <summary>Type of the filesystem, as the table of mounts has it.</summary>
    private static string TypeOf(string path)
    {
        using Folder folder = Open(path);
        (uint major, uint minor) = folder.Stat().Volume;
        // 36 35 98:0 /root /mount\040point rw,noatime shared:1 - ext4 /dev/sdb1 rw
        return File.ReadLines("/proc/self/mountinfo")
            .Select(line => line.Split(' '))
            .Where(fields => fields[2] == $"{major}:{minor}")
            .Select(fields => fields[Array.IndexOf(fields, "-") + 1])
            .Select(type => type == "fuseblk.scoutfs" ? "fuse.scoutfs" : type)
            .FirstOrDefault("unknown");
    }
}

using System;
using System.Globalization;
using System.IO;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Client;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;
using FileMode = ScoutFs.Volume.Format.FileMode;

namespace ScoutFs.Benchmarks;

/// <summary>A volume in image files, mounted by a daemon. Disposing it unmounts it and deletes the files.</summary>
internal sealed class MountedImages : IAsyncDisposable
{
    private const string MetaName = "meta.img";
    private const string DataName = "data.img";

    private readonly string _directory;

    private MountedImages(string directory, ScoutFsVolume volume)
    {
        _directory = directory;
        Volume = volume;
    }

    /// <summary>The volume, as the client library presents it.</summary>
    public ScoutFsVolume Volume { get; }

    /// <summary>Creates a file or directory whose name is a number.</summary>
    public static async Task<ulong> MakeAsync(FileSystem fs, ulong directory, int name, bool isFile)
    {
        byte[] bytes = Encoding.ASCII.GetBytes(name.ToString(CultureInfo.InvariantCulture));
        uint mode = isFile ? FileMode.Regular | 0x1a4 : FileMode.Directory | 0x1ed;
        var (error, ino, _) = await fs.CreateAsync(directory, bytes, mode, 0, default, default, CancellationToken.None);
        Invariant.Require(error == FsError.None);
        return ino;
    }

    /// <summary>Creates a volume, fills it in this process, and mounts it.</summary>
    public static async Task<MountedImages> CreateAsync(string parent, Func<FileSystem, Task> fill)
    {
        string directory = Directory.CreateDirectory(Path.Combine(parent, "volume")).FullName;
        string meta = Path.Combine(directory, MetaName);
        string data = Path.Combine(directory, DataName);
        string mountPoint = Directory.CreateDirectory(Path.Combine(directory, "mnt")).FullName;
        await using (var metaDevice = ImageVolume.CreateDevice(meta, 64L << 30))
        await using (var dataDevice = ImageVolume.CreateDevice(data, 16L << 30))
        {
            await TestNode.FormatAsync(metaDevice, dataDevice);
            var node = await TestNode.StartAsync(metaDevice, dataDevice, 1, new MountOptions());
            await fill(node.Fs);
            await node.UnmountAsync();
        }

        await ScoutFsProgram.RunAsync("mount", meta, data, mountPoint);
        return new MountedImages(directory, await ScoutFsVolume.OpenAsync(mountPoint));
    }

    /// <summary>Remounts the volume on a new node with cold caches.</summary>
    public async Task MountAnewAsync()
    {
        await ScoutFsProgram.RunAsync("umount", Volume.MountPoint);
        await ScoutFsProgram.RunAsync(
            "mount", Path.Combine(_directory, MetaName), Path.Combine(_directory, DataName), Volume.MountPoint);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        Volume.Dispose();
        await ScoutFsProgram.RunAsync("umount", Volume.MountPoint);
        Directory.Delete(_directory, recursive: true);
    }
}

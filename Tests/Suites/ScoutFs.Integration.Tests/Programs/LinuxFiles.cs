using System;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using Microsoft.Win32.SafeHandles;
using NUnit.Framework;
using ScoutFs.Integration.Tests.Devices;

namespace ScoutFs.Integration.Tests.Programs;

/// <summary>Files of a volume that is mounted on Linux.</summary>
internal sealed class LinuxFiles : IProgramFiles
{
    private const FileShare Everybody = FileShare.ReadWrite | FileShare.Delete;

    private readonly string _directory;

    private LinuxFiles(string directory) => _directory = directory;

    /// <summary>Mounts a volume.</summary>
    public static async Task<LinuxFiles> MountAsync(CliImages images)
    {
        string directory = Directory.CreateDirectory(images.InDirectory("mount")).FullName;
        _ = (await CliRun.RunAsync("mount", images.Meta, images.Data, directory)).Expect(0);
        return new LinuxFiles(directory);
    }

    public Outcome Create(string name) =>
        Try(() => File.Open(PathOf(name), FileMode.CreateNew, FileAccess.Write, Everybody).Dispose());

    public void Write(string name, ReadOnlySpan<byte> contents) => File.WriteAllBytes(PathOf(name), contents);

    public byte[] Read(string name) => File.ReadAllBytes(PathOf(name));

    public IProgramFile Open(string name) => new OpenFile(
        File.OpenHandle(PathOf(name), FileMode.Open, FileAccess.ReadWrite, Everybody));

    public Outcome Delete(string name) => Try(() =>
    {
        // Deleting what is not there is no error in .NET.
        _ = File.GetAttributes(PathOf(name));
        File.Delete(PathOf(name));
    });

    public Outcome MakeFolder(string name)
    {
        // The same for making what is there.
        if (Directory.Exists(PathOf(name)))
            return Outcome.Exists;
        return Try(() => Directory.CreateDirectory(PathOf(name)));
    }

    public Outcome RemoveFolder(string name) => Try(() => Directory.Delete(PathOf(name)));

    public Outcome Rename(string name, string newName, bool replaces) => Try(() =>
    {
        if (Directory.Exists(PathOf(name)))
            Directory.Move(PathOf(name), PathOf(newName));
        else
            File.Move(PathOf(name), PathOf(newName), replaces);
    });

    public void MakeLink(string name, string target) => File.CreateSymbolicLink(PathOf(name), target);

    public string[] List(string folder) =>
        [.. Directory.EnumerateFileSystemEntries(PathOf(folder)).Select(static path => Path.GetFileName(path))];

    public KnownFile Look(string name)
    {
        const int blockBytes = 512;
        string path = PathOf(name);
        Assert.That(TestDisk.TryRun("stat", out string blocks, "--format=%b", path), Is.True, blocks);
        return new KnownFile(
            new FileInfo(path).Length, blockBytes * long.Parse(blocks, CultureInfo.InvariantCulture),
            File.GetLastAccessTimeUtc(path), File.GetLastWriteTimeUtc(path));
    }

    public void SetTimes(string name, DateTime read, DateTime written)
    {
        File.SetLastAccessTimeUtc(PathOf(name), read);
        File.SetLastWriteTimeUtc(PathOf(name), written);
    }

    public Task StartAsync(Action work) => Task.Run(work);

    public async ValueTask DisposeAsync()
    {
        _ = (await CliRun.RunAsync("umount", _directory)).Expect(0);
        CliSession.DeleteLog(_directory);
    }

    private string PathOf(string name) => Path.Combine(_directory, name);

    private static Outcome Try(Action work)
    {
        const int exists = 17, nameTooLong = 36, notEmpty = 39;
        try
        {
            work();
            return Outcome.Done;
        }
        catch (Exception exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            return Outcome.Missing;
        }
        catch (PathTooLongException)
        {
            return Outcome.BadName;
        }
        catch (IOException exception) when (exception.HResult is exists or nameTooLong or notEmpty)
        {
            return exception.HResult == exists ? Outcome.Exists
                : exception.HResult == notEmpty ? Outcome.NotEmpty : Outcome.BadName;
        }
    }

    private sealed class OpenFile(SafeFileHandle handle) : IProgramFile
    {
        public byte[] Read(long offset, int count)
        {
            byte[] bytes = new byte[count];
            return bytes[..RandomAccess.Read(handle, bytes, offset)];
        }

        public void Write(long offset, ReadOnlySpan<byte> contents) => RandomAccess.Write(handle, contents, offset);

        public void SetSize(long size) => RandomAccess.SetLength(handle, size);

        public void Dispose() => handle.Dispose();
    }
}

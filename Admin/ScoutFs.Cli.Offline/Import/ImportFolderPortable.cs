using System;
using System.Collections.Generic;
using System.IO;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Cli.Offline.Files;
using ScoutFs.Cli.Shared;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;
using FileMode = ScoutFs.Volume.Format.FileMode;

namespace ScoutFs.Cli.Offline.Import;

/// <summary>Source directory for Windows, using only .NET APIs. Reads data, timestamps and relative links.</summary>
/// <remarks>
/// New paths are owned by root. Their mode is 0755 for directories, 0644 for files and 0444 for read-only files. Names
/// are stored as a mount of the volume would store them.
/// </remarks>
internal sealed class ImportFolderPortable : ImportFolder
{
    private const uint DirectoryMode = FileMode.Directory | 0x1ed; // 0755
    private const uint FileModeWritable = FileMode.Regular | 0x1a4; // 0644
    private const uint FileModeReadOnly = FileMode.Regular | 0x124; // 0444
    private const uint LinkMode = FileMode.Symlink | 0x1ff; // 0777

    private readonly string _path;
    private readonly NameMap _map;

    private ImportFolderPortable(string path, NameMap map) => (_path, _map) = (path, map);

    /// <inheritdoc/>
    public override string ShownPath => _path;

    /// <summary>See <see cref="ImportFolder.Open"/>.</summary>
    public static ImportFolder OpenTop(string path, NameMap map, out byte[]? fileName)
    {
        fileName = null;
        string full = Path.GetFullPath(path);
        if (Directory.Exists(full))
            return new ImportFolderPortable(full, map);
        if (!File.Exists(full))
            throw new ImportException(FsError.NotFound, $"There is no file or directory {path}.");
        fileName = map.FromWindows(Path.GetFileName(full)) ?? throw Unstorable($"The name of {full}");
        return new ImportFolderPortable(Path.GetDirectoryName(full)!, map);
    }

    /// <inheritdoc/>
    public override ImportNode Describe() =>
        Guard(_path, () => NodeOf(new DirectoryInfo(WindowsNames.Verbatim(_path))));

    /// <inheritdoc/>
    public override List<byte[]> ListNames() => ListNames(static refusal => throw refusal);

    /// <inheritdoc/>
    public override List<byte[]> ListNames(Action<ImportException> onRefused) => Guard(_path, () =>
    {
        var names = new List<byte[]>();
        foreach (var entry in new DirectoryInfo(WindowsNames.Verbatim(_path)).EnumerateFileSystemInfos())
        {
            if (_map.FromWindows(entry.Name) is { } name)
                names.Add(name);
            else
                onRefused(Unstorable($"The name of {Path.Join(_path, entry.Name)}"));
        }

        return names;
    });

    /// <inheritdoc/>
    public override ImportNode Describe(byte[] name)
    {
        string path = PathOf(name);
        return Guard(path, () =>
        {
            FileSystemInfo entry = new FileInfo(WindowsNames.Verbatim(path));
            if (!entry.Exists)
                entry = new DirectoryInfo(WindowsNames.Verbatim(path));
            return entry.Exists
                ? NodeOf(entry)
                : throw new ImportException(FsError.NotFound, $"{path} was removed during the import.");
        });
    }

    /// <inheritdoc/>
    public override ImportFolder OpenFolder(byte[] name) => new ImportFolderPortable(PathOf(name), _map);

    /// <inheritdoc/>
    public override ImportFolder OpenAbove(ImportId id, string shownPath) =>
        new ImportFolderPortable(shownPath, _map);

    /// <inheritdoc/>
    public override ImportFile OpenFile(byte[] name)
    {
        string path = PathOf(name);
        return Guard(path, () => new OpenFilePortable(
            path,
            File.OpenHandle(
                WindowsNames.Verbatim(path),
                System.IO.FileMode.Open,
                FileAccess.Read,
                FileShare.ReadWrite | FileShare.Delete)));
    }

    /// <inheritdoc/>
    public override byte[] ReadLink(byte[] name)
    {
        string path = PathOf(name);
        string target = Guard(path, () => new FileInfo(WindowsNames.Verbatim(path)).LinkTarget) ?? string.Empty;
        if (target.Length == 0 || Path.IsPathRooted(target))
        {
            throw new ImportException(
                FsError.Unsupported,
                $"{path} points to the absolute path {target}, which a volume cannot represent. Make it a relative "
                + "link, or exclude it.");
        }

        return _map.TargetFromWindows(target) ?? throw Unstorable($"The target of {path}");
    }

    /// <inheritdoc/>
    public override List<ImportXattr> ReadXattrs() => [];

    /// <inheritdoc/>
    public override List<ImportXattr> ReadXattrs(byte[] name) => [];

    /// <inheritdoc/>
    protected override void Close()
    {
        // Nothing is open.
    }

    private static ImportException Unstorable(string what) => new(
        FsError.Invalid, $"{what} cannot be encoded for a volume. Change it, and run the import again.");

    private static ImportNode NodeOf(FileSystemInfo entry)
    {
        bool isLink = entry.LinkTarget is not null;
        uint mode = isLink ? LinkMode
            : entry is DirectoryInfo ? DirectoryMode
            : (entry.Attributes & FileAttributes.ReadOnly) != 0 ? FileModeReadOnly
            : FileModeWritable;
        ulong size = !isLink && entry is FileInfo file ? (ulong)file.Length : 0;
        return new ImportNode(
            mode, 0, 0, 1, 0, size, false, TimeOf(entry.LastAccessTimeUtc), TimeOf(entry.LastWriteTimeUtc), default)
        {
            HasDefaultAccess = true,
        };
    }

    private static Timespec TimeOf(DateTime time)
    {
        long seconds = Math.DivRem(time.Ticks - DateTime.UnixEpoch.Ticks, TimeSpan.TicksPerSecond, out long rest);
        if (rest < 0)
            (seconds, rest) = (seconds - 1, rest + TimeSpan.TicksPerSecond);
        return new Timespec { Sec = seconds, Nsec = (uint)(rest * 100) };
    }

    private static T Guard<T>(string path, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception exception) when (exception is not ImportException
            && exception is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new ImportException(
                CliErrors.ErrorOf(exception), $"Cannot read {path}: {CliErrors.MessageOf(exception)}");
        }
    }

    private string PathOf(byte[] name) => Path.Combine(_path, _map.ToWindows(name));

    /// <summary>A file.</summary>
    private sealed class OpenFilePortable(string path, SafeFileHandle handle) : ImportFile(handle, path)
    {
        public override ImportNode Describe() =>
            Guard(FilePath, () => NodeOf(new FileInfo(WindowsNames.Verbatim(FilePath))));

        public override bool FindData(ulong fromBytes, ulong sizeBytes, out ulong startBytes, out ulong endBytes)
        {
            (startBytes, endBytes) = (fromBytes, sizeBytes);
            return fromBytes < sizeBytes;
        }

        public override List<ImportXattr> ReadXattrs() => [];
    }
}

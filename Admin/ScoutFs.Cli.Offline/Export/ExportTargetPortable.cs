using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Cli.Offline.Files;
using ScoutFs.Cli.Shared;
using ScoutFs.Platform.Permissions;
using ScoutFs.Platform.Text;
using ScoutFs.Platform.Windows;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;
using FileMode = ScoutFs.Volume.Format.FileMode;

namespace ScoutFs.Cli.Offline.Export;

/// <summary>Export target that uses portable .NET APIs. Intended for Windows.</summary>
/// <remarks>
/// It copies file data, holes, timestamps, and symbolic and hard links where Windows permits. It cannot copy mode,
/// owner, extended attributes, FIFOs, sockets or device nodes. Paths use the extended-length prefix, which disables
/// Win32 name normalization and MAX_PATH. The copy is private, because it lacks the permissions of the files.
/// </remarks>
internal sealed class ExportTargetPortable : ExportTarget
{
    private const uint SetSparse = 0x900c4;

    private readonly string _top;
    private readonly NameMap? _map;
    private readonly Stack<string> _directories = new();
    private SafeFileHandle? _file;
    private string? _node;
    private bool _isDirectory;

    // The depth of the outermost entries that the export creates. They are private, and protect those below them.
    private int _privateDepth;

    /// <summary>Finds the parent of the destination.</summary>
    public ExportTargetPortable(string destination, NameMap? map = null)
    {
        _map = map ?? (OperatingSystem.IsWindows() ? NameMap.Sfu : null);
        Destination = destination;
        string full = Path.GetFullPath(Path.TrimEndingDirectorySeparator(destination));
        string? parent = Path.GetDirectoryName(full);
        if (parent is null)
            throw ExistsFailure();
        if (!Directory.Exists(parent))
        {
            throw new ExportException(
                $"The destination's parent directory {parent} does not exist.", FsError.NotFound, isFatal: true);
        }

        if (_map is not null && Path.GetFileName(full).Contains(':', StringComparison.Ordinal))
        {
            throw new ExportException(
                $"On Windows, {destination} names a stream of another file. Choose a name without a colon.",
                FsError.Invalid,
                isFatal: true);
        }

        _top = WindowsNames.Verbatim(full);
    }

    /// <inheritdoc/>
    public override string Destination { get; }

    /// <inheritdoc/>
    public override bool NeedsLinkKind => OperatingSystem.IsWindows();

    /// <inheritdoc/>
    public override void EnterDirectory(ReadOnlySpan<byte> name, bool isTop)
    {
        string path = PathOf(name);
        if (IsThere(path))
        {
            bool isEmpty = isTop && Directory.Exists(path) && !Directory.EnumerateFileSystemEntries(path).Any();
            if (!isEmpty)
                throw isTop ? ExistsFailure() : TwiceFailure(path);
            _privateDepth = 1;
        }

        if (_directories.Count == _privateDepth)
            Try(path, () => PrivateFile.CreateDirectory(path));
        else
            Try(path, () => _ = Directory.CreateDirectory(path));
        _directories.Push(path);
        TakeDirectory();
    }

    /// <inheritdoc/>
    public override void TakeDirectory()
    {
        _node = _directories.Peek();
        _isDirectory = true;
    }

    /// <inheritdoc/>
    public override void LeaveDirectory()
    {
        CloseNode();
        _ = _directories.Pop();
    }

    /// <inheritdoc/>
    public override void CreateFile(ReadOnlySpan<byte> name, ulong sizeBytes)
    {
        string path = NewPath(name);
        bool isOutermost = _directories.Count == _privateDepth;
        if (isOutermost)
            Try(path, () => PrivateFile.Open(path).Dispose());
        var mode = isOutermost ? System.IO.FileMode.Open : System.IO.FileMode.CreateNew;
        Try(path, () => _file = File.OpenHandle(path, mode, FileAccess.Write));
        _node = path;
        if (OperatingSystem.IsWindows())
            _ = Kernel32.DeviceIoControl(_file!, SetSparse, [], out _);
        try
        {
            RandomAccess.SetLength(_file!, (long)Math.Min(sizeBytes, long.MaxValue));
        }
        catch (ArgumentException)
        {
            throw TooLargeFailure(path, sizeBytes);
        }
        catch (IOException exception)
        {
            throw new ExportException(
                $"Cannot set the size of {path} to {sizeBytes} bytes: {exception.Message}",
                CliErrors.ErrorOf(exception));
        }
    }

    /// <inheritdoc/>
    public override void Write(ReadOnlySpan<byte> bytes, ulong offsetBytes)
    {
        try
        {
            RandomAccess.Write(_file!, bytes, (long)offsetBytes);
        }
        catch (IOException exception)
        {
            throw new ExportException(
                $"Cannot write to {_node}: {exception.Message}", CliErrors.ErrorOf(exception), isFatal: true);
        }
    }

    /// <inheritdoc/>
    public override void CreateSymlink(ReadOnlySpan<byte> name, ReadOnlySpan<byte> target, bool isToDirectory)
    {
        string path = NewPath(name);
        string? text = _map is null ? NameText.Decode(target) : _map.TargetToWindows(target);
        if (text is null)
        {
            throw new ExportException(
                $"{path}: the link target {NameText.Printable(target)} is not valid on Windows.", FsError.Unsupported);
        }

        Try(path, () => _ = isToDirectory
            ? Directory.CreateSymbolicLink(path, text)
            : File.CreateSymbolicLink(path, text));
        _node = path;
    }

    /// <inheritdoc/>
    public override bool TryCreateSpecial(ReadOnlySpan<byte> name, in InodeItem inode) => false;

    /// <inheritdoc/>
    public override bool TryLink(ReadOnlySpan<byte> firstPath, ReadOnlySpan<byte> name)
    {
        if (!OperatingSystem.IsWindows())
            return false;
        string first = _top;
        foreach (var range in firstPath.Split((byte)'/'))
        {
            if (!firstPath[range].IsEmpty)
                first += '\\' + LocalName(firstPath[range]);
        }

        return Kernel32.CreateHardLink(NewPath(name), first, 0);
    }

    /// <inheritdoc/>
    public override string? TrySetXattr(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value) =>
        "there are none on this system";

    /// <inheritdoc/>
    public override string? SetAttributes(in InodeItem inode)
    {
        // Skip symbolic links, because .NET would set the timestamps of their targets.
        if ((inode.Mode & FileMode.TypeMask) == FileMode.Symlink)
            return null;
        try
        {
            var (atime, mtime, crtime) = (Time(inode.Atime), Time(inode.Mtime), Time(inode.Crtime));
            if (atime is null || mtime is null || crtime is null)
                return "times: outside of the calendar of this system";
            if (_isDirectory)
            {
                Directory.SetCreationTimeUtc(_node!, crtime.Value);
                Directory.SetLastAccessTimeUtc(_node!, atime.Value);
                Directory.SetLastWriteTimeUtc(_node!, mtime.Value);
            }
            else
            {
                File.SetCreationTimeUtc(_file!, crtime.Value);
                File.SetLastAccessTimeUtc(_file!, atime.Value);
                File.SetLastWriteTimeUtc(_file!, mtime.Value);
            }

            return null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return "times: " + exception.Message;
        }
    }

    /// <inheritdoc/>
    public override void CloseNode()
    {
        _file?.Dispose();
        _file = null;
        _node = null;
        _isDirectory = false;
    }

    /// <inheritdoc/>
    public override void AbandonNode()
    {
        string? path = _isDirectory ? null : _node;
        CloseNode();
        if (path is not null)
            File.Delete(path);
    }

    /// <inheritdoc/>
    protected override void Dispose(bool isDisposing)
    {
        if (isDisposing)
            CloseNode();
    }

    private static bool IsThere(string path) => new FileInfo(path) is { Exists: true } or { LinkTarget: not null }
        || Directory.Exists(path);

    // FILETIME counts 100 ns units since 1601, and the value 0 cannot be set.
    private static DateTime? Time(in Timespec time) => time.Sec.Value is > -11644473600 and < 253402300799
        ? DateTime.UnixEpoch.AddSeconds(time.Sec).AddTicks(Math.Min(time.Nsec.Value, 999_999_999) / 100)
        : null;

    private static void Try(string path, Action act)
    {
        try
        {
            act();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException
            or ArgumentException or NotSupportedException)
        {
            throw new ExportException(
                $"Cannot create {path}: {CliErrors.MessageOf(exception)}", CliErrors.ErrorOf(exception));
        }
    }

    private static ExportException TwiceFailure(string path) => new(
        $"{path} collides with another name in its directory, for example one that differs only in case.",
        FsError.Exists);

    private string LocalName(ReadOnlySpan<byte> name) => _map is null ? NameText.Decode(name) : _map.ToWindows(name);

    private string PathOf(ReadOnlySpan<byte> name) =>
        _directories.Count == 0 ? _top : _directories.Peek() + Path.DirectorySeparatorChar + LocalName(name);

    private string NewPath(ReadOnlySpan<byte> name)
    {
        string path = PathOf(name);
        if (!IsThere(path))
            return path;
        throw _directories.Count == 0 ? ExistsFailure() : TwiceFailure(path);
    }
}

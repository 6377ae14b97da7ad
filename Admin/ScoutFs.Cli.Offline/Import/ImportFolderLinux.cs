using System;
using System.Collections.Generic;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Cli.Offline.Files;
using ScoutFs.Cli.Shared;
using ScoutFs.Platform.Linux;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;
using FileMode = ScoutFs.Volume.Format.FileMode;

namespace ScoutFs.Cli.Offline.Import;

/// <summary>Linux source directory. Entries are opened with openat(2) and O_NOFOLLOW.</summary>
internal sealed class ImportFolderLinux : ImportFolder
{
    private static readonly byte[] Self = [(byte)'.', 0];
    private static readonly byte[] Up = [(byte)'.', (byte)'.', 0];

    private readonly SafeFileHandle _handle;
    private readonly string _path;

    private ImportFolderLinux(SafeFileHandle handle, string shownPath)
    {
        _handle = handle;
        _path = shownPath;
    }

    /// <inheritdoc/>
    public override string ShownPath => _path;

    /// <summary>See <see cref="ImportFolder.Open"/>.</summary>
    public static ImportFolder OpenTop(string path, out byte[]? fileName)
    {
        fileName = null;
        using var top = Path(path, 0x200000 | ExportNative.OpenCloseOnExec);
        if (top.IsInvalid)
            throw Failure("open", path);
        var status = StatusOf(top, [0], ImportNative.AtEmptyPath, path);
        if ((status.Mode & FileMode.TypeMask) == FileMode.Directory)
            return new ImportFolderLinux(OpenOrThrow(path), path.Length > 1 ? path.TrimEnd('/') : path);

        // Resolve a symbolic link to its target through /proc/self/fd.
        string full = NameText.Decode(ReadLink(top, PathOfHandle(top, "\0"u8), path));
        int slash = full.LastIndexOf('/');
        if (slash < 0 || full[0] != '/')
        {
            throw new ImportException(
                FsError.Unsupported,
                $"{path} is not a file, but {full}. Use \"volume put\" to write its data to a file.");
        }

        _ = NameText.TryEncode(full[(slash + 1)..], out fileName);
        string parent = slash == 0 ? "/" : full[..slash];
        return new ImportFolderLinux(OpenOrThrow(parent), parent.TrimEnd('/'));
    }

    /// <summary>Returns a path's device and inode number, following symbolic links. Null on failure.</summary>
    public static ImportId? TryIdentify(string path)
    {
        using var handle = Path(path, 0x200000 | ExportNative.OpenCloseOnExec);
        if (handle.IsInvalid
            || Libc.GetStatus(
                handle, [0], ImportNative.AtEmptyPath, ImportNative.BasicStatus, out var status) != 0)
        {
            return null;
        }

        return NodeOf(status).Id;
    }

    /// <inheritdoc/>
    public override ImportNode Describe() => NodeOf(StatusOf(_handle, [0], ImportNative.AtEmptyPath, _path));

    /// <inheritdoc/>
    public override List<byte[]> ListNames()
    {
        var names = new List<byte[]>();
        int fd = Libc.OpenAt(
            _handle, Self, ExportNative.OpenDirectory | ExportNative.OpenCloseOnExec, 0);
        nint stream = fd < 0 ? 0 : ImportNative.OpenStream(fd);
        if (stream == 0)
            throw Failure("list", _path);
        try
        {
            while (true)
            {
                nint entry = ImportNative.ReadStream(stream);
                if (entry == 0)
                    break;
                byte[] name = NameAt(entry + ImportNative.EntryNameOffset);
                if (!name.AsSpan().SequenceEqual("."u8) && !name.AsSpan().SequenceEqual(".."u8))
                    names.Add(name);
            }

            if (Marshal.GetLastPInvokeError() != 0)
                throw Failure("list", _path);
            return names;
        }
        finally
        {
            _ = ImportNative.CloseStream(stream);
        }
    }

    /// <inheritdoc/>
    public override ImportNode Describe(byte[] name) =>
        NodeOf(StatusOf(_handle, Terminated(name), ExportNative.AtNoFollow, PathOf(name)));

    /// <inheritdoc/>
    public override ImportFolder OpenFolder(byte[] name) =>
        new ImportFolderLinux(OpenAt(name, ExportNative.OpenDirectory), PathOf(name));

    /// <inheritdoc/>
    public override ImportFolder OpenAbove(ImportId id, string shownPath)
    {
        int fd = Libc.OpenAt(_handle, Up, ExportNative.OpenDirectory | ExportNative.OpenCloseOnExec, 0);
        if (fd < 0)
            throw Failure("reopen", shownPath);
        var above = new ImportFolderLinux(new SafeFileHandle(fd, ownsHandle: true), shownPath);
        if (above.Describe().Id == id)
            return above;
        above.Release();
        throw new ImportException(FsError.Stale, $"{shownPath} was moved while it was read.");
    }

    /// <inheritdoc/>
    public override ImportFile OpenFile(byte[] name)
    {
        // A FIFO that has replaced the file must not block the open or a read, so it keeps O_NONBLOCK. A regular file
        // must lose it, or RandomAccess ignores the offset and reads at the file position, which FindData moves.
        var handle = OpenAt(name, ImportNative.OpenNonBlocking);
        var file = new OpenFileLinux(handle, PathOf(name));
        try
        {
            if (file.Describe().Type == FileMode.Regular && !ImportNative.ClearNonBlocking(handle))
                throw Failure("open", PathOf(name));
            return file;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public override byte[] ReadLink(byte[] name) => ReadLink(_handle, Terminated(name), PathOf(name));

    /// <inheritdoc/>
    public override List<ImportXattr> ReadXattrs() => Xattrs(_handle, null, _path);

    /// <inheritdoc/>
    public override List<ImportXattr> ReadXattrs(byte[] name) =>
        Xattrs(_handle, PathOfHandle(_handle, [(byte)'/', .. name, 0]), PathOf(name));

    /// <inheritdoc/>
    protected override void Close() => _handle.Dispose();

    // A /proc/self/fd path, for system calls that take no descriptor.
    private static byte[] PathOfHandle(SafeFileHandle handle, ReadOnlySpan<byte> more)
    {
        string path = FormattableString.Invariant($"/proc/self/fd/{handle.DangerousGetHandle()}");
        return [.. Encoding.ASCII.GetBytes(path), .. more];
    }

    private static byte[] Terminated(byte[] name) => [.. name, 0];

    private static SafeFileHandle Path(string path, int flags) => new(
        Libc.OpenAt(ExportNative.AtWorkingDirectory, [.. EntryLocation.Encode(path), 0], flags, 0),
        ownsHandle: true);

    private static byte[] ReadLink(SafeFileHandle directory, byte[] name, string shown)
    {
        byte[] target = new byte[FormatConstants.MaxSymlinkBytes + 1];
        nint length = ImportNative.ReadLinkAt(directory, name, target, target.Length);
        return length >= 0 ? target[..(int)length] : throw Failure("read symbolic link", shown);
    }

    private static SafeFileHandle OpenOrThrow(string path)
    {
        var handle = Path(path, ExportNative.OpenDirectory | ExportNative.OpenCloseOnExec);
        return handle.IsInvalid ? throw Failure("open directory", path) : handle;
    }

    private static ImportException Failure(string verb, string path)
    {
        int number = Marshal.GetLastPInvokeError();
        return new ImportException(
            CliErrors.ErrorOfNumber(number), $"Cannot {verb} {path}: {Marshal.GetPInvokeErrorMessage(number)}.");
    }

    private static byte[] NameAt(nint address)
    {
        int length = 0;
        while (Marshal.ReadByte(address, length) != 0)
            length++;
        byte[] name = new byte[length];
        Marshal.Copy(address, name, 0, length);
        return name;
    }

    private static Statx StatusOf(SafeFileHandle handle, byte[] path, int flags, string shown)
    {
        int result = Libc.GetStatus(handle, path, flags, ImportNative.BasicStatus, out var status);
        return result == 0 ? status : throw Failure("stat", shown);
    }

    private static ImportNode NodeOf(in Statx status) => new(
        status.Mode,
        status.Uid,
        status.Gid,
        status.Nlink,
        (status.OwnMajor << 20) | (status.OwnMinor & 0xfffff),
        status.Size,
        status.Blocks * 512 < status.Size,
        ToTimespec(status.Atime),
        ToTimespec(status.Mtime),
        new ImportId(((ulong)status.FsMajor << 32) | status.FsMinor, status.Ino));

    private static List<ImportXattr> Xattrs(SafeFileHandle node, byte[]? linkPath, string shown)
    {
        var found = new List<ImportXattr>();
        byte[] list = [];
        nint length;
        do
        {
            length = linkPath is null
                ? ImportNative.ListXattrs(node, list, list.Length)
                : ImportNative.ListLinkXattrs(linkPath, list, list.Length);
            if (length > 0 && list.Length == 0)
                (list, length) = (new byte[Math.Max(1024, (int)length * 2)], -1);
            else if (length < 0 && Marshal.GetLastPInvokeError() == ImportNative.ErrorRange)
                list = new byte[list.Length * 2];
            else if (length < 0 && Marshal.GetLastPInvokeError() == ImportNative.ErrorNotSupported)
                return found;
            else if (length < 0)
                throw Failure("list the extended attributes of", shown);
        }
        while (length < 0);
        var names = list.AsSpan(0, (int)length);
        foreach (var range in names.Split((byte)0))
        {
            if (names[range].Length == 0)
                continue;
            byte[] name = names[range].ToArray();
            byte[] buffer = new byte[FormatConstants.MaxXattrValueBytes + 1];
            nint size = linkPath is null
                ? ImportNative.GetXattr(node, Terminated(name), buffer, buffer.Length)
                : ImportNative.GetLinkXattr(linkPath, Terminated(name), buffer, buffer.Length);
            if (size >= 0)
                found.Add(new ImportXattr(name, buffer[..(int)size], string.Empty));
            else if (Marshal.GetLastPInvokeError() != ImportNative.ErrorNoData)
                found.Add(new ImportXattr(name, null, Marshal.GetLastPInvokeErrorMessage()));
        }

        return found;
    }

    private string PathOf(byte[] name) => $"{(_path == "/" ? string.Empty : _path)}/{NameText.Printable(name)}";

    private SafeFileHandle OpenAt(byte[] name, int flags)
    {
        flags |= ExportNative.OpenNoFollow | ExportNative.OpenCloseOnExec;
        byte[] path = Terminated(name);
        int fd = Libc.OpenAt(_handle, path, flags | ImportNative.OpenNoAccessTime, 0);
        if (fd < 0 && Marshal.GetLastPInvokeError() == ExportNative.ErrorNotPermitted)
            fd = Libc.OpenAt(_handle, path, flags, 0);
        return fd < 0 ? throw Failure("open", PathOf(name)) : new SafeFileHandle(fd, ownsHandle: true);
    }

    /// <summary>A Linux source file.</summary>
    private sealed class OpenFileLinux(SafeFileHandle handle, string path) : ImportFile(handle, path)
    {
        public override ImportNode Describe() =>
            NodeOf(StatusOf(Handle, [0], ImportNative.AtEmptyPath, FilePath));

        public override bool FindData(ulong fromBytes, ulong sizeBytes, out ulong startBytes, out ulong endBytes)
        {
            (startBytes, endBytes) = (fromBytes, sizeBytes);
            long start = Libc.Seek(Handle, (long)fromBytes, ImportNative.SeekData);
            if (start < 0)
                return Marshal.GetLastPInvokeError() != ImportNative.ErrorNoAddress;
            startBytes = (ulong)start;
            long end = Libc.Seek(Handle, start, ImportNative.SeekHole);
            if (end >= 0)
                endBytes = Math.Min((ulong)end, sizeBytes);
            return startBytes < endBytes;
        }

        public override List<ImportXattr> ReadXattrs() => Xattrs(Handle, null, FilePath);
    }

    private static Timespec ToTimespec(StatxTimestamp time) =>
        new() { Sec = time.Seconds, Nsec = time.Nanoseconds };
}

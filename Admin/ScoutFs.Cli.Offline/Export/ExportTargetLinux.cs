using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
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

namespace ScoutFs.Cli.Offline.Export;

/// <summary>Linux export target. It uses byte names and the *at(2) system calls.</summary>
/// <remarks>
/// Only the current directory and the destination's parent are open, so neither depth nor path length is limited. It
/// returns to a parent by opening "..". Every directory is opened with O_NOFOLLOW.
/// </remarks>
internal sealed class ExportTargetLinux : ExportTarget
{
    private static readonly byte[] Up = [(byte)'.', (byte)'.', 0];

    // S_IXUSR.
    private const uint OwnerMayEnter = 0x40;

    private readonly SafeFileHandle _base;

    // The current directory relative to _base, with a slash after each name, and that path's length at each ancestor.
    private readonly List<byte> _wayTo = [];
    private readonly Stack<int> _way = new();

    // Directories whose mode is set at the end, children first.
    private readonly List<(byte[] Path, uint Mode)> _closed = [];
    private readonly byte[] _topName;
    private readonly bool _isRoot = Libc.EffectiveUser() == 0;
    private SafeFileHandle _directory;
    private SafeFileHandle? _node;
    private byte[]? _nodeName;
    private bool _hasOwner;

    /// <summary>Opens the parent of the destination.</summary>
    public ExportTargetLinux(string destination)
    {
        Destination = destination;
        string path = destination.TrimEnd('/');

        // These have no final name to create. Keep other paths relative, so the working directory's name is irrelevant.
        if (Path.GetFileName(path) is "" or "." or "..")
            path = Path.GetFullPath(destination).TrimEnd('/');
        if (path.Length == 0)
            throw ExistsFailure();
        int slash = path.LastIndexOf('/');
        string parent = slash < 0 ? "." : path[..(slash + 1)];
        _topName = Terminated(EntryLocation.Encode(path[(slash + 1)..]));
        int flags = ExportNative.OpenDirectory | ExportNative.OpenCloseOnExec;
        int fd = Libc.OpenAt(
            ExportNative.AtWorkingDirectory, Terminated(EntryLocation.Encode(parent)), flags, 0);
        if (fd < 0)
            throw Failure($"open directory {parent}", isFatal: true);
        _base = new SafeFileHandle(fd, ownsHandle: true);
        _directory = _base;
    }

    /// <inheritdoc/>
    public override string Destination { get; }

    /// <inheritdoc/>
    public override void EnterDirectory(ReadOnlySpan<byte> name, bool isTop)
    {
        byte[] path = NameIn(name);
        bool isNew = ExportNative.MakeDirectoryAt(_directory, path, 0x1c0) == 0;
        if (!isNew && (!isTop || Marshal.GetLastPInvokeError() != ExportNative.ErrorExists))
            throw Failure($"create directory {Shown(path)}");
        SetDirectory(isNew ? Open(path) : OpenEmpty(path));
        _way.Push(_wayTo.Count);
        _wayTo.AddRange([.. path[..^1], (byte)'/']);
        TakeDirectory();
    }

    /// <inheritdoc/>
    public override void TakeDirectory()
    {
        _node = _directory;
        _nodeName = null;
    }

    /// <inheritdoc/>
    public override void LeaveDirectory()
    {
        CloseNode();
        SetDirectory(Open(Up));
        int length = _way.Pop();
        _wayTo.RemoveRange(length, _wayTo.Count - length);
    }

    /// <inheritdoc/>
    public override void CreateFile(ReadOnlySpan<byte> name, ulong sizeBytes)
    {
        byte[] path = NameIn(name);
        int flags = ExportNative.OpenWriteOnly | ExportNative.OpenCreate | ExportNative.OpenExclusive
            | ExportNative.OpenNoFollow | ExportNative.OpenCloseOnExec;
        int fd = Libc.OpenAt(_directory, path, flags, 0x180);
        if (fd < 0)
            throw CreateFailure(path, "create file");
        _node = new SafeFileHandle(fd, ownsHandle: true);
        _nodeName = path;
        SetLength(sizeBytes);
    }

    /// <inheritdoc/>
    public override void Write(ReadOnlySpan<byte> bytes, ulong offsetBytes)
    {
        try
        {
            RandomAccess.Write(_node!, bytes, (long)offsetBytes);
        }
        catch (IOException exception)
        {
            throw new ExportException(
                $"Cannot write to {Shown(_nodeName!)} below {Destination}: {exception.Message}",
                CliErrors.ErrorOf(exception),
                isFatal: true);
        }
    }

    /// <inheritdoc/>
    public override void CreateSymlink(ReadOnlySpan<byte> name, ReadOnlySpan<byte> target, bool isToDirectory)
    {
        byte[] path = NameIn(name);
        if (ExportNative.MakeSymlinkAt(Terminated(target), _directory, path) != 0)
            throw CreateFailure(path, "create symbolic link");
        _nodeName = path;
    }

    /// <inheritdoc/>
    public override bool TryCreateSpecial(ReadOnlySpan<byte> name, in InodeItem inode)
    {
        byte[] path = NameIn(name);
        ulong major = inode.Rdev >> 20;
        ulong minor = inode.Rdev & 0xfffff;

        // glibc's dev_t encoding, as in makedev(3).
        ulong device = ((major & 0xfffff000) << 32) | ((major & 0xfff) << 8) | ((minor & 0xffffff00) << 12)
            | (minor & 0xff);
        uint mode = (inode.Mode & FileMode.TypeMask) | 0x180;
        if (ExportNative.MakeNodeAt(_directory, path, mode, device) != 0)
        {
            if (Marshal.GetLastPInvokeError() == ExportNative.ErrorNotPermitted)
                return false;
            throw CreateFailure(path, "create device node, FIFO or socket");
        }

        _nodeName = path;
        return true;
    }

    /// <inheritdoc/>
    public override bool TryLink(ReadOnlySpan<byte> firstPath, ReadOnlySpan<byte> name)
    {
        byte[] first = Terminated([.. _topName.AsSpan(0, _topName.Length - 1), .. firstPath]);
        return ExportNative.LinkAt(_base, first, _directory, NameIn(name), 0) == 0;
    }

    /// <inheritdoc/>
    public override string? SetOwner(in InodeItem inode)
    {
        _hasOwner = _isRoot && (_node is not null
            ? ExportNative.ChangeOwner(_node, inode.Uid, inode.Gid)
            : ExportNative.ChangeOwnerAt(_directory, _nodeName!, inode.Uid, inode.Gid, ExportNative.AtNoFollow)) == 0;
        return _isRoot && !_hasOwner ? "owner: " + LastError() : null;
    }

    /// <inheritdoc/>
    public override string? TrySetXattr(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        byte[] bytes = value.ToArray();
        int result = _node is not null
            ? ExportNative.SetXattr(_node, Terminated(name), bytes, (nuint)bytes.Length, 0)
            : ExportNative.SetLinkXattr(CurrentNodePath(), Terminated(name), bytes, (nuint)bytes.Length, 0);
        if (result == 0)
            return null;
        return Marshal.GetLastPInvokeError() is ExportNative.ErrorNoSpace or ExportNative.ErrorTooBig
            ? "the file system of the copy limits how large they are in one file (ext4: 4 KiB); copy to one with a "
                + "higher limit, such as xfs, or keep the output of --manifest beside the copy"
            : LastError();
    }

    /// <inheritdoc/>
    public override string? SetAttributes(in InodeItem inode)
    {
        string? fault = null;
        uint mode = inode.Mode & FileMode.PermissionMask;

        // Without the original owner, setuid and setgid would grant another user's privileges.
        if (!_hasOwner && (mode & 0xc00) != 0)
        {
            mode &= ~0xc00u;
            fault ??= "set-id bits: the owner was not copied";
        }

        // Defer this mode: without search permission, only root could open ".." or link to the directory's files.
        if (_node == _directory && !_isRoot && (mode & OwnerMayEnter) == 0)
        {
            _closed.Add(([.. _wayTo, 0], mode));
            mode |= OwnerMayEnter;
        }

        bool isLink = (inode.Mode & FileMode.TypeMask) == FileMode.Symlink;
        if (!isLink && (_node is not null
            ? ExportNative.ChangeMode(_node, mode)
            : ExportNative.ChangeModeAt(_directory, _nodeName!, mode, 0)) != 0)
        {
            fault ??= "mode: " + LastError();
        }

        ExportNative.NativeTime[] times = [Time(inode.Atime), Time(inode.Mtime)];
        int result = _node is not null
            ? ExportNative.SetTimes(_node, times)
            : ExportNative.SetTimesAt(_directory, _nodeName!, times, ExportNative.AtNoFollow);
        if (result != 0)
            return fault ?? "times: " + LastError();
        return HasTimes(times) ? fault : fault ?? "times: the file system of the copy has no such years, and has set "
            + "the nearest that it has";
    }

    /// <inheritdoc/>
    public override string? Complete()
    {
        string? fault = null;
        foreach (var (path, mode) in _closed)
        {
            if (ExportNative.ChangeModeAt(_base, path, mode, 0) != 0)
                fault = "mode: " + LastError();
        }

        _closed.Clear();
        return fault;
    }

    /// <inheritdoc/>
    public override void CloseNode()
    {
        if (_node is not null && _node != _directory)
            _node.Dispose();
        _node = null;
        _nodeName = null;
    }

    /// <inheritdoc/>
    public override void AbandonNode()
    {
        if (_nodeName is not null)
            _ = ExportNative.UnlinkAt(_directory, _nodeName, 0);
        CloseNode();
    }

    /// <inheritdoc/>
    protected override void Dispose(bool isDisposing)
    {
        if (!isDisposing)
            return;
        CloseNode();
        _directory.Dispose();
        _base.Dispose();
    }

    private static byte[] Terminated(ReadOnlySpan<byte> name) => [.. name, 0];

    private static string LastError() => Marshal.GetPInvokeErrorMessage(Marshal.GetLastPInvokeError());

    private static string Shown(byte[] path) => NameText.Printable(path.AsSpan(0, path.Length - 1));

    private static ExportNative.NativeTime Time(in Timespec time) => new()
    {
        Seconds = time.Sec,

        // Larger values are invalid or mean UTIME_NOW or UTIME_OMIT.
        Nanoseconds = Math.Min(time.Nsec.Value, 999_999_999),
    };

    // The top level uses the destination's name.
    private byte[] NameIn(ReadOnlySpan<byte> name) => _directory == _base ? _topName : Terminated(name);

    private void SetLength(ulong sizeBytes)
    {
        try
        {
            // Clamp to long. No Linux filesystem supports larger files, so the call still fails for them.
            RandomAccess.SetLength(_node!, (long)Math.Min(sizeBytes, long.MaxValue));
        }
        catch (ArgumentException)
        {
            throw TooLargeFailure(Shown(_nodeName!), sizeBytes);
        }
        catch (IOException exception)
        {
            var error = CliErrors.ErrorOf(exception);
            throw new ExportException(
                $"Cannot set the size of {Shown(_nodeName!)} to {sizeBytes} bytes: {exception.Message}",
                error,
                isFatal: error is FsError.NoSpace or FsError.Io);
        }
    }

    // The kernel silently clamps unsupported timestamps. Every filesystem supports 1970 to 2038.
    private bool HasTimes(ExportNative.NativeTime[] times)
    {
        if (times.All(time => time.Seconds is >= 0 and <= int.MaxValue))
            return true;
        int result = _node is not null
            ? Libc.GetStatus(_node, [0], ImportNative.AtEmptyPath, ImportNative.BasicStatus, out var status)
            : Libc.GetStatus(
                _directory, _nodeName!, ExportNative.AtNoFollow, ImportNative.BasicStatus, out status);
        return result != 0
            || (status.Atime.Seconds == times[0].Seconds && status.Mtime.Seconds == times[1].Seconds);
    }

    private SafeFileHandle OpenEmpty(byte[] path)
    {
        int flags = ExportNative.OpenDirectory | ExportNative.OpenNoFollow | ExportNative.OpenCloseOnExec;
        var directory = new SafeFileHandle(Libc.OpenAt(_directory, path, flags, 0), ownsHandle: true);
        if (!directory.IsInvalid
            && !Directory.EnumerateFileSystemEntries($"/proc/self/fd/{directory.DangerousGetHandle()}").Any())
        {
            return directory;
        }

        directory.Dispose();
        throw ExistsFailure();
    }

    private SafeFileHandle Open(byte[] path)
    {
        int flags = ExportNative.OpenDirectory | ExportNative.OpenNoFollow | ExportNative.OpenCloseOnExec;
        int fd = Libc.OpenAt(_directory, path, flags, 0);
        return fd >= 0
            ? new SafeFileHandle(fd, ownsHandle: true)
            : throw Failure($"open directory {Shown(path)}", isFatal: true);
    }

    private void SetDirectory(SafeFileHandle directory)
    {
        if (_directory != _base)
            _directory.Dispose();
        _directory = directory;
    }

    private ExportException CreateFailure(byte[] path, string doing)
    {
        bool isTop = _directory == _base && Marshal.GetLastPInvokeError() == ExportNative.ErrorExists;
        return isTop ? ExistsFailure() : Failure($"{doing} {Shown(path)}");
    }

    private ExportException Failure(string doing, bool isFatal = false)
    {
        int number = Marshal.GetLastPInvokeError();
        bool isEverywhere = number is ExportNative.ErrorNoSpace or ExportNative.ErrorQuota
            or ExportNative.ErrorReadOnly or ExportNative.ErrorIo;
        return new ExportException(
            $"Cannot {doing} for the copy {Destination}: {Marshal.GetPInvokeErrorMessage(number)}.",
            CliErrors.ErrorOfNumber(number),
            isFatal || isEverywhere);
    }

    // lsetxattr(2) needs a path, so reach the open directory through /proc/self/fd.
    private byte[] CurrentNodePath() => Terminated(
        [.. Encoding.ASCII.GetBytes($"/proc/self/fd/{_directory.DangerousGetHandle()}/"),
        .. _nodeName.AsSpan(0, _nodeName!.Length - 1)]);
}

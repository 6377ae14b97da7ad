using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using ScoutFs.Testing.Syscalls;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Soak.Posix;

/// <content>Calls on paths and directories.</content>
internal sealed unsafe partial class RandomCalls
{
    private const uint FileMode = 0b110_100_100;
    private const uint DirectoryMode = 0b111_101_101;
    private const int NoFollow = 0x100;

    private int PickDirectory()
    {
        int top = _node * Side.DirectoriesPerNode;
        int directory = top + _prng.NextInt32(Side.DirectoriesPerNode);
        return Expected.Directories[directory] < 0 ? top : directory;
    }

    // Few names, so that nodes meet; now and then one of the other type.
    private Place PickPlace(bool isDirectory)
    {
        string name = isDirectory != OneIn(30) ? Pick("d", "e", "g") : Pick("a", "b", "c");
        return OneIn(isDirectory ? 2 : 5)
            ? new Place(PickDirectory(), OneIn(2) ? name : $"{Pick("d", "e", "g")}/{name}")
            : new Place(_node * Side.DirectoriesPerNode, name);
    }

    private Place PickPlace() => PickPlace(isDirectory: OneIn(3));

    private void Open() => OpenInto(PickFile());

    private void OpenInto(int file)
    {
        var flags = Pick(O_RDWR, O_RDWR, O_RDWR, O_WRONLY, O_RDONLY) | Pick(O_CREAT, O_CREAT, O_RDONLY)
            | Pick(O_APPEND, O_RDONLY, O_RDONLY, O_RDONLY);
        if (OneIn(5))
            flags |= Pick(O_TRUNC, O_TRUNC, O_CREAT | O_EXCL, O_NOFOLLOW);
        OpenInto(file, PickPlace(isDirectory: false), flags);
    }

    private void OpenUnnamed()
    {
        int file = PickFile();
        OpenInto(file, new Place(_node * Side.DirectoriesPerNode, "."), O_TMPFILE | O_RDWR);
        if (!OneIn(4))
            LinkOpenFile(file);
    }

    private void OpenInto(int file, Place place, OpenFlags flags)
    {
        if (Expected.Files[file] >= 0)
            _ = Run($"close(file{file})", side => side.CloseFile(file));
        _flags[file] = flags;
        _isMappable[file] = _mapsAppendFiles || !flags.HasFlag(O_APPEND);
        var reply = Run($"open({place}, {flags}) as file{file}", side =>
            OpenAt(side, place, flags, out side.Files[file]));
        if (!reply.IsOk)
            return;
        var status = StatusOf(file);
        if (status.IsDirectory)
            _ = Run($"close(file{file})", side => side.CloseFile(file));
        else if (flags.HasFlag(O_TRUNC))
            OnTruncated(status);
    }

    private void OpenDirectory()
    {
        int directory = (_node * Side.DirectoriesPerNode) + 1 + _prng.NextInt32(Side.DirectoriesPerNode - 1);
        if (Expected.Directories[directory] >= 0)
            _ = Run($"close(dir{directory})", side => side.CloseDirectory(directory));
        var place = PickPlace(isDirectory: true);
        _ = Run($"opendir({place}) as dir{directory}", side =>
            OpenAt(side, place, O_DIRECTORY, out side.Directories[directory]));
    }

    private static Reply OpenAt(Side side, Place place, OpenFlags flags, out int descriptor)
    {
        descriptor = Libc.OpenAt(place.In(side), place.Path, (flags | O_CLOEXEC).ForKernel(), FileMode);
        return Reply.Of(Math.Min(descriptor, 0));
    }

    private void Create()
    {
        const uint regular = 0x8000;
        bool isDirectory = !OneIn(4);
        var place = PickPlace(isDirectory);
        string target = Pick("a", "b", "d", "d/a");
        if (isDirectory)
            _ = Run($"mkdir({place})", side => Reply.Of(Libc.MkdirAt(place.In(side), place.Path, DirectoryMode)));
        else if (OneIn(2))
            _ = Run($"mknod({place})", side => Reply.Of(Libc.MknodAt(place.In(side), place.Path, regular, 0)));
        else
            _ = Run($"symlink({target}, {place})", side =>
                Reply.Of(Libc.SymlinkAt(target, place.In(side), place.Path)));
    }

    private void Remove()
    {
        const int removeDirectory = 0x200;
        bool isDirectory = OneIn(2);
        var place = PickPlace(isDirectory);
        _ = Run($"{(isDirectory ? "rmdir" : "unlink")}({place})", side =>
            Reply.Of(Libc.UnlinkAt(place.In(side), place.Path, isDirectory ? removeDirectory : 0)));
    }

    private void Rename()
    {
        const uint noReplace = 1, exchange = 2;
        bool isDirectory = !OneIn(3);
        var (from, to, flags) = (PickPlace(isDirectory), PickPlace(isDirectory), Pick(0U, 0U, noReplace, exchange));
        _ = Run($"rename({from}, {to}, {flags})", side => AllowForRemoved(
            to, Errno.EINVAL, Reply.Of(Libc.RenameAt2(from.In(side), from.Path, to.In(side), to.Path, flags))));

        // The kernel drops the source's dentry when RENAME fails with ENOENT, and getcwd(3) needs it
        // (docs/reference/posix-compatibility.md).
        if (IsRemoved(to.Directory))
            Stat($"stat({from})", from.In, from.Path);
    }

    private void Link()
    {
        int file = PickFile();
        if (OneIn(2) && Expected.Files[file] >= 0)
        {
            LinkOpenFile(file);
            return;
        }

        var (from, to) = (PickPlace(isDirectory: false), PickPlace(isDirectory: false));
        _ = Run($"link({from}, {to})", side => AllowForRemoved(
            to, Errno.EPERM, Reply.Of(Libc.LinkAt(from.In(side), from.Path, to.In(side), to.Path, 0))));
    }

    // POSIX allows either of two errors that both apply. The kernel does not know that another node has removed the
    // target's directory, and so finds the other one first, without a request.
    private Reply AllowForRemoved(Place target, Errno other, Reply reply) =>
        reply.Error == other && IsRemoved(target.Directory) ? reply with { Error = Errno.ENOENT } : reply;

    private bool IsRemoved(int directory)
    {
        _ = Status.Get(Expected.Directories[directory], "", out var status);
        return status.Links == 0;
    }

    private void LinkOpenFile(int file)
    {
        const int emptyPath = 0x1000;
        var to = PickPlace(isDirectory: false);
        _ = Run($"link(file{file}, {to})", side =>
            Reply.Of(Libc.LinkAt(side.Files[file], "", to.In(side), to.Path, emptyPath)));
    }

    private void StatPath()
    {
        var place = PickPlace();
        if (place.Directory % Side.DirectoriesPerNode != 0 && OneIn(2))
            place = place with { Path = Pick(".", "..") };
        Stat($"stat({place})", place.In, place.Path);
    }

    private void ReadLink()
    {
        var place = PickPlace(isDirectory: false);
        _ = Run($"readlink({place})", side =>
            Reply.OfRead(Libc.ReadLinkAt(place.In(side), place.Path, side.Buffer, Page)));
    }

    // The order of entries is unspecified. For a removed directory, readdir(3) takes ENOENT for the end.
    private void List()
    {
        const int lengthOffset = 16, typeOffset = 18, nameOffset = 19;
        int directory = PickDirectory();
        _ = Run($"getdents(dir{directory})", side =>
        {
            var entries = new List<string>();
            var reply = Reply.Of(Libc.Lseek(side.Directories[directory], 0, 0));
            while (reply.IsOk
                && (reply = Reply.Of(Libc.Getdents64(side.Directories[directory], side.Buffer, Page))).Value > 0)
            {
                for (byte* at = side.Buffer; at < side.Buffer + reply.Value; at += *(ushort*)(at + lengthOffset))
                    entries.Add($"{new string((sbyte*)at + nameOffset)}:{at[typeOffset]}");
            }

            string text = string.Join(' ', entries.Order(StringComparer.Ordinal));
            return new Reply(0, reply.Error == Errno.ENOENT ? Errno.OK : reply.Error, text);
        });
    }

    // The kernel does not learn that another node has removed a directory, and reports its last path.
    private void Locate()
    {
        int directory = PickDirectory();
        if (!IsRemoved(directory))
            _ = Run($"getcwd(dir{directory})", side => side.Locate(directory));
    }

    private void ChangeAttributes()
    {
        var place = PickPlace();
        uint number = (uint)_prng.NextInt32(0b111_111_111);
        long time = _prng.NextInt32(SetTimesEnd);
        _ = _prng.NextInt32(3) switch
        {
            0 => Run($"chmod({place}, {number})", side =>
                Reply.Of(Libc.FchmodAt(place.In(side), place.Path, number, 0))),
            1 => Run($"chown({place}, {number})", side =>
                Reply.Of(Libc.FchownAt(place.In(side), place.Path, number, number + 1, NoFollow))),
            _ => Run($"utimens({place}, {time})", side =>
            {
                long* times = stackalloc long[] { time, 0, time, 0 };
                return Reply.Of(Libc.UtimensAt(place.In(side), place.Path, times, NoFollow));
            }),
        };
    }

    private void UseXattr()
    {
        var place = PickPlace();
        string name = Pick("user.x", "user.y");
        int length = _prng.NextInt32(1200);
        int flags = Pick(0, 0, 1, 2);
        nint value = PickBytes();
        _ = _prng.NextInt32(6) switch
        {
            0 or 1 => Run($"setxattr({place}, {name}, {length} bytes, {flags})", side =>
                Reply.Of(Libc.Lsetxattr(place.PathIn(side), name, (byte*)value, (nuint)length, flags))),
            2 or 3 => Run($"getxattr({place}, {name})", side =>
                Reply.OfRead(Libc.Lgetxattr(place.PathIn(side), name, side.Buffer, Page))),
            4 => Run($"removexattr({place}, {name})", side => Reply.Of(Libc.Lremovexattr(place.PathIn(side), name))),
            _ => Run($"listxattr({place})", side => ListXattrs(side, place)),
        };
    }

    // The order is unspecified, and security modules label only some filesystems.
    private static Reply ListXattrs(Side side, Place place)
    {
        var reply = Reply.OfRead(Libc.Llistxattr(place.PathIn(side), side.Buffer, Page));
        var names = Encoding.Latin1.GetString(side.Buffer, reply.Bytes).Split('\0')
            .Where(static name => name.StartsWith("user.", StringComparison.Ordinal));
        return reply.IsOk ? new Reply(0, Errno.OK, string.Join(' ', names.Order(StringComparer.Ordinal))) : reply;
    }

    private sealed record Place(int Directory, string Path)
    {
        public int In(Side side) => side.Directories[Directory];

        public string PathIn(Side side) => $"{Side.PathOf(In(side))}/{Path}";

        public override string ToString() => $"dir{Directory}/{Path}";
    }
}

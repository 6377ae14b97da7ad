using System;
using System.Runtime.InteropServices;
using ScoutFs.Testing.Syscalls;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Soak.Posix;

/// <content>Calls on open files.</content>
internal sealed unsafe partial class RandomCalls
{
    private const int SeekSet = 0, SeekCurrent = 1, SeekEnd = 2, SeekData = 3, SeekHole = 4;
    private const int RwfAppend = 0x10, RwfNoAppend = 0x20;

    // RWF_NOAPPEND exists since Linux 6.9; older kernels refuse it on both sides.
    private static readonly int[] WriteFlags = [0, 0, RwfAppend, RwfAppend, RwfNoAppend];

    private nint PickBytes() => Marshal.UnsafeAddrOfPinnedArrayElement(_noise, _prng.NextInt32(Side.BufferBytes));

    private int PickLength() => 1 + _prng.NextInt32(Pick(20, 20, 600, Page, 8 * Page));

    // Stale sizes show near the end of the file.
    private long PickOffset(int file) => _prng.NextInt32(4) switch
    {
        0 => _prng.NextInt32(Side.MappedBytes),
        1 => _prng.NextInt32(8) * Page,
        _ => Math.Max(0, StatusOf(file).Size - Pick(0, 1, PickLength(), PickLength())),
    };

    private void Read(int file)
    {
        int length = OneIn(10) ? Side.BufferBytes : PickLength();
        long offset = length == Side.BufferBytes ? 0 : PickOffset(file);
        int parts = Math.Min(length, Pick(2, 300));
        _ = _prng.NextInt32(4) switch
        {
            0 => Run($"read(file{file}, {length})", side =>
                Reply.OfRead(Libc.Read(side.Files[file], side.Buffer, (nuint)length))),
            1 => Run($"readv(file{file}, {length} in {parts})", side =>
            {
                fixed (nint* vectors = Split((nint)side.Buffer, length, parts))
                    return Reply.OfRead(Libc.Readv(side.Files[file], vectors, parts));
            }),
            _ => Run($"pread(file{file}, {length} at {offset})", side =>
                Reply.OfRead(Libc.Pread(side.Files[file], side.Buffer, (nuint)length, offset))),
        };
    }

    private void Write(int file)
    {
        int length = OneIn(300) ? _prng.NextInt32(Side.BufferBytes) + 1 : PickLength();
        long offset = OneIn(2) ? -1 : PickOffset(file);
        nint bytes = PickBytes();
        int parts = Math.Min(length, Pick(1, 3, 300));
        int flags = Pick(WriteFlags);
        var reply = (OneIn(2), offset) switch
        {
            (true, -1) => Run($"write(file{file}, {length})", side =>
                Reply.Of(Libc.Write(side.Files[file], (void*)bytes, (nuint)length))),
            (true, _) => Run($"pwrite(file{file}, {length} at {offset})", side =>
                Reply.Of(Libc.Pwrite(side.Files[file], (void*)bytes, (nuint)length, offset))),
            _ => Run($"pwritev2(file{file}, {length} in {parts} at {offset}, 0x{flags:x})", side =>
            {
                fixed (nint* vectors = Split(bytes, length, parts))
                    return Reply.Of(Libc.Pwritev2(side.Files[file], vectors, parts, offset, flags));
            }),
        };

        // The file offset after an append is exact only where the file is open for reading.
        bool mayAppend = flags == RwfAppend || _flags[file].HasFlag(O_APPEND);
        if (reply.IsOk && offset == -1 && mayAppend && _flags[file].HasFlag(O_WRONLY))
            Seek(file, 0, SeekEnd);
    }

    private static nint[] Split(nint start, int length, int parts)
    {
        nint[] vectors = new nint[2 * parts];
        int each = length / parts;
        for (int i = 0; i < parts; i++)
            (vectors[2 * i], vectors[(2 * i) + 1]) = (start + (i * each), i < parts - 1 ? each : length - (i * each));
        return vectors;
    }

    private void Seek(int file)
    {
        int whence = Pick(SeekSet, SeekCurrent, SeekEnd, SeekEnd);
        Seek(file, whence == SeekSet ? PickOffset(file) : Pick(0, 0, -PickLength()), whence);
    }

    private void Seek(int file, long offset, int whence) => _ = Run(
        $"lseek(file{file}, {offset}, {whence})", side => Reply.Of(Libc.Lseek(side.Files[file], offset, whence)));

    // Each filesystem decides which zeros are holes. So the result is whether the answer fits the data on ext4.
    private void SeekExtent(int file)
    {
        long size = StatusOf(file).Size;
        long offset = PickOffset(file);
        int whence = Pick(SeekData, SeekHole);
        _ = Run($"lseek(file{file}, {offset}, {whence})", side =>
        {
            var reply = Reply.Of(Libc.Lseek(side.Files[file], offset, whence));
            if (offset >= size || !(reply.IsOk || (whence == SeekData && reply.Error == Errno.ENXIO)))
                return reply;
            long found = reply.IsOk ? reply.Value : size;
            bool fits = found >= offset && found <= size
                && (whence == SeekData ? IsZero(file, offset, found) : IsZero(file, found, Math.Min(size, found + 1)));
            return new Reply(0, Errno.OK, fits ? "fits" : $"{reply} does not fit");
        });
        Seek(file, offset, SeekSet);
    }

    private bool IsZero(int file, long from, long to)
    {
        int reader = Libc.OpenAt(0, Side.PathOf(Expected.Files[file]), O_CLOEXEC.ForKernel(), 0);
        int length = (int)Math.Min(to - from, Side.BufferBytes);
        bool isRead = Libc.Pread(reader, Expected.Buffer, (nuint)length, from) == length;
        _ = Libc.Close(reader);
        return isRead && !new Span<byte>(Expected.Buffer, length).ContainsAnyExcept((byte)0);
    }

    private void Truncate(int file)
    {
        long size = Math.Min(PickOffset(file), 2 * Side.MappedBytes);
        var before = StatusOf(file);

        // Whether truncate(2) to the same size changes mtime is unspecified.
        var reply = size != before.Size && OneIn(4)
            ? Run($"truncate(file{file}, {size})", side => Reply.Of(Libc.Truncate(Side.PathOf(side.Files[file]), size)))
            : Run($"ftruncate(file{file}, {size})", side => Reply.Of(Libc.Ftruncate(side.Files[file], size)));
        if (reply.IsOk)
            OnTruncated(before);
    }

    // A node with dirty mapped pages returns before the others have learned the smaller size.
    private void OnTruncated(Status status)
    {
        if (!_stored.Contains(status.Identity))
            return;
        int node = _node;
        for (int file = 0; file < Expected.Files.Length; file++)
        {
            _node = file / Side.FilesPerNode;
            if (Expected.Files[file] >= 0 && StatusOf(file).Ino == status.Ino)
                Seek(file, 0, SeekEnd);
        }

        _node = node;
    }

    private void Allocate(int file)
    {
        const int keepSize = 1, punchHole = 2, zeroRange = 16;
        int mode = Pick(0, 0, keepSize, punchHole | keepSize, zeroRange, zeroRange | keepSize);
        var (offset, length) = (PickOffset(file), PickLength());
        var reply = Run($"fallocate(file{file}, {mode}, {length} at {offset})", side =>
            Reply.Of(Libc.Fallocate(side.Files[file], mode, offset, length)));

        // Whether it changes mtime when it changes no data is unspecified.
        if (reply.IsOk)
            _ = Run($"futimens(file{file})", side => Reply.Of(Libc.Futimens(side.Files[file], null)));
    }

    private void Sync(int file) => _ = OneIn(2)
        ? Run($"fsync(file{file})", side => Reply.Of(Libc.Fsync(side.Files[file])))
        : Run($"fdatasync(file{file})", side => Reply.Of(Libc.Fdatasync(side.Files[file])));

    private void StatFile(int file) => Stat($"fstat(file{file})", side => side.Files[file], "");

    private void Splice(int file)
    {
        var (offset, length, bytes) = (PickOffset(file), (nuint)PickLength(), PickBytes());
        _ = _prng.NextInt32(5) switch
        {
            0 or 1 => Run($"sendfile(pipe, file{file}, {length} at {offset})", side =>
            {
                long at = offset;
                return side.Drain(Libc.Sendfile(side.PipeIn, side.Files[file], &at, length));
            }),
            2 or 3 => Run($"splice(file{file}, pipe, {length})", side =>
                side.Drain(Libc.Splice(side.Files[file], null, side.PipeIn, null, length, 0))),
            _ => Run($"splice(pipe, file{file}, {length} at {offset})", side =>
            {
                long at = offset;
                _ = Libc.Write(side.PipeIn, (void*)bytes, length);
                var reply = Reply.Of(Libc.Splice(side.PipeOut, null, side.Files[file], &at, length, 0));
                _ = Libc.Read(side.PipeOut, side.Buffer, Side.BufferBytes);
                return reply;
            }),
        };
    }

    private void Copy(int file)
    {
        int target = PickFile();
        if (Expected.Files[target] < 0)
            return;
        var (from, to, length) = (PickOffset(file), PickOffset(target), PickLength());

        // Within one page of one file, the result depends on when the filesystem copies.
        if (StatusOf(file).Ino == StatusOf(target).Ino)
            return;
        _ = Run($"copy_file_range(file{file} at {from}, file{target} at {to}, {length})", side =>
        {
            var (source, destination) = (from, to);
            return Reply.Of(
                Libc.CopyFileRange(side.Files[file], &source, side.Files[target], &destination, (nuint)length, 0));
        });
    }

    // The result is exact only where the file is open for reading.
    private void CountReadable(int file)
    {
        const uint fionread = 0x541b;
        if (_flags[file].HasFlag(O_WRONLY))
            return;
        _ = Run($"FIONREAD(file{file})", side =>
        {
            int count = 0;
            var reply = Reply.Of(Libc.Ioctl(side.Files[file], fionread, &count));
            return reply with { Text = $"{count}" };
        });
    }

    private void ToggleAppend(int file)
    {
        const int setFlags = 4;
        int append = (int)((_flags[file] ^= O_APPEND) & O_APPEND);
        _ = Run($"fcntl(file{file}, F_SETFL, {append})", side =>
            Reply.Of(Libc.Fcntl(side.Files[file], setFlags, (void*)append)));
    }

    private void UseMapping(int file)
    {
        const int synchronous = 4;
        bool isWritable = _flags[file].HasFlag(O_RDWR);
        if (!_isMappable[file])
            return;
        if (Expected.Mappings[file] == 0 && !Run($"mmap(file{file})", side => Map(side, file, isWritable)).IsOk)
            return;
        var status = StatusOf(file);
        int offset = (int)Math.Min(PickOffset(file), Side.MappedBytes - 1);
        int length = Math.Min(PickLength(), Side.MappedBytes - offset);
        if (OneIn(20))
        {
            _ = Run($"msync(file{file})", side =>
                Reply.Of(Libc.Msync(side.Mappings[file], Side.MappedBytes, synchronous)));
        }
        else if (isWritable && offset < status.Size && OneIn(3))
        {
            // What becomes of bytes that are stored past EOF is unspecified.
            Store(file, offset, (nuint)Math.Min(length, status.Size - offset));
            _ = _stored.Add(status.Identity);
        }
        else
        {
            _ = Run($"load(file{file}, {length} at {offset})", side =>
            {
                nint copied = Libc.Pwrite(side.Scratch, (void*)(side.Mappings[file] + offset), (nuint)length, 0);
                return Reply.OfRead(copied < 0 ? copied : Libc.Pread(side.Scratch, side.Buffer, (nuint)copied, 0));
            });
        }
    }

    private static Reply Map(Side side, int file, bool isWritable)
    {
        const int read = 1, write = 2, shared = 1;
        nint address = Libc.Mmap(0, Side.MappedBytes, isWritable ? read | write : read, shared, side.Files[file], 0);
        side.Mappings[file] = address == -1 ? 0 : address;
        return Reply.Of(address == -1 ? -1 : 0);
    }

    private void Store(int file, int offset, nuint length)
    {
        nint bytes = PickBytes();
        _ = Run($"store(file{file}, {length} at {offset})", side =>
        {
            _ = Libc.Pwrite(side.Scratch, (void*)bytes, length, 0);
            return Reply.Of(Libc.Pread(side.Scratch, (void*)(side.Mappings[file] + offset), length, 0));
        });
    }
}

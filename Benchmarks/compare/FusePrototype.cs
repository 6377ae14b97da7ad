// A minimal in-memory FUSE filesystem for `run`, which measures it to show the cost of FUSE itself. It implements only
// what benchmarks need and stores nothing durably. It is a file-based app and not part of the solution.
//
// It needs as few requests as a filesystem with permissions and xattrs can: the kernel caches everything, and open and
// close send none. It polls for requests, so that no thread has to be woken.
//
//   FusePrototype MOUNTPOINT dev|uring
#:property PublishAot=false
#:property AllowUnsafeBlocks=true
#:property TieredCompilation=false
#:property ConcurrentGarbageCollection=false

using System;
using System.Collections.Generic;
using System.ComponentModel;
using System.Diagnostics;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Threading;

namespace ScoutFs.Benchmarks.Compare;

/// <summary>Mounts the filesystem and serves it until it is unmounted.</summary>
internal static class FusePrototype
{
    private static int Main(string[] args)
    {
        if (args is not [string mountPoint, "dev" or "uring"])
        {
            Console.Error.WriteLine("Usage: FusePrototype MOUNTPOINT dev|uring");
            return 2;
        }

        bool useRing = args[1] == "uring";
        var files = new MemoryFileSystem(useRing);
        int device = Libc.OpenFuse();
        string options = $"fd={device},rootmode=40000,user_id=0,group_id=0,allow_other,default_permissions";
        Libc.Check(Libc.Mount("prototype", mountPoint, "fuse.prototype", Libc.NoSuidNoDev, options), "mount");

        // INIT always arrives on the device, and so does FORGET when io_uring carries the other requests.
        var first = new DeviceChannel(files, device);
        first.ServeOne();
        GC.Collect();
        for (int i = 0; useRing && i < Environment.ProcessorCount; i++)
        {
            int cpu = i;
            new Thread(() => new RingQueue(files, device, cpu).Serve()).Start();
        }

        first.Serve();
        return 0;
    }
}

/// <summary>Serves requests with read(2) and writev(2) on one descriptor of /dev/fuse.</summary>
internal sealed unsafe class DeviceChannel(MemoryFileSystem files, int device)
{
    private const int BufferSize = MemoryFileSystem.MaxWrite + 8192;

    private static readonly TimeSpan PollTime = TimeSpan.FromMicroseconds(100);

    private readonly byte* _input = (byte*)NativeMemory.AlignedAlloc(BufferSize, 4096);
    private readonly byte* _output = (byte*)NativeMemory.AlignedAlloc(BufferSize, 4096);

    public void Serve()
    {
        while (ServeOne())
        {
        }
    }

    /// <summary>Serves one request. Returns false after the unmount.</summary>
    public bool ServeOne()
    {
        long start = Stopwatch.GetTimestamp();
        while (!Libc.HasInput(device) && Stopwatch.GetElapsedTime(start) < PollTime)
        {
        }

        if (Libc.Read(device, _input, BufferSize) < 0)
            return Libc.LastError is Errno.NoEntry or Errno.Interrupted or Errno.Again;

        var request = (InHeader*)_input;
        byte* arguments = (byte*)(request + 1);
        IoVector* vectors = stackalloc IoVector[1 + Reply.MaxVectors];
        var reply = new Reply { Buffer = _output, Vectors = vectors + 1 };
        Errno error = files.Handle(request, arguments, arguments + ArgumentSize(request->Opcode), ref reply);
        if (error == Errno.NoReply)
            return true;

        var header = new OutHeader(request->Unique, error, reply.Length);
        vectors[0] = new IoVector(&header, sizeof(OutHeader));
        if (reply.LockedFile is null && reply.Length > 0)
            reply.Vectors[reply.VectorCount++] = new IoVector(_output, reply.Length);
        // The write fails only if the request was interrupted or the filesystem was unmounted.
        _ = Libc.WriteVectors(device, vectors, 1 + reply.VectorCount);
        reply.LockedFile?.DataLock.Exit();
        return true;
    }

    /// <summary>The size of the fixed arguments that precede a request's name or data.</summary>
    private static int ArgumentSize(Opcode opcode) => opcode switch
    {
        Opcode.MakeDirectory or Opcode.BatchForget => 8,
        Opcode.MakeNode => 16,
        Opcode.Write => 40,
        _ => 0,
    };
}

/// <summary>Serves one CPU's queue of FUSE over io_uring (Linux 6.14 or later, with fuse.enable_uring=Y).</summary>
internal sealed unsafe class RingQueue
{
    private const int Depth = 8;
    private const int SetupCall = 425, EnterCall = 426;
    private const uint Sqe128 = 1 << 10, SingleIssuer = 1 << 12, DeferTaskRun = 1 << 13;
    private const int SqeSize = 128, CqeSize = 16, SqesOffset = 0x10000000;
    private const byte UringCommand = 46;
    private const uint Register = 1, CommitAndFetch = 2;

    // The layout of struct fuse_uring_req_header.
    private const int HeaderSize = 288, ArgumentsOffset = 128, CommitIdOffset = 264, PayloadSizeOffset = 272;

    private readonly MemoryFileSystem _files;
    private readonly int _device, _cpu, _ring;
    private readonly byte* _sqes, _cqes;
    private readonly uint* _sqTail, _sqArray, _cqHead, _cqTail;
    private readonly uint _sqMask, _cqMask;

    /// <summary>Two buffers for each slot: the headers and the payload.</summary>
    private readonly IoVector* _buffers = (IoVector*)NativeMemory.Alloc(2 * Depth, (nuint)sizeof(IoVector));
    private uint _tail, _unsubmitted;

    /// <summary>Pins the calling thread to the CPU and creates a ring that only this thread may use.</summary>
    public RingQueue(MemoryFileSystem files, int device, int cpu)
    {
        (_files, _device, _cpu) = (files, device, cpu);
        ulong affinity = 1UL << cpu;
        _ = Libc.SetAffinity(0, sizeof(ulong), &affinity);

        // struct io_uring_params: the entry counts, the flags, and the offsets within the two rings.
        uint* parameters = stackalloc uint[30];
        parameters[2] = Sqe128 | SingleIssuer | DeferTaskRun;
        _ring = (int)Libc.Check(Libc.Call(SetupCall, Depth, (nint)parameters, 0, 0, 0, 0), "io_uring_setup");
        uint sqEntries = parameters[0], cqEntries = parameters[1];
        uint* sq = parameters + 10, cq = parameters + 20;
        byte* rings = Libc.Map(_ring, 0, Math.Max(sq[6] + sqEntries * sizeof(uint), cq[5] + cqEntries * CqeSize));
        _sqes = Libc.Map(_ring, SqesOffset, sqEntries * SqeSize);
        _sqTail = (uint*)(rings + sq[1]);
        _sqMask = *(uint*)(rings + sq[2]);
        _sqArray = (uint*)(rings + sq[6]);
        _cqHead = (uint*)(rings + cq[0]);
        _cqTail = (uint*)(rings + cq[1]);
        _cqMask = *(uint*)(rings + cq[2]);
        _cqes = rings + cq[5];
        _tail = *_sqTail;

        for (int slot = 0; slot < Depth; slot++)
        {
            _buffers[2 * slot] = new IoVector(NativeMemory.AllocZeroed(HeaderSize), HeaderSize);
            _buffers[2 * slot + 1] = new IoVector(
                NativeMemory.AlignedAlloc(MemoryFileSystem.MaxWrite, 4096), MemoryFileSystem.MaxWrite);
            byte* sqe = Enqueue(Register, slot, commitId: 0);
            *(IoVector**)(sqe + 16) = _buffers + 2 * slot; // addr
            *(uint*)(sqe + 24) = 2; // len
        }
    }

    public void Serve()
    {
        while (true)
        {
            Volatile.Write(ref *_sqTail, _tail);
            // Submits, and waits for one completion (IORING_ENTER_GETEVENTS).
            nint submitted = Libc.Call(EnterCall, _ring, (nint)_unsubmitted, 1, 1, 0, 0);
            if (submitted >= 0 || Libc.LastError != Errno.Interrupted)
                _unsubmitted -= (uint)Libc.Check(submitted, "io_uring_enter");

            uint head = *_cqHead;
            for (uint tail = Volatile.Read(ref *_cqTail); head != tail; head++)
            {
                byte* cqe = _cqes + (head & _cqMask) * CqeSize;
                int result = *(int*)(cqe + 8);
                if (result < 0)
                {
                    Console.Error.WriteLine($"queue {_cpu} stopped: {Marshal.GetPInvokeErrorMessage(-result)}");
                    return;
                }

                ServeSlot((int)*(ulong*)cqe);
            }

            Volatile.Write(ref *_cqHead, head);
        }
    }

    private void ServeSlot(int slot)
    {
        byte* headers = _buffers[2 * slot].Start, payload = _buffers[2 * slot + 1].Start;
        var request = (InHeader*)headers;
        IoVector* vectors = stackalloc IoVector[Reply.MaxVectors];
        // The reply overwrites the request's payload, so handlers read names before they write.
        var reply = new Reply { Buffer = payload, Vectors = vectors };
        Errno error = _files.Handle(request, headers + ArgumentsOffset, payload, ref reply);
        for (int i = 0; i < reply.VectorCount; i++)
        {
            NativeMemory.Copy(vectors[i].Start, payload, vectors[i].Length);
            payload += vectors[i].Length;
        }

        reply.LockedFile?.DataLock.Exit();
        *(OutHeader*)headers = new OutHeader(request->Unique, error == Errno.NoReply ? 0 : error, reply.Length);
        *(int*)(headers + PayloadSizeOffset) = reply.Length;
        Enqueue(CommitAndFetch, slot, *(ulong*)(headers + CommitIdOffset));
    }

    private byte* Enqueue(uint command, int slot, ulong commitId)
    {
        uint index = _tail++ & _sqMask;
        byte* sqe = _sqes + index * SqeSize;
        NativeMemory.Clear(sqe, SqeSize);
        sqe[0] = UringCommand;
        *(int*)(sqe + 4) = _device;
        *(uint*)(sqe + 8) = command;
        *(ulong*)(sqe + 32) = (ulong)slot; // user_data
        *(ulong*)(sqe + 56) = commitId;
        *(ushort*)(sqe + 64) = (ushort)_cpu; // qid
        _sqArray[index] = index;
        _unsubmitted++;
        return sqe;
    }
}

/// <summary>Handles FUSE requests. One lock protects the namespace, and one lock per file protects its data.</summary>
internal sealed unsafe class MemoryFileSystem
{
    public const int MaxWrite = 1 << 20;

    private const ulong CacheSeconds = 3600;
    private const int EntrySize = 128, DirentSize = 24;

    private readonly Lock _lock = new();
    private readonly Stack<ulong> _freeIds = new();
    private readonly bool _useRing;
    private Inode?[] _inodes = new Inode?[1 << 17];
    private ulong _nextId = 2;

    public MemoryFileSystem(bool useRing)
    {
        _useRing = useRing;
        _inodes[1] = new Inode(1, Inode.DirectoryType | 0b111_101_101);
    }

    /// <summary>Handles a request, given its header, its fixed arguments, and the name or data that follows.</summary>
    public Errno Handle(InHeader* request, byte* arguments, byte* payload, ref Reply reply)
    {
        // The inode is null only for requests that do not use it: the kernel holds a reference to all others.
        Inode inode = _inodes[request->NodeId]!;
        switch (request->Opcode)
        {
            case Opcode.Init:
                return Init((uint*)arguments, ref reply);
            case Opcode.Read:
                inode.Read(((IoArguments*)arguments)->Offset, ((IoArguments*)arguments)->Size, ref reply);
                return 0;
            case Opcode.Write:
                inode.Write(((IoArguments*)arguments)->Offset, payload, ((IoArguments*)arguments)->Size);
                *(int*)reply.Append(8) = ((IoArguments*)arguments)->Size;
                return 0;
            default:
                lock (_lock)
                    return HandleMetadata(request, inode, arguments, payload, ref reply);
        }
    }

    private Errno HandleMetadata(InHeader* request, Inode inode, byte* arguments, byte* payload, ref Reply reply)
    {
        switch (request->Opcode)
        {
            case Opcode.Lookup:
                // An entry with node ID 0 lets the kernel cache the absence of the name.
                AppendEntry(inode.Entries!.Find(Name(payload)), ref reply);
                return 0;
            case Opcode.Forget:
                Forget(request->NodeId);
                return Errno.NoReply;
            case Opcode.BatchForget:
                for (uint i = 0; i < *(uint*)arguments; i++)
                    Forget(((ulong*)payload)[2 * i]);
                return Errno.NoReply;
            case Opcode.Interrupt:
                return Errno.NoReply;
            case Opcode.GetAttributes or Opcode.SetAttributes:
                if (request->Opcode == Opcode.SetAttributes)
                    SetAttributes(inode, arguments);
                *(ulong*)reply.Append(16) = CacheSeconds;
                AppendAttributes(inode, ref reply);
                return 0;
            case Opcode.MakeDirectory:
                return Create(request, inode, Name(payload), *(uint*)arguments | Inode.DirectoryType, ref reply);
            case Opcode.MakeNode:
                return Create(request, inode, Name(payload), *(uint*)arguments, ref reply);
            case Opcode.Unlink or Opcode.RemoveDirectory:
                return Remove(inode, Name(payload));
            case Opcode.GetXattr:
                return Errno.NoXattr;
            case Opcode.ReadDirectory or Opcode.ReadDirectoryPlus:
                List(inode.Entries!, *(IoArguments*)arguments, request->Opcode == Opcode.ReadDirectoryPlus, ref reply);
                return 0;
            case Opcode.StatFs:
                var statistics = (ulong*)reply.Append(80);
                statistics[0] = 1 << 24; // blocks
                statistics[1] = statistics[2] = 1 << 23; // bfree, bavail
                statistics[3] = statistics[4] = 1 << 22; // files, ffree
                var sizes = (uint*)(statistics + 5);
                (sizes[0], sizes[1], sizes[2]) = (4096, 255, 4096); // bsize, namelen, frsize
                return 0;
            case Opcode.Fsync or Opcode.FsyncDirectory or Opcode.Destroy:
                return 0;
            default:
                // This includes OPEN, OPENDIR, CREATE and FLUSH, which the kernel then does not send again.
                return Errno.NotSupported;
        }
    }

    private Errno Init(uint* offer, ref Reply reply)
    {
        const ulong AsyncRead = 1 << 0, AtomicTruncate = 1 << 3, BigWrites = 1 << 5, ReaddirPlus = 1 << 13,
            ReaddirPlusAuto = 1 << 14, AsyncDirectIo = 1 << 15, ParallelDirectoryOperations = 1 << 18,
            MaxPages = 1 << 22, CacheSymlinks = 1 << 23, ExplicitInvalidation = 1 << 25, KillPrivilegesV2 = 1 << 28,
            InitExtension = 1 << 30, OverIoUring = 1UL << 41;
        ulong flags = AsyncRead | AtomicTruncate | BigWrites | ReaddirPlus | ReaddirPlusAuto | AsyncDirectIo |
            ParallelDirectoryOperations | MaxPages | CacheSymlinks | ExplicitInvalidation | KillPrivilegesV2 |
            (_useRing ? OverIoUring : 0);
        flags = (flags & (offer[3] | ((ulong)offer[4] << 32))) | InitExtension;

        var result = (uint*)reply.Append(64);
        (result[0], result[1]) = (7, Math.Min(offer[1], 45)); // major, minor
        result[2] = 1 << 20; // max_readahead
        (result[3], result[8]) = ((uint)flags, (uint)(flags >> 32));
        result[4] = 64 | (48 << 16); // max_background, congestion_threshold
        result[5] = MaxWrite;
        result[6] = 1; // time_gran
        result[7] = MaxWrite / 4096; // max_pages
        return 0;
    }

    private Errno Create(InHeader* request, Inode parent, ReadOnlySpan<byte> name, uint mode, ref Reply reply)
    {
        if (parent.Entries!.Find(name) is not null)
            return Errno.Exists;
        if (!_freeIds.TryPop(out ulong id))
            id = _nextId++;
        if (id == (ulong)_inodes.Length)
            Array.Resize(ref _inodes, 2 * _inodes.Length);

        var inode = new Inode(id, mode) { Uid = request->Uid, Gid = request->Gid };
        _inodes[id] = inode;
        parent.Entries.Add(name.ToArray(), inode);
        parent.MtimeNs = inode.MtimeNs;
        AppendEntry(inode, ref reply);
        if (inode.Entries is not null)
            parent.Links++;
        return 0;
    }

    private static Errno Remove(Inode parent, ReadOnlySpan<byte> name)
    {
        if (parent.Entries!.Find(name) is not Inode inode)
            return Errno.NoEntry;
        if (inode.Entries is { IsEmpty: false })
            return Errno.NotEmpty;
        if (inode.Entries is not null)
            parent.Links--;
        parent.Entries.Remove(name);
        parent.MtimeNs = Inode.Now;
        inode.Links = 0;
        return 0;
    }

    private void Forget(ulong id)
    {
        if (_inodes[id] is not { Links: 0 } inode)
            return;
        inode.Truncate(0);
        _inodes[id] = null;
        _freeIds.Push(id);
    }

    /// <summary>Applies a struct fuse_setattr_in.</summary>
    private static void SetAttributes(Inode inode, byte* arguments)
    {
        const uint Mode = 1, Uid = 2, Gid = 4, Size = 8, Mtime = 32, MtimeNow = 256;
        uint valid = *(uint*)arguments;
        if ((valid & Mode) != 0)
            inode.Mode = (inode.Mode & Inode.TypeMask) | (*(uint*)(arguments + 68) & ~Inode.TypeMask);
        if ((valid & Uid) != 0)
            inode.Uid = *(uint*)(arguments + 76);
        if ((valid & Gid) != 0)
            inode.Gid = *(uint*)(arguments + 80);
        if ((valid & Size) != 0)
            inode.Truncate(*(long*)(arguments + 16));
        if ((valid & (Size | MtimeNow)) != 0)
            inode.MtimeNs = Inode.Now;
        if ((valid & (Mtime | MtimeNow)) == Mtime)
            inode.MtimeNs = *(long*)(arguments + 40) * 1_000_000_000 + *(uint*)(arguments + 60);
    }

    private static void List(DirectoryEntries entries, IoArguments range, bool withAttributes, ref Reply reply)
    {
        for (int position = (int)range.Offset; position < entries.Stream.Count; position++)
        {
            if (entries.Stream[position] is not (byte[] name, Inode inode))
                continue;
            int size = (DirentSize + name.Length + 7) & ~7;
            if (reply.Length + size + (withAttributes ? EntrySize : 0) > Math.Min(range.Size, MaxWrite))
                break;
            if (withAttributes)
                AppendEntry(inode, ref reply);
            byte* dirent = reply.Append(size);
            *(ulong*)dirent = inode.Id;
            *(long*)(dirent + 8) = position + 1;
            *(int*)(dirent + 16) = name.Length;
            *(uint*)(dirent + 20) = inode.Mode >> 12;
            name.CopyTo(new Span<byte>(dirent + DirentSize, name.Length));
        }
    }

    /// <summary>Appends a struct fuse_entry_out.</summary>
    private static void AppendEntry(Inode? inode, ref Reply reply)
    {
        var entry = (ulong*)reply.Append(inode is null ? EntrySize : 40);
        entry[2] = CacheSeconds; // entry_valid
        if (inode is null)
            return;
        entry[0] = inode.Id;
        entry[3] = CacheSeconds; // attr_valid
        AppendAttributes(inode, ref reply);
    }

    /// <summary>Appends a struct fuse_attr. All three timestamps are the mtime.</summary>
    private static void AppendAttributes(Inode inode, ref Reply reply)
    {
        var wide = (long*)reply.Append(88);
        var narrow = (uint*)(wide + 6);
        (wide[0], wide[1], wide[2]) = ((long)inode.Id, inode.Size, (inode.Size + 511) / 512);
        wide[3] = wide[4] = wide[5] = inode.MtimeNs / 1_000_000_000;
        narrow[0] = narrow[1] = narrow[2] = (uint)(inode.MtimeNs % 1_000_000_000);
        (narrow[3], narrow[4], narrow[5], narrow[6]) = (inode.Mode, inode.Links, inode.Uid, inode.Gid);
        narrow[8] = 4096; // blksize
    }

    private static ReadOnlySpan<byte> Name(byte* text) => MemoryMarshal.CreateReadOnlySpanFromNullTerminated(text);
}

/// <summary>A file or directory. File data is stored in native chunks of 1 MiB; the first grows on demand.</summary>
internal sealed unsafe class Inode(ulong id, uint mode)
{
    public const uint TypeMask = 0xF000, DirectoryType = 0x4000;

    private const int ChunkSize = 1 << 20;
    private static readonly byte* Zeros = (byte*)NativeMemory.AllocZeroed(ChunkSize);

    private IoVector[] _chunks = [];

    public static long Now => (DateTime.UtcNow - DateTime.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick;

    public ulong Id { get; } = id;
    public DirectoryEntries? Entries { get; } = (mode & TypeMask) == DirectoryType ? new() : null;
    public Lock DataLock { get; } = new();
    public uint Mode { get; set; } = mode;
    public uint Links { get; set; } = (mode & TypeMask) == DirectoryType ? 2u : 1u;
    public uint Uid { get; set; }
    public uint Gid { get; set; }
    public long MtimeNs { get; set; } = Now;
    public long Size { get; private set; }

    /// <summary>Points the reply at the data without copying it. The transport releases the lock.</summary>
    public void Read(long offset, int size, ref Reply reply)
    {
        DataLock.Enter();
        reply.LockedFile = this;
        for (long end = Math.Min(offset + size, Size); offset < end;)
        {
            (long index, long start) = Math.DivRem(offset, ChunkSize);
            IoVector chunk = index < _chunks.Length ? _chunks[index] : default;
            bool isHole = start >= (long)chunk.Length;
            int length = (int)Math.Min(end - offset, (isHole ? ChunkSize : (long)chunk.Length) - start);
            reply.Vectors[reply.VectorCount++] = new IoVector(isHole ? Zeros : chunk.Start + start, length);
            reply.Length += length;
            offset += length;
        }
    }

    public void Write(long offset, byte* source, int size)
    {
        using Lock.Scope scope = DataLock.EnterScope();
        long end = offset + size;
        while (offset < end)
        {
            (long index, long start) = Math.DivRem(offset, ChunkSize);
            long length = Math.Min(end - offset, ChunkSize - start);
            NativeMemory.Copy(source, Allocate((int)index, (uint)(start + length)) + start, (nuint)length);
            source += length;
            offset += length;
        }

        Size = Math.Max(Size, end);
        MtimeNs = Now;
    }

    public void Truncate(long size)
    {
        using Lock.Scope scope = DataLock.EnterScope();
        for (long index = size / ChunkSize; index < _chunks.Length; index++)
        {
            ref IoVector chunk = ref _chunks[index];
            long kept = size - index * ChunkSize;
            if (kept <= 0)
            {
                NativeMemory.Free(chunk.Start);
                chunk = default;
            }
            else if (kept < (long)chunk.Length)
            {
                NativeMemory.Clear(chunk.Start + kept, chunk.Length - (nuint)kept);
            }
        }

        Size = size;
    }

    private byte* Allocate(int index, uint minLength)
    {
        if (index >= _chunks.Length)
            Array.Resize(ref _chunks, Math.Max(index + 1, 2 * _chunks.Length));
        ref IoVector chunk = ref _chunks[index];
        if (chunk.Length < minLength)
        {
            uint length = index > 0 ? ChunkSize : Math.Max(4096, BitOperations.RoundUpToPowerOf2(minLength));
            void* larger = NativeMemory.AllocZeroed(length);
            NativeMemory.Copy(chunk.Start, larger, chunk.Length);
            NativeMemory.Free(chunk.Start);
            chunk = new IoVector(larger, (int)length);
        }

        return chunk.Start;
    }
}

/// <summary>The entries of a directory, by name and by readdir position.</summary>
internal sealed class DirectoryEntries
{
    private readonly Dictionary<byte[], int>.AlternateLookup<ReadOnlySpan<byte>> _positions =
        new Dictionary<byte[], int>(NameComparer.Instance).GetAlternateLookup<ReadOnlySpan<byte>>();

    /// <summary>The entries in creation order. A removed entry becomes null, so that positions are stable.</summary>
    public List<(byte[] Name, Inode Inode)?> Stream { get; } = [];

    public bool IsEmpty => _positions.Dictionary.Count == 0;

    public Inode? Find(ReadOnlySpan<byte> name)
        => _positions.TryGetValue(name, out int position) ? Stream[position]?.Inode : null;

    public void Add(byte[] name, Inode inode)
    {
        _positions.Dictionary.Add(name, Stream.Count);
        Stream.Add((name, inode));
    }

    public void Remove(ReadOnlySpan<byte> name)
    {
        if (_positions.Remove(name, out _, out int position))
            Stream[position] = null;
        if (IsEmpty)
            Stream.Clear();
    }
}

/// <summary>Compares names as bytes, so that a lookup allocates nothing.</summary>
internal sealed class NameComparer : IEqualityComparer<byte[]>, IAlternateEqualityComparer<ReadOnlySpan<byte>, byte[]>
{
    public static NameComparer Instance { get; } = new();

    public bool Equals(byte[]? x, byte[]? y) => x.AsSpan().SequenceEqual(y);

    public bool Equals(ReadOnlySpan<byte> alternate, byte[] other) => alternate.SequenceEqual(other);

    public int GetHashCode(byte[] obj) => GetHashCode(new ReadOnlySpan<byte>(obj));

    public int GetHashCode(ReadOnlySpan<byte> alternate)
    {
        var hash = default(HashCode);
        hash.AddBytes(alternate);
        return hash.ToHashCode();
    }

    public byte[] Create(ReadOnlySpan<byte> alternate) => alternate.ToArray();
}

/// <summary>The body of a reply: bytes in a buffer, or for a read, vectors that point into a locked file.</summary>
internal unsafe struct Reply
{
    public const int MaxVectors = 8;

    public byte* Buffer;
    public int Length;
    public IoVector* Vectors;
    public int VectorCount;
    public Inode? LockedFile;

    /// <summary>Appends zeroed bytes and returns their address.</summary>
    public byte* Append(int size)
    {
        byte* start = Buffer + Length;
        new Span<byte>(start, size).Clear();
        Length += size;
        return start;
    }
}

/// <summary>struct fuse_in_header.</summary>
[StructLayout(LayoutKind.Explicit, Size = 40)]
internal struct InHeader
{
    [FieldOffset(4)] public Opcode Opcode;
    [FieldOffset(8)] public ulong Unique;
    [FieldOffset(16)] public ulong NodeId;
    [FieldOffset(24)] public uint Uid;
    [FieldOffset(28)] public uint Gid;
}

/// <summary>struct fuse_out_header.</summary>
internal readonly struct OutHeader(ulong unique, Errno error, int bodyLength)
{
    public readonly int Length = 16 + bodyLength;
    public readonly int Error = -(int)error;
    public readonly ulong Unique = unique;
}

/// <summary>The fields that struct fuse_read_in and struct fuse_write_in have in common.</summary>
[StructLayout(LayoutKind.Explicit)]
internal struct IoArguments
{
    [FieldOffset(8)] public long Offset;
    [FieldOffset(16)] public int Size;
}

/// <summary>struct iovec.</summary>
internal readonly unsafe struct IoVector(void* start, int length)
{
    public readonly byte* Start = (byte*)start;
    public readonly nuint Length = (nuint)length;
}

internal enum Opcode
{
    Lookup = 1, Forget = 2, GetAttributes = 3, SetAttributes = 4, MakeNode = 8, MakeDirectory = 9, Unlink = 10,
    RemoveDirectory = 11, Read = 15, Write = 16, StatFs = 17, Fsync = 20, GetXattr = 22, Init = 26, ReadDirectory = 28,
    FsyncDirectory = 30, Interrupt = 36, Destroy = 38, BatchForget = 42, ReadDirectoryPlus = 44,
}

internal enum Errno
{
    /// <summary>Not an errno: the request takes no reply.</summary>
    NoReply = -1,
    NoEntry = 2, Interrupted = 4, Again = 11, Exists = 17, NotSupported = 38, NotEmpty = 39, NoXattr = 61,
}

internal static unsafe partial class Libc
{
    public const nuint NoSuidNoDev = 6;

    private const int ReadWriteCloseOnExec = 0x80002, ProtectReadWrite = 3, MapSharedPopulate = 0x8001;

    public static Errno LastError => (Errno)Marshal.GetLastPInvokeError();

    public static nint Check(nint result, string call)
        => result != -1 ? result : throw new Win32Exception($"{call}: {Marshal.GetLastPInvokeErrorMessage()}");

    public static int OpenFuse() => (int)Check(Open("/dev/fuse", ReadWriteCloseOnExec, 0), "open /dev/fuse");

    public static bool HasInput(int file)
    {
        // struct pollfd, with POLLIN.
        long entry = (uint)file | (1L << 32);
        return Poll(&entry, 1, 0) != 0;
    }

    public static byte* Map(int file, nint offset, nuint length)
        => (byte*)Check(Mmap(0, length, ProtectReadWrite, MapSharedPopulate, file, offset), "mmap");

    [LibraryImport("libc", EntryPoint = "mount", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int Mount(string source, string target, string type, nuint flags, string options);

    [LibraryImport("libc", EntryPoint = "read", SetLastError = true)]
    public static partial nint Read(int file, byte* buffer, nuint length);

    [LibraryImport("libc", EntryPoint = "writev")]
    public static partial nint WriteVectors(int file, IoVector* vectors, int count);

    [LibraryImport("libc", EntryPoint = "sched_setaffinity")]
    public static partial int SetAffinity(int thread, nuint size, ulong* mask);

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    public static partial nint Call(nint number, nint a, nint b, nint c, nint d, nint e, nint f);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags, int mode);

    [LibraryImport("libc", EntryPoint = "poll")]
    private static partial int Poll(long* entries, nuint count, int timeoutMs);

    [LibraryImport("libc", EntryPoint = "mmap", SetLastError = true)]
    private static partial nint Mmap(nint address, nuint length, int protection, int flags, int file, nint offset);
}

using System;
using System.Linq;
using System.Runtime.InteropServices;
using ScoutFs.Soak.Mounted;
using ScoutFs.Testing.Syscalls;

namespace ScoutFs.Soak.Posix;

/// <summary>Descriptors, mappings and buffers on one of the two filesystems that are compared.</summary>
internal sealed unsafe class Side : IDisposable
{
    /// <summary>Number of mounts.</summary>
    public const int Nodes = 3;

    /// <summary>Open files of each mount.</summary>
    public const int FilesPerNode = 5;

    /// <summary>Open directories of each mount; the first is the top of the tree.</summary>
    public const int DirectoriesPerNode = 3;

    /// <summary>Length of <see cref="Buffer"/>.</summary>
    public const int BufferBytes = 3 << 20;

    /// <summary>Length of each mapping.</summary>
    public const int MappedBytes = 128 << 10;

    private const int CurrentDirectory = -100;

    private readonly string[] _tops;

    /// <summary>Opens the top directory, by its path on each mount.</summary>
    public Side(string[] tops)
    {
        _tops = tops;
        for (int node = 0; node < Nodes; node++)
        {
            int flags = (OpenFlags.O_DIRECTORY | OpenFlags.O_CLOEXEC).ForKernel();
            Directories[node * DirectoriesPerNode] = Require(Libc.OpenAt(CurrentDirectory, tops[node], flags, 0));
        }

        int* ends = stackalloc int[2];
        _ = Require(Libc.Pipe2(ends, (OpenFlags.O_NONBLOCK | OpenFlags.O_CLOEXEC).ForKernel()));
        (PipeOut, PipeIn) = (ends[0], ends[1]);
        Scratch = Require(Libc.MemfdCreate("scratch", 1));
    }

    /// <summary>Descriptors of regular files; -1: none.</summary>
    public int[] Files { get; } = [.. Enumerable.Repeat(-1, Nodes * FilesPerNode)];

    /// <summary>Address of the shared mapping of each of <see cref="Files"/>; 0: none.</summary>
    public nint[] Mappings { get; } = new nint[Nodes * FilesPerNode];

    /// <summary>Descriptors of directories; -1: none.</summary>
    public int[] Directories { get; } = [.. Enumerable.Repeat(-1, Nodes * DirectoriesPerNode)];

    /// <summary>Receives what calls read.</summary>
    public byte* Buffer { get; } = (byte*)NativeMemory.AlignedAlloc(BufferBytes, 4096);

    /// <summary>Write end of a pipe that is empty between calls.</summary>
    public int PipeIn { get; }

    /// <summary>Its read end.</summary>
    public int PipeOut { get; }

    /// <summary>A file in memory. The kernel copies mapped bytes through it, so SIGBUS becomes EFAULT.</summary>
    public int Scratch { get; }

    /// <summary>Path of a descriptor, for calls that take only paths.</summary>
    public static string PathOf(int descriptor) => $"/proc/self/fd/{descriptor}";

    /// <summary>Path of an open directory below the top, as getcwd(3) would find it.</summary>
    public Reply Locate(int directory)
    {
        var reply = Reply.Of(Libc.ReadLinkAt(CurrentDirectory, PathOf(Directories[directory]), Buffer, BufferBytes));
        string path = reply.IsOk ? new string((sbyte*)Buffer, 0, (int)reply.Value) : "";
        string top = _tops[directory / DirectoriesPerNode];
        return reply with { Value = 0, Text = path.Replace(top, "", StringComparison.Ordinal) };
    }

    /// <summary>Reads everything from the pipe into the buffer, after a call that has filled it.</summary>
    public Reply Drain(long filled) =>
        filled <= 0 ? Reply.Of(filled) : Reply.OfRead(Libc.Read(PipeOut, Buffer, BufferBytes));

    /// <summary>Unmaps and closes one of <see cref="Files"/>.</summary>
    public Reply CloseFile(int file)
    {
        if (Mappings[file] != 0)
            _ = Libc.Munmap(Mappings[file], MappedBytes);
        Mappings[file] = 0;
        return Close(ref Files[file]);
    }

    /// <summary>Closes one of <see cref="Directories"/>.</summary>
    public Reply CloseDirectory(int directory) => Close(ref Directories[directory]);

    /// <inheritdoc/>
    public void Dispose()
    {
        for (int file = 0; file < Files.Length; file++)
            _ = CloseFile(file);
        foreach (int descriptor in Directories.Concat([PipeIn, PipeOut, Scratch]).Where(static one => one >= 0))
            _ = Libc.Close(descriptor);
        NativeMemory.AlignedFree(Buffer);
    }

    private static Reply Close(ref int descriptor)
    {
        var reply = Reply.Of(descriptor < 0 ? 0 : Libc.Close(descriptor));
        descriptor = -1;
        return reply;
    }

    private static int Require(int result) =>
        result >= 0 ? result : throw new SoakFailure($"Setup failed with {Reply.Of(result)}.");
}

using System;
using System.Collections.Generic;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Tests.Archive;

/// <summary>Tests that call the archive interface of a mounted volume.</summary>
internal abstract class ArchiveFixture : MountedFixture, IPageCacheControl
{
    private ArchiveInterface _archive = null!;

    protected FakeCaller Caller { get; private set; } = null!;

    /// <summary>What caches were told to drop, since the last look: an inode, and the range of its contents.</summary>
    protected List<string> Dropped { get; } = [];

    /// <summary>What programs have changed in the system's cache.</summary>
    protected Func<ulong, ValueTask> WritesOut { get; set; } = null!;

    /// <summary>How often files cannot be held, as their writers wait for the archive and are served.</summary>
    protected int DisturbedHolds { get; set; }

    /// <summary>Changes of programs wait for the archive.</summary>
    protected bool HasParked { get; set; }

    /// <summary>Changes of programs were refused.</summary>
    protected bool HasRefused { get; set; }

    [SetUp]
    public void Prepare()
    {
        Caller = new FakeCaller();
        _archive = new ArchiveInterface(Fs, this);
        Dropped.Clear();
        WritesOut = _ => default;
        DisturbedHolds = 0;
        HasRefused = false;
        HasParked = false;
    }

    public void DropAttributes(ulong ino) => Dropped.Add($"{ino}");

    public async ValueTask InvalidateAsync(ulong ino, ulong offset, ulong length, Func<ValueTask<bool>> step)
    {
        await WritesOut(ino);
        if (await step())
            Dropped.Add($"{ino} {offset}+{length}");
    }

    public ValueTask ReplaceAsync(ulong ino, ulong offset, ulong length, Func<ValueTask> step) =>
        InvalidateAsync(ino, offset, length, async () =>
        {
            await step();
            return true;
        });

    public bool HasWaitingChanges(ulong ino) => HasParked;

    public async ValueTask<bool> HoldAsync(ulong ino, Func<ValueTask> step)
    {
        await WritesOut(ino);
        await step();
        return DisturbedHolds-- <= 0;
    }

    public bool TakeWriteError(ulong ino)
    {
        bool hasRefused = HasRefused;
        HasRefused = false;
        return hasRefused;
    }

    /// <summary>Makes a call with a structure, which comes back as the call left it.</summary>
    protected async Task<(FsError Error, int Result, T Structure)> CallAsync<T>(
        ArchiveRequest request, ulong ino, T structure)
        where T : unmanaged
    {
        ulong address = Caller.Allocate(Unsafe.SizeOf<T>());
        MemoryMarshal.Write(Caller.At(address, Unsafe.SizeOf<T>()), structure);
        var (error, result) = await _archive.HandleAsync((uint)request, ino, address, Caller, None);
        return (error, result, Read<T>(address));
    }

    /// <summary>The outcome alone.</summary>
    protected async Task<(FsError Error, int Result)> TryAsync<T>(ArchiveRequest request, ulong ino, T structure)
        where T : unmanaged
    {
        var (error, result, _) = await CallAsync(request, ino, structure);
        return (error, result);
    }

    protected async Task<(FsError Error, int Result)> TryAtAsync(ArchiveRequest request, ulong ino, ulong address) =>
        await _archive.HandleAsync((uint)request, ino, address, Caller, None);

    protected T Read<T>(ulong address, int index = 0)
        where T : unmanaged =>
        MemoryMarshal.Read<T>(Caller.At(address + (ulong)(index * Unsafe.SizeOf<T>()), Unsafe.SizeOf<T>()));

    protected T[] ReadAll<T>(ulong address, int count)
        where T : unmanaged =>
        MemoryMarshal.Cast<byte, T>(Caller.At(address, count * Unsafe.SizeOf<T>())).ToArray();

    protected ulong Put(ReadOnlySpan<byte> bytes)
    {
        ulong address = Caller.Allocate(bytes.Length);
        bytes.CopyTo(Caller.At(address, bytes.Length));
        return address;
    }

    protected static (FsError Error, int Result) Done(int result = 0) => (FsError.None, result);

    protected static (FsError Error, int Result) Fails(FsError error) => (error, 0);
}

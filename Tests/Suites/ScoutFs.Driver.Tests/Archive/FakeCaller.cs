using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Tests.Archive;

/// <summary>A caller with all rights, unless a test takes some, and a piece of memory.</summary>
internal sealed class FakeCaller : IArchiveCaller, ICallerMemory
{
    private const ulong Start = 0x7000_0000_0000;

    private readonly byte[] _memory = new byte[8 << 20];
    private ulong _used;

    public ICallerMemory Memory => this;

    public bool MayChange { get; set; } = true;

    public bool IsAdministrator { get; set; } = true;

    public bool MaySearchAll { get; set; } = true;

    public OpenUses Uses { get; set; } = OpenUses.Read | OpenUses.Write | OpenUses.Stage;

    /// <summary>Inodes that the caller's user may neither read nor write.</summary>
    public HashSet<ulong> Forbidden { get; } = [];

    /// <summary>Other open files; 0 is one on another volume.</summary>
    public Dictionary<ulong, ulong> Files { get; } = [];

    /// <summary>Most bytes that one access had.</summary>
    public int LargestAccessBytes { get; private set; }

    /// <summary>Takes memory, at an address that 8 divides.</summary>
    public ulong Allocate(int bytes)
    {
        ulong address = Start + _used;
        _used += ((ulong)bytes + 7) & ~7UL;
        return address;
    }

    public Span<byte> At(ulong address, int bytes) => _memory.AsSpan((int)(address - Start), bytes);

    public bool HasOpenFor(OpenUses use) => (Uses & use) != 0;

    public ValueTask<bool> MayReadAsync(ulong ino, CancellationToken cancellationToken) =>
        new(!Forbidden.Contains(ino));

    public ValueTask<bool> MayWriteAsync(ulong ino, CancellationToken cancellationToken) =>
        new(!Forbidden.Contains(ino));

    public FsError FindOpenFile(ulong handle, out ulong ino)
    {
        if (!Files.TryGetValue(handle, out ino))
            return FsError.BadHandle;
        return ino == 0 ? FsError.OtherVolume : FsError.None;
    }

    public ValueTask<bool> ReadAsync(ulong address, Memory<byte> target)
    {
        if (!IsValid(address, target.Length))
            return new(false);
        At(address, target.Length).CopyTo(target.Span);
        return new(true);
    }

    public ValueTask<bool> WriteAsync(ulong address, ReadOnlyMemory<byte> source)
    {
        if (!IsValid(address, source.Length))
            return new(false);
        source.Span.CopyTo(At(address, source.Length));
        return new(true);
    }

    private bool IsValid(ulong address, int bytes)
    {
        LargestAccessBytes = Math.Max(LargestAccessBytes, bytes);
        return address >= Start && address - Start <= _used && (ulong)bytes <= _used - (address - Start);
    }
}

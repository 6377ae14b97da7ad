using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Driver.WinFsp.Names;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp;

/// <summary>Calls of archive agents, by their function numbers.</summary>
internal enum ControlFunction
{
    /// <summary>Version of these calls, 1.</summary>
    Version = 0x800,

    /// <summary>Versions and blocks of the file.</summary>
    Stat = 0x801,

    /// <summary>Frees blocks that the archive has.</summary>
    Release = 0x802,

    /// <summary>Lists who waits for the archive.</summary>
    ListWaiting = 0x803,

    /// <summary>Ends waits for the archive with an error; for administrators.</summary>
    FailWaiting = 0x804,

    /// <summary>Lists the ranges of the file that have contents here or in the archive.</summary>
    ListRanges = 0x805,

    /// <summary>Makes offline blocks holes.</summary>
    PunchOffline = 0x806,

    /// <summary>Gives the file another name.</summary>
    AddLink = 0x807,

    /// <summary>Lists the names of the file.</summary>
    ListLinks = 0x808,

    /// <summary>Says whether the file is to stay on the volume.</summary>
    SetPin = 0x809,

    /// <summary>Archive attributes of the file; with a flag they are set, for administrators.</summary>
    GetAttributes = 0x80a,

    /// <summary>How the last call through this open file ended, as Linux numbers errors; 0: well.</summary>
    LastError = 0x80b,
}

/// <content>Calls of archive agents.</content>
/// <remarks>A call has one buffer, in which the structures of Linux's calls lie as they do there; addresses in them
/// count from its start. The answer is the call's count as 8 bytes, and then that buffer as the call left it, as far as
/// the caller takes it.</remarks>
internal sealed partial class WinFspOperations
{
    private const uint DeviceType = 0xa5c0;
    private const int ByteCount = sizeof(ulong);
    private const int RangeBytes = 3 * sizeof(ulong);
    private const int MaxControlBytes = 4096;
    private const int AttributeFlagsOffset = sizeof(ulong);
    private const ulong SetsAttributes = 1UL << 63;
    private const ulong IsOfflineRange = 1;
    private const ulong IsUnwrittenRange = 2;

    private static readonly byte[] PinXattr = Pin.XattrName.ToArray();

    /// <summary>What Windows holds of files, for agents that have none of them open.</summary>
    public IPageCacheControl Caches => new WinFspFileCaches(_open, Changed, agent: null);

    /// <summary>Lists what programs wait for from the archive of some files.</summary>
    public IEnumerable<ProgramRequest> ListRequests(IReadOnlySet<ulong> inos) => _recalls.List()
        .Where(request => inos.Contains(request.Ino))
        .Select(request => request with { Program = ProgramOf(request.ProcessId) });

    /// <summary>Finds an inode by a path as Windows gives it.</summary>
    /// <returns>None and the number; NotFound, also for what lies behind a link; Io.</returns>
    public async ValueTask<(FsError Error, ulong Ino)> FindAsync(string path, CancellationToken cancellationToken)
    {
        byte[] name = new byte[NameLookup.BufferBytes];
        var found = await _paths.FollowAsync(path, name, isOpening: false, cancellationToken);
        var error = found.Status switch
        {
            NtStatus.Success => FsError.None,
            NtStatus.ObjectNameNotFound or NtStatus.ObjectPathNotFound or NtStatus.ObjectNameInvalid
                or NtStatus.Reparse => FsError.NotFound,
            _ => FsError.Io,
        };
        return (error, found.Ino);
    }

    /// <summary>Makes a call on an open file.</summary>
    /// <param name="file">The file.</param>
    /// <param name="code">Control code; rights that it asks for are checked by what the call does.</param>
    /// <param name="input">The buffer.</param>
    /// <param name="outputBytes">Bytes that the caller takes.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    /// <returns>The answer; InvalidDeviceRequest for an unknown call; what the call ends with.</returns>
    public async ValueTask<NtResult<byte[]>> ControlAsync(
        OpenFile file, uint code, ReadOnlyMemory<byte> input, int outputBytes, CancellationToken cancellationToken)
    {
        var function = (ControlFunction)((code >> 2) & 0xfff);
        if (code >> 16 != DeviceType || file.Stream is not null)
            return NtStatus.InvalidDeviceRequest;
        if (outputBytes < ByteCount)
            return NtStatus.BufferTooSmall;
        if (input.Length > MaxControlBytes)
            return NtStatus.InvalidParameter;
        int answerBytes = Math.Min(outputBytes, MaxControlBytes);
        byte[] answer = new byte[Math.Max(answerBytes, ByteCount + input.Length)];
        var memory = answer.AsMemory(ByteCount);
        input.CopyTo(memory);
        ArchiveRequest request;
        switch (function)
        {
            case ControlFunction.Version:
                BinaryPrimitives.WriteUInt64LittleEndian(answer, 1);
                return answer[..ByteCount];
            case ControlFunction.LastError:
                BinaryPrimitives.WriteInt64LittleEndian(answer, file.LastError);
                return answer[..ByteCount];
            case ControlFunction.ListRanges:
                return await ListRangesAsync(file, answer, answerBytes, cancellationToken);
            case ControlFunction.AddLink:
                return Done(await AddLinkAsync(file, input, cancellationToken));
            case ControlFunction.SetPin:
                return Done(await SetPinAsync(file, input, cancellationToken));
            case ControlFunction.Stat:
                request = ArchiveRequest.StatMore;
                break;
            case ControlFunction.Release:
                request = ArchiveRequest.Release;
                break;
            case ControlFunction.ListWaiting:
                request = ArchiveRequest.DataWaiting;
                break;
            case ControlFunction.FailWaiting:
                request = ArchiveRequest.DataWaitErr;
                break;
            case ControlFunction.PunchOffline:
                request = ArchiveRequest.PunchOffline;
                break;
            case ControlFunction.GetAttributes:
                request = TakeFlag(memory.Span) ? ArchiveRequest.SetAttrX : ArchiveRequest.GetAttrX;
                break;
            case ControlFunction.ListLinks when memory.Length >= sizeof(ulong):
                // The caller may know the names of the file that it has open, of no other.
                BinaryPrimitives.WriteUInt64LittleEndian(memory.Span, file.Ino);
                request = ArchiveRequest.GetReferringEntries;
                break;
            default:
                return NtStatus.InvalidDeviceRequest;
        }

        var archive = new ArchiveInterface(_fs, new WinFspFileCaches(_open, Changed, file));
        var (error, count) = await archive.HandleAsync(
            (uint)request, file.Ino, 0, new ControlCaller(file, memory, answerBytes - ByteCount), cancellationToken);
        file.LastError = ErrnoMap.Of(error);
        BinaryPrimitives.WriteInt64LittleEndian(answer, count);
        return new NtResult<byte[]>(StatusMap.Of(error), answer[..answerBytes]);
    }

    // Of calls that have nothing to say but how they ended.
    private static NtResult<byte[]> Done(NtStatus status) => new(status, new byte[ByteCount]);

    // Getting and setting are one call with one structure. Linux knows no such flag in it.
    private static bool TakeFlag(Span<byte> attributes)
    {
        if (attributes.Length < AttributeFlagsOffset + sizeof(ulong))
            return false;
        var at = attributes[AttributeFlagsOffset..];
        ulong flags = BinaryPrimitives.ReadUInt64LittleEndian(at);
        BinaryPrimitives.WriteUInt64LittleEndian(at, flags & ~SetsAttributes);
        return (flags & SetsAttributes) != 0;
    }

    // The directory of the new name, and then the name.
    private async ValueTask<NtStatus> AddLinkAsync(
        OpenFile file, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        if (input.Length <= sizeof(ulong) || input.Length % sizeof(char) != 0)
            return NtStatus.InvalidParameter;
        ulong directory = BinaryPrimitives.ReadUInt64LittleEndian(input.Span);
        string name = new(MemoryMarshal.Cast<byte, char>(input.Span[sizeof(ulong)..]));
        return await LinkAsync(file, directory, name, cancellationToken);
    }

    private async ValueTask<NtStatus> SetPinAsync(
        OpenFile file, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        if (input.Length != sizeof(ulong)
            || !Pin.TryMake(BinaryPrimitives.ReadUInt64LittleEndian(input.Span), out byte[]? value))
        {
            return NtStatus.InvalidParameter;
        }

        if (!MaySteer(file))
            return NtStatus.AccessDenied;
        var error = await StoreXattrAsync(file.Ino, PinXattr, value, cancellationToken);
        if (error == FsError.None)
            new WinFspFileCaches(_open, Changed, file).DropAttributes(file.Ino);
        return StatusMap.Of(error);
    }

    // Files under retention are read-only, and nobody can open such a one for writing. So administrators need no more
    // than the right to change attributes.
    private static bool MaySteer(OpenFile file) =>
        (file.Granted & AccessRights.WriteData) != 0
        || (file.IsOfAdministrator && (file.Granted & AccessRights.WriteAttributes) != 0);

    // Of a range of bytes: offset, length, and what the range is.
    private async ValueTask<NtResult<byte[]>> ListRangesAsync(
        OpenFile file, byte[] answer, int answerBytes, CancellationToken cancellationToken)
    {
        if (answerBytes < ByteCount + RangeBytes)
            return NtStatus.BufferTooSmall;
        if ((file.Granted & AccessRights.ReadData) == 0)
            return NtStatus.AccessDenied;
        ulong offset = BinaryPrimitives.ReadUInt64LittleEndian(answer.AsSpan(ByteCount));
        ulong length = BinaryPrimitives.ReadUInt64LittleEndian(answer.AsSpan(ByteCount + sizeof(ulong)));
        var extents = new List<DataExtent>();
        int limit = (answerBytes - ByteCount) / RangeBytes;
        var (error, _) = await _fs.ListExtentsAsync(file.Ino, offset, length, extents, limit, cancellationToken);
        if (error != FsError.None)
            return StatusMap.Of(error);
        BinaryPrimitives.WriteInt64LittleEndian(answer, extents.Count);
        int at = ByteCount;
        foreach (var extent in extents)
        {
            var range = answer.AsSpan(at, RangeBytes);
            BinaryPrimitives.WriteUInt64LittleEndian(range, extent.Start * FormatConstants.SmallBlockBytes);
            BinaryPrimitives.WriteUInt64LittleEndian(range[8..], extent.Count * FormatConstants.SmallBlockBytes);
            ulong kind = (extent.IsOffline ? IsOfflineRange : 0) | (extent.IsUnwritten ? IsUnwrittenRange : 0);
            BinaryPrimitives.WriteUInt64LittleEndian(range[16..], kind);
            at += RangeBytes;
        }

        return answer[..at];
    }

    // Who has the file open: rights come from that alone. Of the memory the caller gets the beginning back.
    private sealed class ControlCaller(OpenFile file, Memory<byte> memory, int returnedBytes)
        : IArchiveCaller, ICallerMemory
    {
        public ICallerMemory Memory => this;

        public bool MayChange => true;

        public bool IsAdministrator => file.IsOfAdministrator;

        public bool MaySearchAll => true;

        public bool HasOpenFor(OpenUses use) =>
            ((use & OpenUses.Read) != 0 && (file.Granted & AccessRights.ReadData) != 0)
            || ((use & (OpenUses.Write | OpenUses.Stage)) != 0 && MaySteer(file));

        public ValueTask<bool> MayReadAsync(ulong ino, CancellationToken cancellationToken) =>
            new(ino == file.Ino && HasOpenFor(OpenUses.Read));

        public ValueTask<bool> MayWriteAsync(ulong ino, CancellationToken cancellationToken) =>
            new(ino == file.Ino && HasOpenFor(OpenUses.Write));

        public FsError FindOpenFile(ulong handle, out ulong ino)
        {
            ino = 0;
            return FsError.BadHandle;
        }

        public ValueTask<bool> ReadAsync(ulong address, Memory<byte> target)
        {
            bool isInside = IsInside(address, target.Length, memory.Length);
            if (isInside)
                memory.Slice((int)address, target.Length).CopyTo(target);
            return new(isInside);
        }

        public ValueTask<bool> WriteAsync(ulong address, ReadOnlyMemory<byte> source)
        {
            bool isInside = IsInside(address, source.Length, returnedBytes);
            if (isInside)
                source.CopyTo(memory[(int)address..]);
            return new(isInside);
        }

        private static bool IsInside(ulong address, int bytes, int end) =>
            address <= (ulong)end && (ulong)bytes <= (ulong)end - address;
    }
}

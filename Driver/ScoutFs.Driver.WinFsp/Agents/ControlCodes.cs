using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Driver.WinFsp.Contents;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Links;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Agents;

/// <summary>Function numbers of the DeviceIoControl calls for archive agents.</summary>
internal enum ControlFunction
{
    /// <summary>Returns the interface version, 1.</summary>
    Version = 0x800,

    /// <summary>Returns the file's versions and block counts.</summary>
    Stat = 0x801,

    /// <summary>Releases archived blocks.</summary>
    Release = 0x802,

    /// <summary>Lists operations that are waiting for offline data.</summary>
    ListWaiting = 0x803,

    /// <summary>Fails waiting operations with an error. Administrators only.</summary>
    FailWaiting = 0x804,

    /// <summary>Lists the file's online and offline ranges.</summary>
    ListRanges = 0x805,

    /// <summary>Turns offline blocks into holes.</summary>
    PunchOffline = 0x806,

    /// <summary>Creates a hard link.</summary>
    AddLink = 0x807,

    /// <summary>Lists the file's hard links.</summary>
    ListLinks = 0x808,

    /// <summary>Sets the file's pin state.</summary>
    SetPin = 0x809,

    /// <summary>Gets the file's archive attributes. With a flag, sets them (administrators only).</summary>
    GetAttributes = 0x80a,

    /// <summary>Returns the Linux errno of the last call through this open; 0 for success.</summary>
    LastError = 0x80b,

    /// <summary>Returns a ticket that proves the rights of this open to an archive agent.</summary>
    IssueTicket = 0x80c,

    /// <summary>Checks a ticket.</summary>
    CheckTicket = 0x80d,

    /// <summary>Returns the UID and GID that belong to a SID alone.</summary>
    MapSid = 0x80e,

    /// <summary>Returns the SID that is shown for a UID or GID.</summary>
    MapId = 0x80f,
}

/// <summary>Handles the DeviceIoControl calls of archive agents.</summary>
/// <remarks>A call has one buffer, which holds the structures of the Linux ioctl in their Linux layout. Pointers in
/// them are offsets from the start of the buffer. The output is the call's 8-byte count followed by the updated buffer,
/// truncated to the caller's output size.</remarks>
internal sealed class ControlCodes(
    FileSystem fs,
    OpenFiles open,
    Sections sections,
    DirtyPageClaims dirty,
    WinFspEvents events,
    HardLinks hardLinks,
    CurrentIdMap ids,
    TimeProvider time)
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

    private readonly FileSystem _fs = fs;
    private readonly OpenFiles _open = open;
    private readonly Sections _sections = sections;
    private readonly WinFspEvents _events = events;
    private readonly HardLinks _hardLinks = hardLinks;
    private readonly FileTickets _tickets = new(time);

    /// <summary>Returns the control of the system cache for an agent's open, or for an agent that has none.</summary>
    public WinFspFileCaches CachesFor(OpenFile? agent) => new(_fs, _open, _sections, dirty, _events.Changed, agent);

    /// <summary>Handles a DeviceIoControl call on an open file.</summary>
    /// <param name="file">The file.</param>
    /// <param name="code">Control code. Its access bits are ignored; each function checks access itself.</param>
    /// <param name="input">The buffer.</param>
    /// <param name="outputBytes">Size of the caller's output buffer.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    /// <returns>The output; InvalidDeviceRequest for an unknown function; otherwise the function's error.</returns>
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
        int replyBytes = Math.Min(outputBytes, MaxControlBytes);
        byte[] answer = new byte[Math.Max(replyBytes, ByteCount + input.Length)];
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
                return await ListRangesAsync(file, answer, replyBytes, cancellationToken);
            case ControlFunction.AddLink:
                return Done(await AddLinkAsync(file, input, cancellationToken));
            case ControlFunction.SetPin:
                return Done(await SetPinAsync(file, input, cancellationToken));
            case ControlFunction.IssueTicket:
                return new NtResult<byte[]>(
                    _tickets.Issue(file.Ino, file.Granted, answer.AsSpan(ByteCount..replyBytes)), answer[..replyBytes]);
            case ControlFunction.CheckTicket:
                return Done(_tickets.Check(input.Span));
            case ControlFunction.MapSid when Sid.Take(input.Span).IsEmpty:
                return NtStatus.InvalidParameter;
            case ControlFunction.MapSid:
                var (uid, gid) = ids.Value.OwnIdsOf(Sid.Take(input.Span));
                BinaryPrimitives.WriteUInt64LittleEndian(answer, uid | ((ulong)gid << 32));
                return answer[..ByteCount];
            case ControlFunction.MapId:
                return MapId(input.Span, answer.AsSpan(..replyBytes));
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
                // The caller may list the links of its open file only.
                BinaryPrimitives.WriteUInt64LittleEndian(memory.Span, file.Ino);
                request = ArchiveRequest.GetReferringEntries;
                break;
            default:
                return NtStatus.InvalidDeviceRequest;
        }

        var archive = new ArchiveInterface(_fs, CachesFor(file));
        var (error, count) = await archive.HandleAsync(
            (uint)request, file.Ino, 0, new ControlCaller(file, memory, replyBytes - ByteCount), cancellationToken);
        file.LastError = ErrnoMap.Of(error);
        BinaryPrimitives.WriteInt64LittleEndian(answer, count);
        return new NtResult<byte[]>(StatusMap.Of(error), answer[..replyBytes]);
    }

    private NtResult<byte[]> MapId(ReadOnlySpan<byte> input, Span<byte> reply)
    {
        if (input.Length != 2 * sizeof(uint))
            return NtStatus.InvalidParameter;
        uint id = BinaryPrimitives.ReadUInt32LittleEndian(input);
        byte[] sid = input[sizeof(uint)] == 0 ? ids.Value.SidOfUser(id) : ids.Value.SidOfGroup(id);
        return sid.AsSpan().TryCopyTo(reply[ByteCount..])
            ? reply[..(ByteCount + sid.Length)].ToArray()
            : NtStatus.BufferTooSmall;
    }

    // The output of calls that return only a status.
    private static NtResult<byte[]> Done(NtStatus status) => new(status, new byte[ByteCount]);

    // Get and set share one function and structure. The flag that selects set does not exist on Linux, so it is
    // removed.
    private static bool TakeFlag(Span<byte> attributes)
    {
        if (attributes.Length < AttributeFlagsOffset + sizeof(ulong))
            return false;
        var at = attributes[AttributeFlagsOffset..];
        ulong flags = BinaryPrimitives.ReadUInt64LittleEndian(at);
        BinaryPrimitives.WriteUInt64LittleEndian(at, flags & ~SetsAttributes);
        return (flags & SetsAttributes) != 0;
    }

    // The input is the inode number of the parent directory, followed by the name.
    private async ValueTask<NtStatus> AddLinkAsync(
        OpenFile file, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        if (input.Length <= sizeof(ulong) || input.Length % sizeof(char) != 0)
            return NtStatus.InvalidParameter;
        ulong directory = BinaryPrimitives.ReadUInt64LittleEndian(input.Span);
        string name = new(MemoryMarshal.Cast<byte, char>(input.Span[sizeof(ulong)..]));
        return await _hardLinks.LinkAsync(file, directory, name, cancellationToken);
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
        var error = await _fs.StoreXattrAsync(file.Ino, PinXattr, value, cancellationToken);
        if (error == FsError.None)
            CachesFor(file).DropAttributes(file.Ino);
        return StatusMap.Of(error);
    }

    // Files under retention are read-only and cannot be opened for writing. So administrators need only
    // FILE_WRITE_ATTRIBUTES.
    private static bool MaySteer(OpenFile file) =>
        (file.Granted & AccessRights.WriteData) != 0
        || (file.IsOfAdministrator && (file.Granted & AccessRights.WriteAttributes) != 0);

    // Each output record holds a byte offset, a length and flags.
    private async ValueTask<NtResult<byte[]>> ListRangesAsync(
        OpenFile file, byte[] answer, int replyBytes, CancellationToken cancellationToken)
    {
        if (replyBytes < ByteCount + RangeBytes)
            return NtStatus.BufferTooSmall;
        if ((file.Granted & AccessRights.ReadData) == 0)
            return NtStatus.AccessDenied;
        ulong offset = BinaryPrimitives.ReadUInt64LittleEndian(answer.AsSpan(ByteCount));
        ulong length = BinaryPrimitives.ReadUInt64LittleEndian(answer.AsSpan(ByteCount + sizeof(ulong)));
        var extents = new List<DataExtent>();
        int limit = (replyBytes - ByteCount) / RangeBytes;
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

    // The caller's rights come only from its open file. Only the first returnedBytes of the buffer are copied back.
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

using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Devices;

/// <summary>A disk, partition or image file, opened unbuffered.</summary>
/// <remarks>
/// <para>I/O is unbuffered, because a page cache would return stale data on a disk that several hosts share. If the
/// filesystem of an image file does not support that, <see cref="Note"/> says so.</para>
/// <para>I/O goes through <see cref="RandomAccess"/>: overlapped on Windows, and on dedicated threads
/// (<see cref="TransferThreads"/>) on Linux, which <see cref="Blocking"/> bypasses. A single-buffer request does not
/// allocate while no other is in flight; a test verifies this.</para>
/// <para>Opening and error mapping are OS-specific, in RawBlockDevice.Linux.cs and RawBlockDevice.Windows.cs. Both are
/// compiled on every OS.</para>
/// </remarks>
public sealed partial class RawBlockDevice : IBlockDevice, IAllocatedRanges
{
    /// <summary>The I/O alignment, which is also the largest supported sector size.</summary>
    internal const int Alignment = 4096;

    // IOV_MAX of Linux. More buffers than that are transferred one after the other.
    private const int MaxBuffersPerCall = 1024;

    private readonly SafeFileHandle _handle;
    private readonly TransferThreads? _threads;
    private readonly CoalescedTransfers _coalesced;
    private readonly bool _mayHaveHoles;
    private volatile string? _lastIoError;
    private volatile string? _trouble;
    private volatile bool _wasDiskFull;
    private string? _unreportedFailure;

    private RawBlockDevice(
        string path, SafeFileHandle handle, long sizeBytes, DeviceOpenOptions options, bool isImage, string? note)
    {
        Name = path;
        SizeBytes = sizeBytes;
        IsWritable = options.Access == DeviceAccess.ReadWrite;
        IsDiscarding = IsWritable && (options.Discards ?? isImage) && CanDiscard(handle, isImage);
        IsImage = isImage;

        // Windows leaves FUA to the storage driver, which may ignore it.
        IsWriteThrough = OperatingSystem.IsLinux() && options.HasOtherWriters && !isImage;
        Note = note;
        _handle = handle;
        _mayHaveHoles = isImage;
        _coalesced = new CoalescedTransfers(ReadFullyAsync, WriteFullyAsync);
        Blocking = this;
        if (OperatingSystem.IsLinux())
        {
            _threads = new TransferThreads(path, note is null ? handle : null, IsWriteThrough, RunHere)
            {
                WriteFailed = NoteFailedWrite,
            };
            Blocking = new BlockingView(this);
        }
    }

    /// <inheritdoc/>
    public string Name { get; }

    /// <inheritdoc/>
    public long SizeBytes { get; private set; }

    /// <inheritdoc/>
    public bool IsWritable { get; }

    /// <inheritdoc/>
    public bool IsDiscarding { get; }

    /// <inheritdoc/>
    public bool IsWriteThrough { get; }

    /// <inheritdoc/>
    public bool KnowsHoles => _mayHaveHoles;

    /// <inheritdoc/>
    public IBlockDevice Blocking { get; }

    /// <summary>True for an image file, false for a disk or partition.</summary>
    public bool IsImage { get; }

    /// <summary>True when I/O bypasses the page cache.</summary>
    public bool IsDirect => Note is null;

    /// <summary>A message for the user that says why direct I/O is not used; otherwise null.</summary>
    public string? Note { get; }

    /// <summary>The cause of the last <see cref="FsError.Io"/>, or null if there was none. Thread-safe.</summary>
    public string? LastIoError => _lastIoError;

    /// <summary>Whether a request has failed because the disk that holds this image file was full.
    /// Thread-safe.</summary>
    public bool WasDiskFull => _wasDiskFull;

    /// <summary>Whether another handle on this host writes to the device without exclusion, as a cluster node does.
    /// Only on Linux can an exclusive open succeed in that case.</summary>
    public bool HasSharedWriter => OperatingSystem.IsLinux()
        && (LinuxDeviceMarks.Has(_handle, LinuxDeviceMarks.SharedWriter) || LinuxLoopAliases.HaveSharedWriter(_handle));

    /// <summary>Whether this shared writer's block device is open exclusively elsewhere: in another program, in the
    /// scoutfs kernel module, or in a cluster node whose container has its own /dev.</summary>
    public bool HasUnknownHolder => SharedClaim?.HasUnknownHolder == true;

    /// <summary>Receives the message of each failed read, on the thread that ran it. It must not block.</summary>
    public Action<string>? ReadFailed { get; set; }

    /// <summary>The handle, for queries. The device owns it.</summary>
    internal SafeFileHandle Handle => _handle;

    private LinuxSharedClaim? SharedClaim { get; init; }

    // Completed writes may be only in a volatile cache of the disk. Whatever makes a write fail, such as a reset of the
    // controller, may have emptied that cache, so the next flush fails even if the disk reports success.
    private bool HasVolatileWrites { get; init; }

    /// <summary>Like <c>LastIoError</c>, but reset to null by a successful flush. Thread-safe.</summary>
    public string? Trouble => _trouble;

    /// <summary>Concatenates the devices' current error messages, each preceded by a space. Thread-safe.</summary>
    public static string ErrorsOf(params IBlockDevice[] devices) => Join(devices, static device => device.Trouble);

    /// <summary>Concatenates the last I/O errors of newly opened devices, to explain an <see cref="FsError.Io"/>. The
    /// format is that of <see cref="ErrorsOf"/>.</summary>
    public static string ReasonOf(params IBlockDevice[] devices) => Join(devices, static device => device.LastIoError);

    /// <inheritdoc/>
    public ValueTask<FsError> ReadAsync(long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        var error = Check(offsetBytes, buffer.Span, isWrite: false, cancellationToken);
        if (error != FsError.None)
            return new(error);
        return _threads?.RunAsync(new(offsetBytes, Target: buffer)) ?? ReadFullyAsync(offsetBytes, buffer);
    }

    /// <inheritdoc/>
    public ValueTask<FsError> ReadAsync(
        long offsetBytes, IReadOnlyList<Memory<byte>> buffers, CancellationToken cancellationToken)
    {
        var error = Check(offsetBytes, buffers, cancellationToken);
        if (error != FsError.None)
            return new(error);
        return _threads?.RunAsync(new(offsetBytes, Targets: buffers)) ?? _coalesced.ReadAsync(offsetBytes, buffers);
    }

    /// <inheritdoc/>
    public ValueTask<FsError> WriteAsync(
        long offsetBytes, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken)
    {
        var error = Check(offsetBytes, buffer.Span, isWrite: true, cancellationToken);
        if (error != FsError.None)
            return new(error);
        return _threads is null
            ? WriteFullyAsync(offsetBytes, buffer)
            : ChangeAsync(_threads, new(offsetBytes, Source: buffer));
    }

    /// <inheritdoc/>
    public ValueTask<FsError> WriteAsync(
        long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers, CancellationToken cancellationToken)
    {
        var error = Check(offsetBytes, buffers, cancellationToken);
        if (error != FsError.None)
            return new(error);
        return _threads is null
            ? _coalesced.WriteAsync(offsetBytes, buffers)
            : ChangeAsync(_threads, new(offsetBytes, Sources: buffers));
    }

    /// <inheritdoc/>
    public ValueTask<FsError> FlushAsync(CancellationToken cancellationToken)
    {
        if (!IsWritable)
            return new(FsError.ReadOnly);

        // A flush blocks until the disk completes it, and Windows has no asynchronous version.
        return _threads is null ? new(Task.Run(Flush, CancellationToken.None)) : ChangeAsync(_threads, default);
    }

    /// <inheritdoc/>
    public ValueTask<FsError> DiscardAsync(long offsetBytes, long byteCount, CancellationToken cancellationToken)
    {
        var error = Check(offsetBytes, byteCount, isWrite: true, cancellationToken);
        if (error != FsError.None || byteCount == 0)
            return new(error);
        return _threads is null
            ? new(Task.Run(() => DiscardHere(offsetBytes, byteCount), CancellationToken.None))
            : ChangeAsync(_threads, new(offsetBytes, DiscardBytes: byteCount));
    }

    /// <inheritdoc/>
    public bool TryFindAllocated(long fromBytes, out long startBytes, out long endBytes)
    {
        startBytes = fromBytes;
        endBytes = SizeBytes;
        if (fromBytes >= SizeBytes)
            return false;
        if (!_mayHaveHoles)
            return true;
        bool? found = OperatingSystem.IsWindows()
            ? FindAllocatedOnWindows(fromBytes, ref startBytes, ref endBytes)
            : FindAllocatedOnLinux(fromBytes, ref startBytes, ref endBytes);

        // If the filesystem cannot report holes, treat the whole range as data.
        if (found is null)
            (startBytes, endBytes, found) = (fromBytes, SizeBytes, true);
        startBytes = Math.Max(fromBytes, RoundDown(startBytes));
        endBytes = Math.Min(SizeBytes, RoundDown(endBytes + Alignment - 1));
        return found.Value && startBytes < endBytes;
    }

    /// <summary>Checks for a setting of the operating system that puts the device's data at risk without stopping its
    /// use. May block on a disk that does not respond. Not thread-safe.</summary>
    /// <returns>A warning that says what to do, or null.</returns>
    public string? FindWarning() => OperatingSystem.IsWindows() && IsWritable && !IsImage ? WarningOnWindows() : null;

    /// <summary>Closes the device. Does not flush: a volume's writer decides what has to be durable.</summary>
    public ValueTask DisposeAsync()
    {
        SharedClaim?.Dispose();
        _handle.Dispose();
        return ValueTask.CompletedTask;
    }

    internal static DeviceOpenResult Open(string path, DeviceOpenOptions options) =>
        OperatingSystem.IsWindows() ? OpenOnWindows(path, options)
        : OperatingSystem.IsLinux() ? OpenOnLinux(path, options)
        : DeviceOpenResult.Failed(
            FsError.Unsupported, $"{path} cannot be opened: only Linux and Windows are supported.");

    internal static DeviceOpenResult SectorsTooLarge(string path, long sectorBytes) => DeviceOpenResult.Failed(
        FsError.Misaligned,
        $"{path} has sectors of {sectorBytes} bytes; at most {Alignment} are supported, the size of the volume's small "
        + "blocks. Choose another device.");

    private static long RoundDown(long bytes) => bytes / Alignment * Alignment;

    private static string Join(IBlockDevice[] devices, Func<RawBlockDevice, string?> message) =>
        string.Concat(devices.OfType<RawBlockDevice>().Select(message).OfType<string>().Select(text => " " + text));

    private static DeviceOpenResult TooSmall(string path, long sizeBytes) => DeviceOpenResult.Failed(
        FsError.TooSmall, $"{path} has {sizeBytes} bytes, less than one block of {Alignment}. Choose a larger device.");

    /// <summary>The exceptions that .NET throws for a failed system call. Any other is a bug and propagates.</summary>
    private static bool IsDeviceFailure(Exception e) =>
        e is IOException or UnauthorizedAccessException or ArgumentOutOfRangeException or OperationCanceledException;

    /// <summary>Checks the arguments of a request.</summary>
    internal FsError Check(
        long offsetBytes, ReadOnlySpan<byte> buffer, bool isWrite, CancellationToken cancellationToken)
    {
        var error = Check(offsetBytes, buffer.Length, isWrite, cancellationToken);
        return error == FsError.None && !IsAligned(buffer) ? FsError.Misaligned : error;
    }

    /// <summary>Checks the arguments of a request.</summary>
    internal FsError Check(long offsetBytes, IReadOnlyList<Memory<byte>> buffers, CancellationToken cancellationToken)
    {
        long totalBytes = 0;
        bool isAligned = true;
        for (int i = 0; i < buffers.Count; i++)
        {
            totalBytes += buffers[i].Length;
            isAligned &= buffers[i].Length % Alignment == 0 && IsAligned(buffers[i].Span);
        }

        var error = Check(offsetBytes, totalBytes, isWrite: false, cancellationToken);
        return error == FsError.None && !isAligned ? FsError.Misaligned : error;
    }

    /// <summary>Checks the arguments of a request.</summary>
    internal FsError Check(
        long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers, CancellationToken cancellationToken)
    {
        long totalBytes = 0;
        bool isAligned = true;
        for (int i = 0; i < buffers.Count; i++)
        {
            totalBytes += buffers[i].Length;
            isAligned &= buffers[i].Length % Alignment == 0 && IsAligned(buffers[i].Span);
        }

        var error = Check(offsetBytes, totalBytes, isWrite: true, cancellationToken);
        return error == FsError.None && !isAligned ? FsError.Misaligned : error;
    }

    private FsError Check(long offsetBytes, long lengthBytes, bool isWrite, CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested)
            return FsError.Cancelled;
        if (isWrite && !IsWritable)
            return FsError.ReadOnly;
        if (offsetBytes % Alignment != 0 || lengthBytes % Alignment != 0)
            return FsError.Misaligned;
        if (offsetBytes < 0 || lengthBytes > SizeBytes - offsetBytes)
            return FsError.OutOfRange;

        // Writing to a truncated file would extend it again and hide the lost range behind zeros.
        return isWrite && (IsImage ? FindLoss() : _loss) is { } loss ? Fail("write", offsetBytes, loss) : FsError.None;
    }

    /// <summary>
    /// Buffered handles accept any address. An unpinned array may move before the I/O starts; the kernel then rejects
    /// it, which is reported as an I/O error.
    /// </summary>
    private unsafe bool IsAligned(ReadOnlySpan<byte> buffer)
    {
        fixed (byte* address = buffer)
            return !IsDirect || (nuint)address % Alignment == 0;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<FsError> ReadFullyAsync(long offsetBytes, Memory<byte> buffer)
    {
        try
        {
            while (!buffer.IsEmpty)
            {
                int got = await RandomAccess.ReadAsync(_handle, buffer, offsetBytes, CancellationToken.None);
                if (got == 0)
                    return FailAtEnd(offsetBytes);
                offsetBytes += got;
                buffer = buffer[got..];
            }

            return FsError.None;
        }
        catch (Exception e) when (IsDeviceFailure(e))
        {
            return FailRead(offsetBytes, e);
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<FsError> WriteFullyAsync(long offsetBytes, ReadOnlyMemory<byte> buffer)
    {
        try
        {
            // RandomAccess continues short writes itself.
            await RandomAccess.WriteAsync(_handle, buffer, offsetBytes, CancellationToken.None);
            return FsError.None;
        }
        catch (Exception e) when (IsDeviceFailure(e))
        {
            return Fail("write", offsetBytes, e);
        }
    }

    private static bool CanDiscard(SafeFileHandle handle, bool isImage) =>
        !OperatingSystem.IsWindows() || CanDiscardOnWindows(handle, isImage);

    private FsError DiscardHere(long offsetBytes, long byteCount) => OperatingSystem.IsWindows()
        ? DiscardOnWindows(offsetBytes, byteCount)
        : DiscardOnLinux(offsetBytes, byteCount);

    private FsError Flush()
    {
        try
        {
            if (!OperatingSystem.IsLinux())
                RandomAccess.FlushToDisk(_handle);
            else if (FlushOnLinux() is var error and not FsError.None)
                return error;

            // On Windows the length query may go to the disk, so it is left to the mount's periodic check.
            if ((IsImage || OperatingSystem.IsLinux() ? FindLoss() : _loss) is { } loss)
                return Fail("flush", 0, loss);
            if (Interlocked.Exchange(ref _unreportedFailure, null) is { } cause)
                return Fail("flush", 0, $"its write cache may have lost data, because a write failed ({cause})");
            _trouble = null;
            return FsError.None;
        }
        catch (Exception e) when (IsDeviceFailure(e))
        {
            return Fail("flush", 0, e);
        }
    }

    private FsError Fail(string verb, long offsetBytes, Exception failure)
    {
        if (IsReservationConflict(failure))
            return FailReserved(verb, offsetBytes);
        return Fail(verb, offsetBytes, ErrorNumberOf(failure), failure.Message);
    }

    private FsError FailRead(long offsetBytes, Exception failure)
    {
        RecordError(ErrorNumberOf(failure));
        return Fail("read", offsetBytes, failure.Message);
    }

    private FsError Fail(string verb, long offsetBytes, int error, string? reason = null)
    {
        RecordError(error);
        if (verb == "write")
            NoteFailedWrite(error);
        if (!IsImage || !IsFullBelow(error))
            return Fail(verb, offsetBytes, reason ?? ErrorText(error));
        _wasDiskFull = true;
        return Fail(verb, offsetBytes, "the disk that holds this file is full; free some space on it");
    }

    private void NoteFailedWrite(int error)
    {
        if (HasVolatileWrites && !IsFullBelow(error))
            Volatile.Write(ref _unreportedFailure, ErrorText(error));
    }

    // ENOSPC and EDQUOT, ERROR_DISK_FULL and ERROR_HANDLE_DISK_FULL.
    private static bool IsFullBelow(int error) => OperatingSystem.IsWindows() ? error is 112 or 39 : error is 28 or 122;

    private FsError FailAtEnd(long offsetBytes) =>
        Fail("read", offsetBytes, "the device ends there; it was made smaller while it was open");

    private FsError Fail(string verb, long offsetBytes, string reason)
    {
        string message = $"Cannot {verb} {Name} at byte {offsetBytes}: {reason.TrimEnd('.')}.";
        _trouble = _lastIoError = message;
        if (verb == "read")
            ReadFailed?.Invoke(message);
        return FsError.Io;
    }
}

using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using Google.Protobuf;
using Microsoft.Win32.SafeHandles;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Grpc.Archive;
using ScoutFs.Driver;
using ScoutFs.Platform.Linux;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Archive.Calls;

/// <summary>Implements the archive calls as ioctls, on any scoutfs mount on Linux (FUSE or kernel module).</summary>
/// <remarks>The ioctls can block for a long time, so they run on the thread pool. Cancellation abandons them.</remarks>
internal sealed class KernelArchiveFile : IArchiveFile
{
    private const int BatchEntries = 4096;
    private const int PieceBytes = 1 << 16;

    private readonly string _path;
    private readonly SafeFileHandle _handle;

    private KernelArchiveFile(string path, SafeFileHandle handle)
    {
        _path = path;
        _handle = handle;
    }

    /// <summary>The descriptor, for other system calls.</summary>
    public SafeFileHandle Handle => _handle;

    /// <summary>Opens a file or directory.</summary>
    /// <exception cref="ArchiveCallException">It cannot be opened.</exception>
    public static KernelArchiveFile Open(string path, bool isWriting) =>
        new(path, KernelCalls.Open(path, isWriting));

    /// <inheritdoc/>
    public async Task<bool> MayHaveLinuxNodesAsync(CancellationToken cancellationToken)
    {
        return await LinuxNodesText.MayBeMountedAsync(
            (await GetVolumeAsync(cancellationToken)).Fsid,
            async name => await RunAsync(() => Read(name), cancellationToken));

        byte[] Read(string name)
        {
            byte[] value = new byte[PieceBytes];
            nint bytes = FindMountPoint() is { } root
                ? ImportNative.GetLinkXattr(
                    Encoding.UTF8.GetBytes(root + '\0'), Encoding.UTF8.GetBytes(name + '\0'), value, value.Length)
                : 0;
            return value[..Math.Max((int)bytes, 0)];
        }
    }

    /// <inheritdoc/>
    public Task<VolumeState> GetVolumeAsync(CancellationToken cancellationToken) => RunAsync(
        () =>
        {
            var status = default(ArchiveStatFsMore);
            _ = Make(ArchiveRequest.StatFsMore, ref status);
            return new VolumeState
            {
                Fsid = status.Fsid,
                Rid = status.Rid,
                CommittedSeq = status.CommittedSeq,
                TotalMetaBlocks = status.TotalMetaBlocks,
                TotalDataBlocks = status.TotalDataBlocks,
                ReservedMetaBlocks = status.ReservedMetaBlocks,
            };
        },
        cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<Allocator>> ListAllocatorsAsync(CancellationToken cancellationToken) =>
        RunAsync<IReadOnlyList<Allocator>>(
            () =>
            {
                for (int capacity = BatchEntries; ; capacity *= 4)
                {
                    byte[] buffer = KernelCalls.MakeBuffer(capacity * Disk.SizeOf<ArchiveAllocDetailEntry>());
                    var detail = new ArchiveAllocDetail
                    {
                        Entries = KernelCalls.AddressOf(buffer),
                        EntryCount = (ulong)capacity,
                    };
                    try
                    {
                        int count = Make(ArchiveRequest.AllocDetail, ref detail, buffer);
                        return ReadAll<ArchiveAllocDetailEntry, Allocator>(buffer, count, static entry => new Allocator
                        {
                            Id = entry.Id,
                            Blocks = entry.Blocks,
                            IsMeta = (entry.Flags & ArchiveAllocDetailEntry.IsMeta) != 0,
                            IsAvailable = (entry.Flags & ArchiveAllocDetailEntry.IsAvailable) != 0,
                        });
                    }
                    catch (ArchiveCallException exception) when (exception.Errno == CliErrno.Overflow)
                    {
                        // The volume has more allocators than fit. Retry with a larger buffer.
                    }
                }
            },
            cancellationToken);

    /// <inheritdoc/>
    public Task ResizeAsync(ulong totalMetaBlocks, ulong totalDataBlocks, CancellationToken cancellationToken) =>
        ChangeAsync(
            ArchiveRequest.ResizeDevices,
            new ArchiveResizeDevices { TotalMetaBlocks = totalMetaBlocks, TotalDataBlocks = totalDataBlocks },
            cancellationToken);

    /// <inheritdoc/>
    public Task<FileState> GetStateAsync(CancellationToken cancellationToken) => RunAsync(
        () =>
        {
            var stat = default(ArchiveStatMore);
            _ = Make(ArchiveRequest.StatMore, ref stat);
            return new FileState
            {
                MetaSeq = stat.MetaSeq,
                DataSeq = stat.DataSeq,
                DataVersion = stat.DataVersion,
                OnlineBlocks = stat.OnlineBlocks,
                OfflineBlocks = stat.OfflineBlocks,
                Crtime = new Time { Seconds = (long)stat.CrtimeSec, Nanoseconds = stat.CrtimeNsec },
            };
        },
        cancellationToken);

    /// <inheritdoc/>
    public async Task<FileState> GetStateOfAsync(string name, CancellationToken cancellationToken)
    {
        using var file = Open(Path.Combine(_path, name), isWriting: false);
        return await file.GetStateAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public Task<FileState> GetAttributesAsync(ArchiveFields fields, CancellationToken cancellationToken) => RunAsync(
        () =>
        {
            var attributes = new ArchiveAttrX { Mask = (ulong)fields };
            _ = Make(ArchiveRequest.GetAttrX, ref attributes);
            return new FileState
            {
                MetaSeq = attributes.MetaSeq,
                DataSeq = attributes.DataSeq,
                DataVersion = attributes.DataVersion,
                OnlineBlocks = attributes.OnlineBlocks,
                OfflineBlocks = attributes.OfflineBlocks,
                Ctime = new Time { Seconds = (long)attributes.CtimeSec, Nanoseconds = attributes.CtimeNsec },
                Crtime = new Time { Seconds = (long)attributes.CrtimeSec, Nanoseconds = attributes.CrtimeNsec },
                Size = attributes.Size,
                IsRetained = (attributes.Bits & ArchiveAttrX.Retention) != 0,
                ProjectId = attributes.Project,
            };
        },
        cancellationToken);

    /// <inheritdoc/>
    public Task SetAttributesAsync(SetFileRequest changes, CancellationToken cancellationToken)
    {
        var fields = (changes.HasDataVersion ? ArchiveFields.DataVersion : 0)
            | (changes.HasSize ? ArchiveFields.Size : 0)
            | (changes.Ctime is not null ? ArchiveFields.Ctime : 0)
            | (changes.Crtime is not null ? ArchiveFields.Crtime : 0)
            | (changes.HasIsRetained ? ArchiveFields.Retention : 0)
            | (changes.HasProjectId ? ArchiveFields.Project : 0);
        return ChangeAsync(
            ArchiveRequest.SetAttrX,
            new ArchiveAttrX
            {
                Mask = (ulong)fields,
                Flags = changes.IsOffline ? ArchiveAttrX.SizeOffline : 0,
                DataVersion = changes.DataVersion,
                Size = changes.Size,
                CtimeSec = (ulong)(changes.Ctime?.Seconds ?? 0),
                CtimeNsec = changes.Ctime?.Nanoseconds ?? 0,
                CrtimeSec = (ulong)(changes.Crtime?.Seconds ?? 0),
                CrtimeNsec = changes.Crtime?.Nanoseconds ?? 0,
                Bits = changes.IsRetained ? ArchiveAttrX.Retention : 0,
                Project = changes.ProjectId,
            },
            cancellationToken);
    }

    /// <inheritdoc/>
    public Task RestoreAsync(
        ulong dataVersion, ulong size, bool isOffline, Time ctime, Time crtime, CancellationToken cancellationToken) =>
        ChangeAsync(
            ArchiveRequest.SetAttrMore,
            new ArchiveSetAttrMore
            {
                DataVersion = dataVersion,
                Size = size,
                Flags = isOffline ? ArchiveSetAttrMore.Offline : 0,
                CtimeSec = (ulong)ctime.Seconds,
                CtimeNsec = ctime.Nanoseconds,
                CrtimeSec = (ulong)crtime.Seconds,
                CrtimeNsec = crtime.Nanoseconds,
            },
            cancellationToken);

    /// <inheritdoc/>
    public Task ReleaseAsync(ulong dataVersion, ulong offset, ulong length, CancellationToken cancellationToken) =>
        ChangeAsync(
            ArchiveRequest.Release,
            new ArchiveRelease { Offset = offset, Length = length, DataVersion = dataVersion },
            cancellationToken);

    /// <inheritdoc/>
    public Task<int> StageAsync(
        ulong dataVersion, ulong offset, ReadOnlyMemory<byte> contents, CancellationToken cancellationToken)
    {
        byte[] buffer = KernelCalls.MakeBuffer(contents.Length);
        contents.CopyTo(buffer);
        var stage = new ArchiveStage
        {
            DataVersion = dataVersion,
            Buffer = KernelCalls.AddressOf(buffer),
            Offset = offset,
            Length = contents.Length,
        };
        return RunAsync(() => Make(ArchiveRequest.Stage, ref stage, buffer), cancellationToken);
    }

    /// <inheritdoc/>
    public Task PunchOfflineAsync(
        ulong dataVersion, ulong offset, ulong length, CancellationToken cancellationToken) => ChangeAsync(
        ArchiveRequest.PunchOffline,
        new ArchivePunchOffline { Offset = offset, Length = length, DataVersion = dataVersion },
        cancellationToken);

    /// <inheritdoc/>
    public Task MoveBlocksAsync(
        IArchiveFile from, ulong fromOffset, ulong length, ulong toOffset, CancellationToken cancellationToken)
    {
        if (from is not KernelArchiveFile source)
            throw new ArchiveCallException(CliErrno.OtherDevice, "The files are on different volumes. Copy instead.");
        return RunAsync(
            () =>
            {
                var move = new ArchiveMoveBlocks
                {
                    FromHandle = (ulong)source._handle.DangerousGetHandle(),
                    FromOffset = fromOffset,
                    Length = length,
                    ToOffset = toOffset,
                };
                int result = Make(ArchiveRequest.MoveBlocks, ref move);
                GC.KeepAlive(source);
                return result;
            },
            cancellationToken);
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<Extent> ListExtentsAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        List<Extent>? extents = null;
        try
        {
            extents = await RunAsync(() => KernelExtents.List(_handle, 0), cancellationToken);
        }
        catch (ArchiveCallException exception)
            when (exception.Errno is CliErrno.NotSupported or CliErrno.NotTty)
        {
            // FUSE does not support FIEMAP. Fall back to the admin socket.
        }

        if (extents is null)
        {
            using var node = await NodeArchiveFile.TryOpenAsync(_path, cancellationToken)
                ?? throw new ArchiveCallException(
                    CliErrno.NotSupported, "The filesystem does not support FIEMAP, and no scoutfsd is reachable.");
            await foreach (var extent in node.ListExtentsAsync(cancellationToken))
                yield return extent;
            yield break;
        }

        while (extents.Count > 0)
        {
            foreach (var extent in extents)
                yield return extent;
            var last = extents[^1];
            if (last.IsLast)
                yield break;
            extents = await RunAsync(() => KernelExtents.List(_handle, last.Offset + last.Length), cancellationToken);
        }
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<InodePlace> WalkInodesAsync(
        InodeIndex index, InodePlace first, InodePlace last, CancellationToken cancellationToken)
    {
        var walk = new ArchiveWalkInodes
        {
            First = new ArchiveInodeEntry { Major = first.Seq, Ino = first.Ino },
            Last = new ArchiveInodeEntry { Major = last.Seq, Ino = last.Ino, Minor = uint.MaxValue },
            EntryCount = BatchEntries,
            Index = index == InodeIndex.MetaSeq ? (byte)0 : (byte)1,
        };
        return ListAsync<ArchiveInodeEntry, InodePlace>(
            buffer =>
            {
                walk.Entries = KernelCalls.AddressOf(buffer);
                return Make(ArchiveRequest.WalkInodes, ref walk, buffer);
            },
            static entry => new InodePlace { Seq = entry.Major, Ino = entry.Ino },
            place =>
            {
                (ulong seq, ulong ino) = Next(place.Seq, place.Ino);
                walk.First = new ArchiveInodeEntry { Major = seq, Ino = ino };
                return (seq, ino).CompareTo((last.Seq, last.Ino)) <= 0;
            },
            cancellationToken);
    }

    /// <inheritdoc/>
    public Task<IReadOnlyList<ulong>> ListInodesAsync(ulong firstIno, CancellationToken cancellationToken) =>
        RunAsync<IReadOnlyList<ulong>>(
            () =>
            {
                byte[] buffer = KernelCalls.MakeBuffer(BatchEntries * sizeof(ulong));
                var wanted = new ArchiveGetAllocatedInos
                {
                    StartIno = firstIno,
                    Inos = KernelCalls.AddressOf(buffer),
                    InosBytes = (ulong)buffer.Length,
                };
                int count = Make(ArchiveRequest.GetAllocatedInos, ref wanted, buffer);
                return ReadAll<ulong, ulong>(buffer, count, static ino => ino);
            },
            cancellationToken);

    /// <inheritdoc/>
    public async IAsyncEnumerable<Link> ListLinksAsync(
        ulong ino, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        byte[] buffer = KernelCalls.MakeBuffer(PieceBytes);
        var wanted = new ArchiveGetReferringEntries
        {
            Ino = ino,
            Entries = KernelCalls.AddressOf(buffer),
            EntriesBytes = (ulong)buffer.Length,
        };
        int count;
        do
        {
            count = await RunAsync(
                () => Make(ArchiveRequest.GetReferringEntries, ref wanted, buffer), cancellationToken);
            for (int i = 0, at = 0; i < count; i++)
            {
                var entry = ArchiveCall.ToStructure<ArchiveReferringEntry>(buffer.AsSpan(at));
                yield return new Link
                {
                    DirectoryIno = entry.Directory,
                    Position = entry.Pos,
                    Type = entry.Type,
                    Name = ByteString.CopyFrom(buffer, at + ArchiveReferringEntry.NameOffset, entry.NameBytes),
                };
                if ((entry.Flags & ArchiveReferringEntry.IsLast) != 0)
                    yield break;
                (wanted.Directory, wanted.Pos) = Next(entry.Directory, entry.Pos);
                at += entry.EntryBytes;
            }
        }
        while (count > 0);
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<string> ListPathsAsync(
        ulong ino, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        byte[] buffer = KernelCalls.MakeBuffer(ushort.MaxValue);
        var wanted = new ArchiveInoPath
        {
            Ino = ino,
            Result = KernelCalls.AddressOf(buffer),
            ResultBytes = ushort.MaxValue,
        };
        while (true)
        {
            try
            {
                _ = await RunAsync(() => Make(ArchiveRequest.InoPath, ref wanted, buffer), cancellationToken);
            }
            catch (ArchiveCallException exception) when (exception.Errno == CliErrno.NoEntry)
            {
                // ENOENT ends the list.
                yield break;
            }

            var head = ArchiveCall.ToStructure<ArchiveInoPathResult>(buffer);
            yield return NameText.Decode(
                buffer.AsSpan(Disk.SizeOf<ArchiveInoPathResult>(), Math.Max(0, head.PathBytes - 1)));
            (wanted.Directory, wanted.Pos) = Next(head.Directory, head.Pos);
        }
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<ulong> SearchXattrsAsync(string name, CancellationToken cancellationToken)
    {
        _ = NameText.TryEncode(name, out byte[] bytes);
        byte[] nameBuffer = KernelCalls.MakeBuffer(Math.Max(1, bytes.Length));
        bytes.CopyTo(nameBuffer, 0);
        var search = new ArchiveSearchXattrs
        {
            LastIno = ulong.MaxValue,
            Name = KernelCalls.AddressOf(nameBuffer),
            NameBytes = (ushort)Math.Min(bytes.Length, ushort.MaxValue),
            InoCount = BatchEntries,
        };
        return ListAsync<ulong, ulong>(
            buffer =>
            {
                search.Inos = KernelCalls.AddressOf(buffer);
                int count = Make(ArchiveRequest.SearchXattrs, ref search, buffer);
                GC.KeepAlive(nameBuffer);
                return count;
            },
            static ino => ino,
            ino =>
            {
                search.NextIno = ino + 1;
                return ino != ulong.MaxValue && (search.OutputFlags & ArchiveSearchXattrs.IsEnd) == 0;
            },
            cancellationToken);
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<string> ListHiddenXattrsAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        byte[] buffer = KernelCalls.MakeBuffer(PieceBytes);
        var wanted = new ArchiveListXattrHidden
        {
            Buffer = KernelCalls.AddressOf(buffer),
            BufferBytes = (uint)buffer.Length,
        };
        while (await RunAsync(() => Make(ArchiveRequest.ListXattrHidden, ref wanted, buffer), cancellationToken)
            is var used and > 0)
        {
            for (int at = 0; at < used;)
            {
                int length = Array.IndexOf(buffer, (byte)0, at, used - at) - at;
                yield return NameText.Decode(buffer.AsSpan(at, length));
                at += length + 1;
            }
        }
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<Total> ListTotalsAsync(CancellationToken cancellationToken)
    {
        var wanted = default(ArchiveReadXattrTotals);
        return ListAsync<ArchiveXattrTotal, Total>(
            buffer =>
            {
                wanted.Totals = KernelCalls.AddressOf(buffer);
                wanted.TotalsBytes = (ulong)buffer.Length;
                return Make(ArchiveRequest.ReadXattrTotals, ref wanted, buffer);
            },
            static entry => new Total
            {
                Name = { entry.Name[0], entry.Name[1], entry.Name[2] },
                Sum = (long)entry.Total,
                Count = (long)entry.Count,
            },
            total =>
            {
                (ulong b, ulong c) = Next(total.Name[1], total.Name[2]);
                bool isCarried = b == 0 && c == 0;
                wanted.Name[0] = isCarried ? total.Name[0] + 1 : total.Name[0];
                (wanted.Name[1], wanted.Name[2]) = (b, c);
                return !isCarried || total.Name[0] != ulong.MaxValue;
            },
            cancellationToken);
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<XattrIndexPlace> ListXattrIndexAsync(
        XattrIndexPlace first, XattrIndexPlace last, CancellationToken cancellationToken)
    {
        var wanted = new ArchiveReadXattrIndex
        {
            First = ToEntry(first),
            Last = ToEntry(last),
            EntryCount = BatchEntries,
        };
        return ListAsync<ArchiveXattrIndexEntry, XattrIndexPlace>(
            buffer =>
            {
                wanted.Entries = KernelCalls.AddressOf(buffer);
                return Make(ArchiveRequest.ReadXattrIndex, ref wanted, buffer);
            },
            static entry => new XattrIndexPlace { Major = entry.Major, Minor = entry.Minor, Ino = entry.Ino },
            place =>
            {
                (ulong minor, ulong ino) = Next(place.Minor, place.Ino);
                uint major = minor == 0 && ino == 0 ? place.Major + 1 : place.Major;
                wanted.First = new ArchiveXattrIndexEntry { Major = (byte)major, Minor = minor, Ino = ino };
                return (major, minor, ino).CompareTo((last.Major, last.Minor, last.Ino)) <= 0;
            },
            cancellationToken);
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<QuotaRule> ListQuotaRulesAsync(CancellationToken cancellationToken)
    {
        var wanted = new ArchiveGetQuotaRules { RuleCount = BatchEntries };
        return ListAsync<ArchiveQuotaRule, QuotaRule>(
            buffer =>
            {
                wanted.Rules = KernelCalls.AddressOf(buffer);
                return Make(ArchiveRequest.GetQuotaRules, ref wanted, buffer);
            },
            static rule => KernelQuotaRule.Format(rule),
            static _ => true,
            cancellationToken);
    }

    /// <inheritdoc/>
    public Task ChangeQuotaRuleAsync(QuotaRule rule, bool isAdded, CancellationToken cancellationToken) => ChangeAsync(
        isAdded ? ArchiveRequest.AddQuotaRule : ArchiveRequest.DelQuotaRule,
        KernelQuotaRule.Parse(rule),
        cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<WaitingBlock> ListWaitingAsync(
        ulong afterIno, ulong afterBlock, CancellationToken cancellationToken)
    {
        var wanted = new ArchiveDataWaiting
        {
            AfterIno = afterIno,
            AfterBlock = afterBlock,
            EntryCount = BatchEntries,
        };
        return ListAsync<ArchiveDataWaitingEntry, WaitingBlock>(
            buffer =>
            {
                wanted.Entries = KernelCalls.AddressOf(buffer);
                return Make(ArchiveRequest.DataWaiting, ref wanted, buffer);
            },
            static entry => new WaitingBlock(entry.Ino, entry.Block, (int)(entry.Ops & byte.MaxValue)),
            waiting =>
            {
                (wanted.AfterIno, wanted.AfterBlock) = (waiting.Ino, waiting.Block);
                return true;
            },
            cancellationToken);
    }

    /// <inheritdoc/>
    public Task<int> FailWaitingAsync(
        ulong ino,
        ulong dataVersion,
        ulong offset,
        ulong length,
        WaitingOperation operation,
        int errno,
        CancellationToken cancellationToken)
    {
        var fail = new ArchiveDataWaitErr
        {
            Ino = ino,
            DataVersion = dataVersion,
            Offset = offset,
            Length = length,
            Ops = (ulong)operation,
            Error = -errno,
        };
        return RunAsync(() => Make(ArchiveRequest.DataWaitErr, ref fail), cancellationToken);
    }

    /// <inheritdoc/>
    public void Dispose() => _handle.Dispose();

    private string? FindMountPoint()
    {
        try
        {
            string path = MountPointPath.Resolve(_path);
            return File.ReadLines("/proc/self/mountinfo").Select(static line => MountLine.TryParse(line)?.Path)
                .Where(mount => mount is not null && MountPointPath.Below(mount, path) is not null)
                .MaxBy(static mount => mount!.Length);
        }
        catch (IOException)
        {
            return null;
        }
    }

    private static Task<T> RunAsync<T>(Func<T> call, CancellationToken cancellationToken) =>
        Task.Run(call, cancellationToken).WaitAsync(cancellationToken);

    private static (ulong High, ulong Low) Next(ulong high, ulong low) =>
        low == ulong.MaxValue ? (high + 1, 0) : (high, low + 1);

    private static ArchiveXattrIndexEntry ToEntry(XattrIndexPlace place) =>
        new() { Major = (byte)place.Major, Minor = place.Minor, Ino = place.Ino };

    private static List<TTo> ReadAll<TFrom, TTo>(byte[] buffer, int count, Func<TFrom, TTo> convert)
        where TFrom : unmanaged
    {
        int entryBytes = Disk.SizeOf<TFrom>();
        return [.. Enumerable.Range(0, count).Select(
            i => convert(ArchiveCall.ToStructure<TFrom>(buffer.AsSpan(i * entryBytes))))];
    }

    private Task<int> ChangeAsync<T>(ArchiveRequest request, T structure, CancellationToken cancellationToken)
        where T : unmanaged => RunAsync(() => Make(request, ref structure), cancellationToken);

    private int Make<T>(ArchiveRequest request, ref T structure, byte[]? buffer = null)
        where T : unmanaged => KernelCalls.Make(_handle, (uint)request, ref structure, buffer);

    // Repeats the ioctl until it returns no entries. advancePast moves the cursor past an entry; false ends the list.
    private static async IAsyncEnumerable<TTo> ListAsync<TFrom, TTo>(
        Func<byte[], int> fill,
        Func<TFrom, TTo> convert,
        Func<TTo, bool> advancePast,
        [EnumeratorCancellation] CancellationToken cancellationToken)
        where TFrom : unmanaged
    {
        byte[] buffer = KernelCalls.MakeBuffer(BatchEntries * Disk.SizeOf<TFrom>());
        while (true)
        {
            var entries = await RunAsync(() => ReadAll(buffer, fill(buffer), convert), cancellationToken);
            foreach (var entry in entries)
                yield return entry;
            if (entries.Count == 0 || !advancePast(entries[^1]))
                yield break;
        }
    }
}

using System;
using System.Collections.Generic;
using System.Linq;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Win32.SafeHandles;
using ScoutFs.AdminApi;
using ScoutFs.Platform.Linux;
using static ScoutFs.AdminApi.ModeBits;

namespace ScoutFs.Archiver.Explorer;

/// <summary>The archiver's end of a user's connection on Linux. An open descriptor that arrives on it vouches for the
/// ticket of its inode, and the kernel says which rights the user has. Not thread-safe.</summary>
internal sealed class PeerStream(Socket socket, string mountPoint) : NetworkStream(socket, ownsSocket: true)
{
    private const int GetFlags = 3;
    private const int PathOnly = 0x200000;

    // AT_STATX_DONT_SYNC: a file may be of a user's own FUSE filesystem, which need not answer.
    private const int DontSync = 0x4000;

    private readonly SocketPeer _peer = new(socket);
    private readonly Dictionary<ulong, uint> _rights = [];
    private int _count;
    private (uint Major, uint Minor)? _device;

    // Until the rights are taken, it keeps another mount from getting the device number.
    private SafeFileHandle? _kept;

    /// <summary>The user.</summary>
    public uint Uid => _peer.Uid;

    /// <summary>Its groups, beginning with the primary one.</summary>
    public IReadOnlyList<uint> Groups => _peer.Groups;

    /// <inheritdoc/>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (true)
        {
            var files = new List<SafeFileHandle>();
            int bytes = DescriptorPassing.Receive(Socket, buffer.Span, files);
            if (files.Count > 0)
                await InspectAsync(files);
            if (_count > VerbRequest.MaxTickets)
                return 0;
            if (bytes >= 0)
                return bytes;
            _ = await base.ReadAsync(Memory<byte>.Empty, cancellationToken);
        }
    }

    /// <summary>The rights that the descriptors of the last message prove for each ticket; null if there was none on
    /// the volume. Call it when the session is bound to its mount.</summary>
    public uint?[] TakeRights(IEnumerable<byte[]> tickets)
    {
        bool isSame = _device == FindDevice();
        uint?[] rights = [.. tickets.Select(ticket =>
            isSame && _rights.TryGetValue(FileTicket.InoOf(ticket), out uint found) ? found : (uint?)null)];
        _rights.Clear();
        _kept?.Dispose();
        (_count, _kept) = (0, null);
        return rights;
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        if (disposing)
            _kept?.Dispose();
        base.Dispose(disposing);
    }

    private (uint, uint)? FindDevice() =>
        UserTree.TryStat(mountPoint, DontSync, out var status) ? (status.FsMajor, status.FsMinor) : null;

    // The files are closed on the same thread, because close(2) can block too.
    private async Task InspectAsync(List<SafeFileHandle> files)
    {
        _count += files.Count;
        _device ??= FindDevice();
        try
        {
            await _peer.ImpersonateAsync(() => files.ForEach(file =>
            {
                if (Inspect(file) && _kept is null)
                    _kept = file;
                else
                    file.Dispose();
            }));
        }
        finally
        {
            files.FindAll(file => file != _kept).ForEach(file => file.Dispose());
        }
    }

    // Returns whether the file is on the volume.
    private bool Inspect(SafeFileHandle file)
    {
        if (Libc.GetStatus(file, [0], ImportNative.AtEmptyPath | DontSync, 0, out var status) != 0
            || (status.FsMajor, status.FsMinor) != _device
            || Libc.GetStatus(file, [0], ImportNative.AtEmptyPath, ImportNative.BasicStatus, out status) != 0)
            return false;

        // Neither O_PATH nor O_WRONLY needs the permission to read. Like utimensat(2), a pin or a release needs the
        // owner or the permission to write. Like an xattr, that of a sticky directory needs the owner.
        bool isReadable = (Libc.ControlFile(file, GetFlags, 0) & (PathOnly | ExportNative.OpenWriteOnly)) == 0;
        bool isWritable = (status.Mode & (TypeMask | Sticky)) != (DirectoryType | Sticky)
            && SocketPeer.HasAccess(file, SocketPeer.WriteAccess);
        bool isSearchable = (status.Mode & TypeMask) == DirectoryType && SocketPeer.HasAccess(file, Libc.ExecuteAccess);
        bool mayCreate = isSearchable && SocketPeer.HasAccess(file, SocketPeer.WriteAccess | Libc.ExecuteAccess);
        _rights[status.Ino] = (isReadable ? FileTicket.ReadData : 0)
            | (isWritable || status.Uid == Uid ? FileTicket.WriteAttributes : 0)
            | (isSearchable ? FileTicket.Traverse : 0)
            | (mayCreate ? FileTicket.AddEntries : 0);
        return true;
    }
}

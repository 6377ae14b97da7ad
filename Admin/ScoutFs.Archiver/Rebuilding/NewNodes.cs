using System.Runtime.InteropServices;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Cli.Offline.Export;
using ScoutFs.Cli.Offline.Import;
using ScoutFs.Volume.Offline;

namespace ScoutFs.Archiver.Rebuilding;

/// <summary>Makes files, directories and links in directories of a mounted volume that are known by inode number: no
/// path is too long, and no link on a way is followed. Any thread.</summary>
internal sealed class NewNodes
{
    private const uint PermissionMask = 0xfff;
    private const uint TypeMask = 0xf000;
    private const uint OwnerOnly = 0x180;
    private const uint OwnerOnlyDirectory = 0x1c0;

    private readonly string _mountPoint;

    /// <summary>Works on a mount.</summary>
    public NewNodes(string mountPoint) => _mountPoint = mountPoint;

    /// <summary>Makes a node that only its owner may use yet, or finds it.</summary>
    /// <param name="directory">Inode number of its directory.</param>
    /// <param name="name">Its name.</param>
    /// <param name="record">What it is.</param>
    /// <returns>Its inode number, and whether it is new.</returns>
    public (ulong Ino, bool IsNew) Make(ulong directory, string name, InodeRecord record)
    {
        using var parent = LinuxInode.Open(_mountPoint, directory, isNode: false);
        byte[] bytes = Encode(name);
        var inode = new InodeState { Ino = record.Ino, Mode = record.Mode };
        int result = inode switch
        {
            { IsDirectory: true } => ExportNative.MakeDirectoryAt(parent.Handle, bytes, OwnerOnlyDirectory),
            { IsSymbolicLink: true } => ExportNative.MakeSymlinkAt(
                Encode(RecordText.Decode(record.Target ?? "")), parent.Handle, bytes),
            _ => ExportNative.MakeNodeAt(
                parent.Handle, bytes, (record.Mode & TypeMask) | OwnerOnly, record.Device),
        };
        bool isNew = result == 0;
        if (!isNew && Marshal.GetLastPInvokeError() != ExportNative.ErrorExists)
            throw Failure("make", name);
        if (ImportNative.GetStatus(
            parent.Handle, bytes, ExportNative.AtNoFollow, ImportNative.BasicStatus, out var status) != 0)
            throw Failure("find", name);
        if (!isNew && inode.IsSymbolicLink)
        {
            using var link = LinuxInode.Open(_mountPoint, status.Ino, isNode: true);
            if (link.ReadLink() != RecordText.Decode(record.Target ?? ""))
                throw new VolumeCallException(VolumeFault.Refused, $"{name} exists, and leads elsewhere.");
        }

        return (status.Mode & TypeMask) == (record.Mode & TypeMask)
            ? (status.Ino, isNew)
            : throw new VolumeCallException(VolumeFault.Refused, $"{name} exists, and is something else.");
    }

    /// <summary>Gives an inode another name.</summary>
    public void Link(ulong firstDirectory, string firstName, ulong directory, string name)
    {
        using var first = LinuxInode.Open(_mountPoint, firstDirectory, isNode: false);
        using var parent = LinuxInode.Open(_mountPoint, directory, isNode: false);
        if (ExportNative.LinkAt(first.Handle, Encode(firstName), parent.Handle, Encode(name), 0) != 0
            && Marshal.GetLastPInvokeError() != ExportNative.ErrorExists)
            throw Failure("link", name);
    }

    /// <summary>Gives a node its owner and group.</summary>
    public void Own(ulong directory, string name, InodeRecord record)
    {
        using var parent = LinuxInode.Open(_mountPoint, directory, isNode: false);
        if (ExportNative.ChangeOwnerAt(
            parent.Handle, Encode(name), record.Uid, record.Gid, ExportNative.AtNoFollow) != 0)
            throw Failure("set the owner of", name);
    }

    /// <summary>Gives a node its mode and, last, its atime and mtime.</summary>
    public void Describe(ulong directory, string name, InodeRecord record)
    {
        var state = new InodeState { Ino = record.Ino, Mode = record.Mode };
        using var parent = LinuxInode.Open(_mountPoint, directory, isNode: false);
        byte[] bytes = Encode(name);
        if (!state.IsSymbolicLink
            && ExportNative.ChangeModeAt(parent.Handle, bytes, record.Mode & PermissionMask, 0) != 0)
            throw Failure("set the mode of", name);
        if (ExportNative.SetTimesAt(
            parent.Handle,
            bytes,
            [ToNative(record.Atime ?? record.Mtime), ToNative(record.Mtime)],
            ExportNative.AtNoFollow) != 0)
            throw Failure("set the times of", name);
    }

    private static ExportNative.NativeTime ToNative(RecordTime time) =>
        new() { Seconds = time.Seconds, Nanoseconds = time.Nanoseconds };

    private static byte[] Encode(string name) => NameText.TryEncode(name + '\0', out byte[] bytes)
        ? bytes
        : throw new VolumeCallException(VolumeFault.Refused, $"{name} is no name.");

    private static VolumeCallException Failure(string action, string name) => new(
        VolumeFault.Refused,
        $"Cannot {action} {name}: {Marshal.GetPInvokeErrorMessage(Marshal.GetLastPInvokeError())}.");
}

using System;
using System.Buffers.Binary;
using System.IO;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Security.Principal;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Platform.Windows;

namespace ScoutFs.Archiver.Explorer;

/// <summary>A drive's proof that a process had a file open, and with which rights. Windows checks a user's access when
/// the user's own process opens the file, so the archiver trusts neither a path nor a claimed identity.</summary>
internal static class FileTicket
{
    /// <summary>The length of a ticket.</summary>
    public const int Bytes = 56;

    /// <summary>FILE_READ_DATA.</summary>
    public const uint ReadData = 0x1;

    /// <summary>FILE_WRITE_ATTRIBUTES, which "attrib +P" needs too. Read-only files can be opened with it.</summary>
    public const uint WriteAttributes = 0x100;

    /// <summary>FILE_ADD_FILE and FILE_ADD_SUBDIRECTORY.</summary>
    public const uint AddEntries = 0x6;

    /// <summary>FILE_TRAVERSE: of a directory, the right to search it.</summary>
    public const uint Traverse = 0x20;

    /// <summary>The UID and GID of every account that has none of its own.</summary>
    public const uint Nobody = 65534;

    private const uint IssueCode = 0xa5c00000 + (4 * 0x80c);
    private const uint CheckCode = 0xa5c00000 + (4 * 0x80d);
    private const uint MapCode = 0xa5c00000 + (4 * 0x80e);
    private const uint MapIdCode = 0xa5c00000 + (4 * 0x80f);
    private const int CountBytes = sizeof(ulong);
    private const uint ShareAll = 7;
    private const uint OpenExisting = 3;
    private const uint BackupSemantics = 0x02000000;
    private const uint NoRecall = 0x00100000;
    private const int ErrorAccessDenied = 5;
    private const int ErrorFileOffline = 4350;

    /// <summary>The rights that a verb needs.</summary>
    public static uint RightsFor(Verb verb) => ReadData | verb switch
    {
        Verb.Release or Verb.Pin or Verb.Unpin or Verb.ReleaseUnpinned => WriteAttributes,
        Verb.History or Verb.Restore => Traverse,
        _ => 0,
    };

    /// <summary>The inode number in a ticket.</summary>
    public static ulong InoOf(byte[] ticket) => BinaryPrimitives.ReadUInt64LittleEndian(ticket);

    /// <summary>The rights in a ticket.</summary>
    public static uint RightsOf(byte[] ticket) => BinaryPrimitives.ReadUInt32LittleEndian(ticket.AsSpan(sizeof(ulong)));

    /// <summary>The ticket of a file on Linux, which only its descriptor makes valid: see <see cref="PeerStream"/>.
    /// </summary>
    public static byte[] Unsigned(ulong ino)
    {
        byte[] ticket = new byte[Bytes];
        BinaryPrimitives.WriteUInt64LittleEndian(ticket, ino);
        return ticket;
    }

    /// <summary>Opens a file or directory with some rights, and gets its ticket.</summary>
    /// <exception cref="IOException">It cannot be opened, or is not on a scoutfs volume.</exception>
    public static byte[] Issue(string path, uint rights)
    {
        using var file = Open(path, rights);
        if (file.IsInvalid)
        {
            string more = (rights & WriteAttributes) != 0 ? " and to write its attributes"
                : (rights & AddEntries) != 0 ? " and to create files and folders in it"
                : "";
            throw new IOException(Marshal.GetLastPInvokeError() switch
            {
                ErrorAccessDenied => $"Access is denied. You need permission to read it{more}.",
                ErrorFileOffline => "A program is waiting for its recall. Try again when that has finished.",
                _ => Marshal.GetLastPInvokeErrorMessage().TrimEnd(),
            });
        }

        byte[] output = new byte[CountBytes + Bytes];
        return Kernel32.DeviceIoControl(file, IssueCode, output, out int length) && length == output.Length
            ? output[CountBytes..]
            : throw new IOException("It is not on a ScoutFS drive.");
    }

    /// <summary>Asks a mount which tickets it has issued recently.</summary>
    /// <exception cref="IOException">The mount point cannot be opened.</exception>
    public static bool[] Check(string mountPoint, byte[][] tickets)
    {
        using var root = OpenRoot(mountPoint);
        byte[] output = new byte[CountBytes];
        return Array.ConvertAll(tickets, ticket => Kernel32.DeviceIoControl(root, CheckCode, ticket, output, out _));
    }

    /// <summary>Asks a mount for the IDs that belong to each SID alone, or else <see cref="Nobody"/>.</summary>
    /// <exception cref="IOException">The mount point cannot be opened.</exception>
    public static (uint Uid, uint Gid)[] MapSids(string mountPoint, byte[][] sids)
    {
        using var root = OpenRoot(mountPoint);
        byte[] output = new byte[CountBytes];
        return Array.ConvertAll(sids, sid => Kernel32.DeviceIoControl(root, MapCode, sid, output, out _)
            ? (BitConverter.ToUInt32(output), BitConverter.ToUInt32(output, sizeof(uint)))
            : (Nobody, Nobody));
    }

    /// <summary>Asks a mount for the SID that it shows for a UID or GID; null if it is too old for that.</summary>
    /// <exception cref="IOException">The mount point cannot be opened.</exception>
    [SupportedOSPlatform("windows")]
    public static string? MapId(string mountPoint, uint id, bool isGroup)
    {
        using var root = OpenRoot(mountPoint);
        byte[] input = [.. BitConverter.GetBytes(id), .. BitConverter.GetBytes(isGroup ? 1U : 0)];
        byte[] output = new byte[CountBytes + SecurityIdentifier.MaxBinaryLength];
        return Kernel32.DeviceIoControl(root, MapIdCode, input, output, out _)
            ? new SecurityIdentifier(output, CountBytes).Value
            : null;
    }

    // The caller closes it at once: an open handle would keep the volume in use.
    private static SafeFileHandle OpenRoot(string mountPoint) => Open(mountPoint + '\\', 0) is { IsInvalid: false } root
        ? root
        : throw new IOException($"The archiver cannot open {mountPoint}: {Marshal.GetLastPInvokeErrorMessage()}");

    // The prefix allows long paths.
    private static SafeFileHandle Open(string path, uint access) => Kernel32.CreateFile(
        path.StartsWith(@"\\", StringComparison.Ordinal) ? path : @"\\?\" + path,
        access,
        ShareAll,
        security: 0,
        OpenExisting,
        BackupSemantics | NoRecall,
        template: 0);
}

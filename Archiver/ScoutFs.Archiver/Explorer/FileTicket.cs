using System;
using System.Buffers.Binary;
using System.IO;
using System.Runtime.InteropServices;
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

    /// <summary>FILE_ADD_FILE: of a directory, the right to create entries.</summary>
    public const uint AddFile = 0x2;

    /// <summary>FILE_TRAVERSE: of a directory, the right to search it.</summary>
    public const uint Traverse = 0x20;

    private const uint IssueCode = 0xa5c00000 + (4 * 0x80c);
    private const uint CheckCode = 0xa5c00000 + (4 * 0x80d);
    private const int CountBytes = sizeof(ulong);
    private const uint ShareAll = 7;
    private const uint OpenExisting = 3;
    private const uint BackupSemantics = 0x02000000;
    private const uint NoRecall = 0x00100000;
    private const int ErrorAccessDenied = 5;
    private const int ErrorFileOffline = 4350;

    /// <summary>The rights that a verb needs.</summary>
    public static uint RightsFor(Verb verb) =>
        verb is Verb.Release or Verb.Pin or Verb.Unpin or Verb.ReleaseUnpinned ? ReadData | WriteAttributes : ReadData;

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

    /// <summary>Opens a file or directory for a verb, and gets its ticket.</summary>
    /// <exception cref="IOException">It cannot be opened, or is not on a scoutfs volume.</exception>
    public static byte[] Issue(string path, Verb verb)
    {
        using var file = Open(path, RightsFor(verb));
        if (file.IsInvalid)
        {
            string more = RightsFor(verb) == ReadData ? "" : " and to write its attributes";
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
        // Closed again at once: an open handle would keep the volume in use.
        using var root = Open(mountPoint + '\\', access: 0);
        if (root.IsInvalid)
            throw new IOException($"The archiver cannot open {mountPoint}: {Marshal.GetLastPInvokeErrorMessage()}");
        byte[] output = new byte[CountBytes];
        return Array.ConvertAll(tickets, ticket => Kernel32.DeviceIoControl(root, CheckCode, ticket, output, out _));
    }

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

using System;
using System.Buffers.Binary;
using System.Linq;
using System.Runtime.InteropServices;
using System.Text;
using ScoutFs.Driver.WinFsp.Names;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;

namespace ScoutFs.Driver.WinFsp.Attributes;

/// <summary>Converts between Windows reparse points and the symlinks and special files of the volume.</summary>
/// <remarks>Stateless and thread-safe.</remarks>
internal static class ReparsePoint
{
    /// <summary>Maximum size of reparse data.</summary>
    public const int MaxBytes = 16 << 10;

    /// <summary>A symbolic link that Windows can follow.</summary>
    public const uint Symlink = 0xa000000c;

    /// <summary>A symbolic link that only WSL follows.</summary>
    public const uint LinuxSymlink = 0xa000001d;

    private const uint Socket = 0x80000023;
    private const uint Fifo = 0x80000024;
    private const uint CharDevice = 0x80000025;
    private const uint BlockDevice = 0x80000026;

    private const int HeaderBytes = 8;
    private const int SymlinkHeaderBytes = 20;
    private const uint IsRelative = 1;
    private const uint LinuxSymlinkVersion = 2;

    // Prefix of absolute Windows targets, which Linux cannot follow.
    private const string DrivePrefix = @"\??\";

    /// <summary>Name of the xattr that holds reparse data with no equivalent Linux file type.</summary>
    public static ReadOnlySpan<byte> XattrName => "user.scoutfs.reparse"u8;

    /// <summary>Name of the xattr that holds a symlink's original reparse data if the stored target loses information.
    /// Linux allows no user xattrs on symlinks.</summary>
    public static ReadOnlySpan<byte> LinkXattrName => "trusted.scoutfs.reparse"u8;

    /// <summary>Name of the xattr that records how Windows created a symlink: "d" as a directory link, "f" as a file
    /// link.</summary>
    public static ReadOnlySpan<byte> LinkKindXattrName => "trusted.scoutfs.link_kind"u8;

    /// <summary>Name of the xattr that holds data written to a symlink itself, in the format of a stream.</summary>
    public static ReadOnlySpan<byte> LinkDataXattrName => "trusted.scoutfs.link_data"u8;

    /// <summary>Returns the tag of reparse data.</summary>
    public static uint TagOf(ReadOnlySpan<byte> data) =>
        data.Length < HeaderBytes ? 0 : BinaryPrimitives.ReadUInt32LittleEndian(data);

    /// <summary>Checks whether a request may replace or delete the existing reparse data.</summary>
    /// <returns>Success; IoReparseTagMismatch if the tags differ; ReparseAttributeConflict if the GUIDs
    /// differ.</returns>
    public static NtStatus CheckReplacement(ReadOnlySpan<byte> present, ReadOnlySpan<byte> data)
    {
        // Non-Microsoft tags have their owner's GUID after the header.
        const uint isMicrosofts = 0x80000000;
        const int guidBytes = 16;
        uint tag = TagOf(present);
        if (tag != TagOf(data))
            return NtStatus.IoReparseTagMismatch;
        bool isSame = (tag & isMicrosofts) != 0 || present.Length < HeaderBytes + guidBytes
            || (data.Length >= HeaderBytes + guidBytes
                && data.Slice(HeaderBytes, guidBytes).SequenceEqual(present.Slice(HeaderBytes, guidBytes)));
        return isSame ? NtStatus.Success : NtStatus.ReparseAttributeConflict;
    }

    /// <summary>Returns the tag for a special file; 0 for a regular file, directory or symlink.</summary>
    public static uint TagOf(uint mode) => (mode & FileMode.TypeMask) switch
    {
        FileMode.Fifo => Fifo,
        FileMode.CharDevice => CharDevice,
        FileMode.BlockDevice => BlockDevice,
        FileMode.Socket => Socket,
        _ => 0,
    };

    /// <summary>Returns the Linux file type that fully represents the reparse data; 0 if there is none.</summary>
    public static uint TypeOf(ReadOnlySpan<byte> data) => (TagOf(data), data.Length) switch
    {
        (Symlink or LinuxSymlink, _) => FileMode.Symlink,
        (Fifo, HeaderBytes) => FileMode.Fifo,
        (Socket, HeaderBytes) => FileMode.Socket,
        _ => 0,
    };

    /// <summary>Returns the tag for a symlink target.</summary>
    public static uint SymlinkTagOf(ReadOnlySpan<byte> target, string? root) =>
        IsAbsolute(target) && !target.StartsWith("/??/"u8) && BelowRoot(target, root) is null
            ? LinuxSymlink
            : Symlink;

    /// <summary>Builds reparse data that consists of a tag only.</summary>
    public static byte[] OfType(uint mode)
    {
        byte[] data = new byte[HeaderBytes];
        BinaryPrimitives.WriteUInt32LittleEndian(data, TagOf(mode));
        return data;
    }

    /// <summary>Builds the reparse data of a symlink.</summary>
    /// <param name="target">Its target on the volume.</param>
    /// <param name="map">Name mapping.</param>
    /// <param name="root">Where Linux nodes mount the volume; null: unknown.</param>
    public static byte[] OfSymlink(ReadOnlySpan<byte> target, NameMap map, string? root)
    {
        if (SymlinkTagOf(target, root) == LinuxSymlink)
        {
            byte[] data = new byte[HeaderBytes + sizeof(uint) + target.Length];
            PutHeader(data, LinuxSymlink);
            BinaryPrimitives.WriteUInt32LittleEndian(data.AsSpan(HeaderBytes), LinuxSymlinkVersion);
            target.CopyTo(data.AsSpan(HeaderBytes + sizeof(uint)));
            return data;
        }

        bool isDrive = target.StartsWith("/??/"u8);
        string path = Spell(isDrive ? target[4..] : BelowRoot(target, root) ?? target, map, isDrive);
        return Build(isDrive ? DrivePrefix + path : path, path, isDrive ? 0 : IsRelative);
    }

    /// <summary>Builds the reparse data of a symlink to a relative Windows path.</summary>
    public static byte[] OfRelativeLink(string target) => Build(target, target, IsRelative);

    /// <summary>Builds the reparse data of a symlink to a path that begins with a device name.</summary>
    public static byte[] OfAbsoluteLink(string target) => Build(target, "", 0);

    /// <summary>Converts the reparse data of a new Windows symlink to an on-disk target.</summary>
    /// <param name="data">The reparse data.</param>
    /// <param name="map">Name mapping.</param>
    /// <param name="root">Where Linux nodes mount the volume; null: unknown.</param>
    /// <param name="target">Its target on the volume.</param>
    /// <param name="depth">Number of directories above the link, excluding the root. If the Linux mount point is
    /// unknown, a target relative to the volume root is made relative to the link.</param>
    /// <returns>Success; IoReparseDataInvalid.</returns>
    public static NtStatus ReadSymlink(
        ReadOnlySpan<byte> data, NameMap map, string? root, out byte[] target, int depth = 0)
    {
        target = [];
        if (TagOf(data) == LinuxSymlink)
            return ReadLinuxSymlink(data, out target);
        if (data.Length < SymlinkHeaderBytes)
            return NtStatus.IoReparseDataInvalid;
        int offset = BinaryPrimitives.ReadUInt16LittleEndian(data[8..]);
        int length = BinaryPrimitives.ReadUInt16LittleEndian(data[10..]);
        if (length % sizeof(char) != 0 || length == 0 || offset + length > data.Length - SymlinkHeaderBytes)
            return NtStatus.IoReparseDataInvalid;
        string path = new(MemoryMarshal.Cast<byte, char>(data.Slice(SymlinkHeaderBytes + offset, length)));
        bool isRelative = (BinaryPrimitives.ReadUInt32LittleEndian(data[16..]) & IsRelative) != 0;
        string prefix = "";
        if (!isRelative)
        {
            if (!path.StartsWith(DrivePrefix, StringComparison.Ordinal))
                return NtStatus.IoReparseDataInvalid;
            prefix = "/??/";
            path = path[DrivePrefix.Length..];
        }
        else if (path[0] == '\\')
        {
            prefix = root is null ? string.Concat(Enumerable.Repeat("../", depth)) : root.TrimEnd('/') + "/";
            path = path.Length > 1 || prefix.Length > 0 ? path[1..] : ".";
        }

        var buffer = new byte[Encoding.UTF8.GetMaxByteCount(prefix.Length + path.Length)];
        int used = Encoding.UTF8.GetBytes(prefix, buffer);
        bool isDrive = !isRelative;
        var stream = path.AsSpan(PathParts.NameStart(path)).IndexOf(':') > 0 && (isRelative || path.Contains('\\'))
            ? PathParts.StreamOf(path)
            : default;
        foreach (string part in path[..^(stream.IsEmpty ? 0 : stream.Length + 1)].Split('\\'))
        {
            if (used > 0 && buffer[used - 1] != '/')
                buffer[used++] = (byte)'/';
            int bytes = part is "" or "." or ".." || isDrive
                ? Encoding.UTF8.GetBytes(part, buffer.AsSpan(used))
                : map.Encode(part, buffer.AsSpan(used));
            if (bytes == 0 && part.Length > 0)
                return NtStatus.IoReparseDataInvalid;
            used += bytes;
            isDrive = false;
        }

        // Linux has no streams, so there the link dangles.
        if (!stream.IsEmpty)
            used += Encoding.UTF8.GetBytes($":{stream}", buffer.AsSpan(used));
        target = buffer[..used];
        return used is 0 or >= FormatConstants.MaxSymlinkBytes ? NtStatus.IoReparseDataInvalid : NtStatus.Success;
    }

    private static NtStatus ReadLinuxSymlink(ReadOnlySpan<byte> data, out byte[] target)
    {
        const int start = HeaderBytes + sizeof(uint);
        target = data.Length > start ? data[start..].ToArray() : [];
        bool isOne = target.Length is > 0 and < FormatConstants.MaxSymlinkBytes && !target.Contains((byte)0)
            && BinaryPrimitives.ReadUInt32LittleEndian(data[HeaderBytes..]) == LinuxSymlinkVersion;
        return isOne ? NtStatus.Success : NtStatus.IoReparseDataInvalid;
    }

    private static bool IsAbsolute(ReadOnlySpan<byte> target) => target.StartsWith("/"u8);

    /// <summary>Converts an absolute target to a path from the volume root, with a leading slash; null if the target is
    /// outside the volume.</summary>
    public static byte[]? BelowRoot(ReadOnlySpan<byte> target, string? root)
    {
        if (root is null || !IsAbsolute(target))
            return null;
        byte[] start = Encoding.UTF8.GetBytes(root.TrimEnd('/'));
        if (!target.StartsWith(start))
            return null;
        var rest = target[start.Length..];
        return rest.IsEmpty ? "/"u8.ToArray() : IsAbsolute(rest) ? rest.ToArray() : null;
    }

    private static string Spell(ReadOnlySpan<byte> target, NameMap map, bool isDrive)
    {
        var path = new StringBuilder(target.Length);
        foreach (var range in target.Split((byte)'/'))
        {
            var part = target[range];
            if (range.Start.Value > 0)
                _ = path.Append('\\');
            bool isPlain = part.SequenceEqual("."u8) || part.SequenceEqual(".."u8) || (isDrive && path.Length == 0);
            _ = isPlain
                ? path.Append(Encoding.UTF8.GetString(part))
                : part.Length <= FormatConstants.MaxNameBytes ? path.Append(map.Decode(part)) : path.Append('?');
        }

        return path.ToString();
    }

    private static byte[] Build(string substitute, string print, uint flags)
    {
        int substituteBytes = substitute.Length * sizeof(char);
        int printBytes = print.Length * sizeof(char);
        byte[] data = new byte[SymlinkHeaderBytes + substituteBytes + printBytes];
        PutHeader(data, Symlink);

        // Offsets (from the end of this header) and lengths of the substitute name and the print name.
        BinaryPrimitives.WriteUInt16LittleEndian(data.AsSpan(10), (ushort)substituteBytes);
        BinaryPrimitives.WriteUInt16LittleEndian(data.AsSpan(12), (ushort)substituteBytes);
        BinaryPrimitives.WriteUInt16LittleEndian(data.AsSpan(14), (ushort)printBytes);
        BinaryPrimitives.WriteUInt32LittleEndian(data.AsSpan(16), flags);
        _ = Encoding.Unicode.GetBytes(substitute, data.AsSpan(SymlinkHeaderBytes));
        _ = Encoding.Unicode.GetBytes(print, data.AsSpan(SymlinkHeaderBytes + substituteBytes));
        return data;
    }

    private static void PutHeader(Span<byte> data, uint tag)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(data, tag);
        BinaryPrimitives.WriteUInt16LittleEndian(data[4..], (ushort)(data.Length - HeaderBytes));
    }
}

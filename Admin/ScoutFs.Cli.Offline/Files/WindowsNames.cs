using System;
using System.Collections.Generic;
using System.IO;
using System.Text;
using ScoutFs.Platform.Files;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Offline.Files;

/// <summary>Converts between stored names and the names of local Windows files, as a mount of the volume does.
/// </summary>
internal static class WindowsNames
{
    /// <summary>The xattr of the root directory that selects the mapping.</summary>
    public static ReadOnlyMemory<byte> Xattr { get; } = Encoding.ASCII.GetBytes(SettingNames.NameMapping);

    /// <summary>The mapping that a value of <see cref="Xattr"/> selects; null is the default.</summary>
    /// <exception cref="VolumeException">The value is unknown.</exception>
    public static NameMap MapOf(byte[]? value) => NameText.Printable(value.AsSpan().TrimEnd((byte)'\n')) switch
    {
        "" or "sfu" => NameMap.Sfu,
        "sfm" => NameMap.Sfm,
        var other => throw new VolumeException(
            FsError.Unsupported,
            $"The volume uses the name mapping \"{other}\" ({SettingNames.NameMapping} on its root directory), which "
            + "this version does not support. Use a newer version."),
    };

    /// <summary>Maps a stored name, of any length, to a Windows name.</summary>
    public static string ToWindows(this NameMap map, ReadOnlySpan<byte> name)
    {
        char[] units = new char[name.Length];
        return new string(units, 0, map.Decode(name, units));
    }

    /// <summary>The inverse of <see cref="ToWindows"/>; null if no stored name has this Windows name.</summary>
    public static byte[]? FromWindows(this NameMap map, string text)
    {
        byte[] bytes = new byte[Encoding.UTF8.GetMaxByteCount(text.Length + 1)];
        return map.Encode(text, bytes) is > 0 and int length ? bytes[..length] : null;
    }

    /// <summary>Maps a symbolic link target to Windows. Returns null if it is empty or absolute.</summary>
    public static string? TargetToWindows(this NameMap map, ReadOnlySpan<byte> target)
    {
        if (target.Length == 0 || target[0] == '/')
            return null;
        var parts = new List<string>();
        foreach (var range in target.Split((byte)'/'))
        {
            var part = target[range];
            bool isDots = part.SequenceEqual("."u8) || part.SequenceEqual(".."u8);
            parts.Add(isDots ? Encoding.ASCII.GetString(part) : map.ToWindows(part));
        }

        return string.Join(Path.DirectorySeparatorChar, parts);
    }

    /// <summary>The inverse of <see cref="TargetToWindows"/>; null if a component has no stored name.</summary>
    public static byte[]? TargetFromWindows(this NameMap map, string target)
    {
        var bytes = new List<byte>();
        foreach (string part in target.Split(Path.DirectorySeparatorChar, '/'))
        {
            if ((part is "" or "." or ".." ? Encoding.ASCII.GetBytes(part) : map.FromWindows(part)) is not { } name)
                return null;
            bytes.AddRange([(byte)'/', .. name]);
        }

        return [.. bytes[1..]];
    }

    /// <summary>A full local path, in the form in which Windows keeps a name's trailing dot or space.</summary>
    public static string Verbatim(string path) => OperatingSystem.IsWindows() ? DurableFiles.ToLongPath(path) : path;

    /// <summary>Rejects a new name in a PATH operand that was copied from a Windows drive. PATH has stored names, so a
    /// mount would show another one.</summary>
    /// <param name="map">The mapping; null on Linux.</param>
    /// <param name="place">What the operand names.</param>
    /// <param name="copied">The stored name of the source, which the destination may keep.</param>
    /// <exception cref="VolumeException">The name has a character that stands for another.</exception>
    public static void RequireStored(NameMap? map, EntryLocation place, byte[]? copied = null)
    {
        if (map is null || place.Found is not null || place.Name.AsSpan().SequenceEqual(copied))
            return;
        string typed = NameText.Decode(place.Name);
        for (int i = 0; i < typed.Length; i++)
        {
            // Only the end of a name is special, so a character before it is tested in front of a letter.
            if (typed[i] > 0x7f && map.FromWindows(i == typed.Length - 1 ? $"{typed[i]}" : $"{typed[i]}x") is
                [< 0x80 and var meant, ..])
            {
                throw new VolumeException(
                    FsError.Invalid,
                    $"{place.ShownPath} has U+{(int)typed[i]:X4}, which Windows shows in place of "
                    + $"\"{NameText.Printable([meant])}\". Paths in the volume have the names that \"volume ls\" "
                    + "prints, so write that character instead.");
            }
        }
    }
}

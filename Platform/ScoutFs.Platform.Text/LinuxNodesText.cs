using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Text;
using System.Threading.Tasks;

namespace ScoutFs.Platform.Text;

/// <summary>The value of <see cref="SettingNames.LinuxNodes"/>.</summary>
public static class LinuxNodesText
{
    /// <summary>Exceeds the number of nodes that a volume can have.</summary>
    public const int MaxAddresses = 1000;

    /// <summary>The value that allows no node.</summary>
    public const string RefuseWord = "refuse";

    /// <summary>The word before the allowed addresses.</summary>
    public const string AllowWord = "allow";

    /// <summary>The addresses that a value allows; null if it is invalid.</summary>
    public static ImmutableSortedSet<uint>? Parse(ReadOnlySpan<byte> value) =>
        Encoding.ASCII.GetString(value).Split([' ', ',', '\n', '\0'], StringSplitOptions.RemoveEmptyEntries) switch
        {
            [] or [RefuseWord] => [],
            [AllowWord, _, ..] words => ParseAddresses(words[1..]),
            _ => null,
        };

    /// <summary>Whether a value allows any node.</summary>
    public static bool AllowsAny(ReadOnlySpan<byte> value) => Parse(value) is { IsEmpty: false };

    /// <summary>Whether a kernel-module node may be mounted. A lost or invalid list admits no node, but unmounts none
    /// either, so only a valid list and backup without addresses rule that out.</summary>
    /// <param name="value">The setting's xattr; null or empty if there is none.</param>
    /// <param name="backup">The backup's xattr, which begins with an 8-byte ID; null or empty if there is none.</param>
    public static bool MayBeMounted(byte[]? value, byte[]? backup) =>
        Parse(value) is not { IsEmpty: true }
        || (backup?.Length > sizeof(ulong) && AllowsAny(backup.AsSpan(sizeof(ulong))));

    /// <summary>The addresses at which such a node may be mounted; null if the list is lost or invalid.</summary>
    /// <param name="value">As for <see cref="MayBeMounted"/>.</param>
    /// <param name="backup">As for <see cref="MayBeMounted"/>.</param>
    public static ImmutableSortedSet<uint>? FindMountable(byte[]? value, byte[]? backup) => Parse(value) switch
    {
        { IsEmpty: false } allowed when backup?.Length > sizeof(ulong) =>
            allowed.Union(Parse(backup.AsSpan(sizeof(ulong))) ?? []),
        { IsEmpty: true } when MayBeMounted(value, backup) => null,
        var allowed => allowed,
    };

    /// <summary>Reads the list of a mounted volume and its backup for <see cref="MayBeMounted"/>.</summary>
    /// <param name="fsid">The volume.</param>
    /// <param name="read">Reads an xattr of its root directory; null or empty if there is none.</param>
    public static async Task<bool> MayBeMountedAsync(ulong fsid, Func<string, Task<byte[]?>> read) => MayBeMounted(
        await read(SettingNames.LinuxNodes), await read(SettingNames.BackupOf(SettingNames.LinuxNodes, fsid)));

    /// <summary>Parses dotted-decimal addresses; null if one is invalid or there are too many.</summary>
    public static ImmutableSortedSet<uint>? ParseAddresses(IReadOnlyCollection<string> texts)
    {
        if (texts.Count > MaxAddresses)
            return null;
        var addresses = ImmutableSortedSet.CreateBuilder<uint>();
        foreach (string text in texts)
        {
            if (!Ipv4Text.TryParse(text, out uint address) || address == 0)
                return null;
            _ = addresses.Add(address);
        }

        return addresses.ToImmutable();
    }
}

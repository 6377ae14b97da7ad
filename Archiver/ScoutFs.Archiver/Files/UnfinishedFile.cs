using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Security.Cryptography;
using System.Text;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Files;

/// <summary>The xattr of a directory for an entry that <c>restore</c> has begun and not finished.</summary>
/// <remarks>It is set before the file is created, so no half-made file passes for a complete one. Directories that a
/// restore creates have a <see cref="RestoreMarker"/> instead.</remarks>
/// <param name="Version">The ID of the version that is being restored.</param>
/// <param name="Mtime">Its mtime in seconds, which the file gets together with its owner and mode.</param>
/// <param name="IsRetained">It is retained, which the file becomes last.</param>
/// <param name="Crtime">Its crtime, which the file gets together with its size; null in a marker of 1.3.4.</param>
internal sealed record UnfinishedFile(string Version, long Mtime, bool IsRetained, string? Crtime)
{
    /// <summary>What the user must do about the half-made file.</summary>
    public const string HalfMade = "An interrupted restore has left it unfinished. Delete it, and repeat the command.";

    private const string Prefix = RestoreMarker.Xattr + ".";

    /// <summary>What the user must do if a record of the half-made file is selected.</summary>
    public string Superseded =>
        $"This version is from an interrupted restore. Restore the file by its path with --version {Version}.";

    /// <summary>Name of the xattr for a directory entry.</summary>
    public static string XattrOf(string name) => Prefix
        + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(RecordText.Encode(name))).AsSpan(0, 16));

    /// <summary>The markers among the xattrs of a directory.</summary>
    public static Dictionary<string, byte[]> Among(IReadOnlyDictionary<string, byte[]> xattrs) =>
        xattrs.Where(xattr => xattr.Key.StartsWith(Prefix, StringComparison.Ordinal)).ToDictionary();

    /// <summary>The marker for a record.</summary>
    public static UnfinishedFile Of(InodeRecord record) =>
        new(ArchivedVersion.IdOf(record), record.Mtime.Seconds, record.IsRetained, TextOf(record.Crtime));

    /// <summary>The marker of an entry among the xattrs of its directory; null: there is none.</summary>
    public static UnfinishedFile? Of(IReadOnlyDictionary<string, byte[]>? xattrs, string name) =>
        xattrs is { Count: > 0 } && xattrs.GetValueOrDefault(XattrOf(name)) is { } value
        && Encoding.UTF8.GetString(value).Split(' ') is [var version, var time, var retained, .. var rest]
        && long.TryParse(time, CultureInfo.InvariantCulture, out long mtime)
            ? new UnfinishedFile(version, mtime, retained == "1", rest.FirstOrDefault())
            : null;

    /// <summary>Whether an inode is a half-made copy of a record, as a restore before 1.3.5 may have left it.</summary>
    /// <remarks>Without a marker, an empty file does not show where it came from.</remarks>
    public static bool IsLeftOf(InodeRecord record, InodeState inode) => inode.Size > 0 && inode.Ino != record.Ino
        && RestoreMarker.IsBlank(inode.Mode, inode.Uid, 0) && !RestoreMarker.IsBlank(record.Mode, record.Uid, 0)
        && Of(record).Matches(inode);

    /// <summary>Whether an inode is the half-made one, and has no data that the archive lacks.</summary>
    public bool Matches(InodeState inode)
    {
        bool hasItsData = Version.EndsWith($".{inode.DataVersion}", StringComparison.Ordinal);
        bool isNew = inode.IsFile ? RestoreMarker.IsBlank(inode.Mode, inode.Uid, inode.Size) : hasItsData;
        return !inode.IsDirectory && (isNew || (hasItsData && TextOf(inode.Crtime) == Crtime))
            && (inode.Mtime.Seconds == Mtime ? IsRetained && !inode.IsRetained : inode.Uid == 0);
    }

    /// <summary>Whether an archiver has made a record of the half-made file.</summary>
    public bool Matches(InodeRecord record) => ArchivedVersion.IdOf(record) != Version && Matches(record.ToState() with
    {
        Uid = record.Uid,
        Size = record.Size,
        DataVersion = record.Copy?.Version ?? 0,
        Mtime = record.Mtime,
        Crtime = record.Crtime,
        IsRetained = record.IsRetained,
    });

    /// <summary>Value of the xattr.</summary>
    public byte[] ToBytes() =>
        Encoding.UTF8.GetBytes(FormattableString.Invariant($"{Version} {Mtime} {(IsRetained ? 1 : 0)} {Crtime}"));

    private static string TextOf(RecordTime time) =>
        FormattableString.Invariant($"{time.Seconds}.{time.Nanoseconds:d9}");
}

using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Security.Cryptography;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Files;

/// <summary>Recognizes the half-made files that an interrupted <c>restore</c> left before release 1.3.7.</summary>
/// <remarks>From 1.3.4 on, it set this marker as an xattr of the directory before it created a file there. Directories
/// that a restore creates have a <see cref="RestoreMarker"/> instead.</remarks>
/// <param name="Version">The ID of the version that is being restored.</param>
/// <param name="Mtime">Its mtime in seconds, which the file gets together with its owner and mode.</param>
/// <param name="IsRetained">It is retained, which the file becomes last.</param>
/// <param name="Crtime">Its crtime, which the file gets together with its size; null in an older marker.</param>
internal sealed record UnfinishedFile(string Version, long Mtime, bool IsRetained, string? Crtime)
{
    /// <summary>What the user must do about the half-made file.</summary>
    public const string HalfMade = "An interrupted restore has left it unfinished. Delete it, and repeat the command.";

    private const string Prefix = RestoreMarker.Xattr + ".";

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

    /// <summary>Whether an inode is half-made, and has no data that the archive lacks. Only then may the user be told
    /// to delete it.</summary>
    /// <param name="volume">The volume.</param>
    /// <param name="inode">Its state, including all earlier writes.</param>
    /// <param name="marker">The marker of its name; null: there is none.</param>
    /// <param name="record">What the name is to become; null: unknown.</param>
    public static async Task<bool> IsHalfMadeAsync(
        IArchiveVolume volume, InodeState inode, UnfinishedFile? marker, InodeRecord? record)
    {
        bool isMarked = marker?.WithCrtimeOf(record).Matches(inode) == true;
        if (!isMarked && !MayBeLeftOf(record, inode))
            return false;
        if (!inode.IsFile)
        {
            var (target, device) = await volume.ReadNodeAsync(inode, CancellationToken.None);
            return (target is null ? null : RecordText.Encode(target)) == record?.Target && device == record?.Device;
        }

        // A restore writes the release note before it sets the size, and a write outdates the note.
        return inode.Size == 0
            || (await volume.FindReleasedAsync(inode.Ino, inode.DataVersion, CancellationToken.None) is { } copy
                && copy.Version == inode.DataVersion && (isMarked || copy == record?.Copy));
    }

    /// <summary>What the user must know of a marked inode that is not half-made; null: it is complete.</summary>
    public string? FindWarning(InodeState inode) => IsComplete(inode)
        ? null
        : $"The restore of version {Version} was interrupted. This file may have changed since, so it is kept. Check "
            + "its owner, permissions and data.";

    /// <summary>Completes a marker that has no crtime, if the record is of its version.</summary>
    public UnfinishedFile WithCrtimeOf(InodeRecord? record) =>
        Crtime is null && record is not null && ArchivedVersion.IdOf(record) == Version
            ? this with { Crtime = TextOf(record.Crtime) }
            : this;

    /// <summary>Whether an archiver has made a record of the half-made file.</summary>
    public bool Matches(InodeRecord record) => ArchivedVersion.IdOf(record) != Version && Matches(record.ToState() with
    {
        Size = record.Size,
        DataVersion = record.Copy?.Version ?? 0,
        Mtime = record.Mtime,
        Crtime = record.Crtime,
        IsRetained = record.IsRetained,
    });

    /// <summary>Refuses to restore a record of the half-made file.</summary>
    /// <exception cref="VolumeCallException">The record is one.</exception>
    public void ThrowIfMatches(InodeRecord record)
    {
        if (Matches(record))
        {
            throw new VolumeCallException(
                VolumeFault.Changed,
                $"This version is from an interrupted restore. Restore the file by its path with --version {Version}.");
        }
    }

    // The first releases set no marker. An empty file then does not show where it came from.
    private static bool MayBeLeftOf(InodeRecord? record, InodeState inode) =>
        record is not null && inode.Size > 0 && inode.Ino != record.Ino
        && RestoreMarker.IsBlank(inode.Mode, inode.Uid, 0) && !RestoreMarker.IsBlank(record.Mode, record.Uid, 0)
        && Of(record).Matches(inode);

    private static string TextOf(RecordTime time) =>
        FormattableString.Invariant($"{time.Seconds}.{time.Nanoseconds:d9}");

    // Owner and mode prove nothing, because an administrator may have corrected them.
    private bool Matches(InodeState inode) => !IsComplete(inode)
        && (inode is { IsFile: true, Size: 0 }
            || (HasVersion(inode) && (!inode.IsFile || TextOf(inode.Crtime) == Crtime)));

    private bool IsComplete(InodeState inode) =>
        inode.IsDirectory || (HasVersion(inode) && inode.Mtime.Seconds == Mtime && (inode.IsRetained || !IsRetained));

    private bool HasVersion(InodeState inode) => Version.EndsWith($".{inode.DataVersion}", StringComparison.Ordinal);
}

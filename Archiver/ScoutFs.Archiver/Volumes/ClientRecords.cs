using ScoutFs.Archiver.Format;
using ScoutFs.Client;
using ScoutFs.Platform.Text;
using static ScoutFs.AdminApi.ModeBits;

namespace ScoutFs.Archiver.Volumes;

/// <summary>Converts the records of the client library.</summary>
internal static class ClientRecords
{
    /// <summary>The unit of online and offline data.</summary>
    public const long BlockBytes = 4096;

    /// <summary>A process that waits.</summary>
    public static WaitingProgram ProgramOf(WaitingReader waiting) =>
        new(waiting.Ino, (ulong)waiting.Offset, waiting.Program, waiting.Since.ToUnixTimeMilliseconds())
        {
            User = waiting.User,
            IsWrite = waiting.Operation == WaitingOperation.Write,
            IsResize = waiting.Operation == WaitingOperation.ChangeSize,
        };

    /// <summary>A directory entry.</summary>
    public static LinkRecord LinkOf(ulong directory, string name) =>
        new() { Directory = directory, Name = RecordText.Encode(name) };

    /// <summary>Whether an xattr is bookkeeping, which the catalogue does not record.</summary>
    public static bool IsOwn(string name) =>
        name == FileTag.Name || ReleaseIndex.IsAttribute(name) || ReleasedCopy.VersionOf(name) is not null
        || EpochMarker.IsAttribute(name) || WaitNotice.RidOf(name) is not null || DerivedNames.Includes(name);

    /// <summary>The mode of a new inode of a record's type that only its owner may use.</summary>
    public static uint BlankModeOf(InodeRecord record)
    {
        const uint OwnerReadWrite = 0x180;
        uint type = record.Mode & TypeMask;
        return type | type switch
        {
            LinkType => OwnerAccess | OthersAccess,
            DirectoryType => OwnerAccess,
            _ => OwnerReadWrite,
        };
    }

    /// <summary>The target of a symbolic link; null for other types.</summary>
    public static string? TargetOf(InodeRecord record) =>
        record.Target is null ? null : RecordText.Decode(record.Target);

    /// <summary>The attributes of an inode.</summary>
    public static InodeState ToState(FileState file) => new()
    {
        Ino = file.Ino,
        Mode = file.Mode,
        Uid = file.Uid,
        Gid = file.Gid,
        Size = (ulong)file.Size,
        MetaSeq = file.MetaSeq,
        DataSeq = file.DataSeq,
        DataVersion = file.Version.DataVersion,
        OnlineBlocks = (ulong)(file.OnlineBytes / BlockBytes),
        OfflineBlocks = (ulong)(file.OfflineBytes / BlockBytes),
        Mtime = new RecordTime(file.ModifyTime.Seconds, file.ModifyTime.Nanoseconds),
        Atime = file.AccessTime is { } atime ? new RecordTime(atime.Seconds, atime.Nanoseconds) : null,
        Crtime = new RecordTime(file.CreationTime.Seconds, file.CreationTime.Nanoseconds),
        IsRetained = file.IsRetained,
        Project = file.ProjectId,
    };
}

using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Security;

namespace ScoutFs.Driver.WinFsp;

/// <summary>An on-disk directory entry.</summary>
/// <param name="Directory">Inode number of the parent directory.</param>
/// <param name="Name">The on-disk name.</param>
internal sealed record VolumeEntry(ulong Directory, byte[] Name);

/// <summary>A stream that was deleted while handles to it stay open. They share its data, in memory.</summary>
/// <param name="value">The last value of its xattr.</param>
/// <param name="isPending">Its name cannot be used until these handles are closed.</param>
internal sealed class DeletedStream(byte[] value, bool isPending)
{
    /// <summary>The data, in the format of the xattr.</summary>
    public byte[] Value { get; set; } = value;

    /// <summary>Its name cannot be used until its handles are closed.</summary>
    public bool IsPending => isPending;
}

/// <summary>The state of one Windows file object: an open file, directory or stream.</summary>
/// <remarks>Windows serializes the requests for a file object. Only listing and timestamp state is tracked
/// here.</remarks>
internal sealed class OpenFile
{
    private RareState? _rare;

    /// <summary>Inode number. It changes when the file is converted to a link.</summary>
    public ulong Ino { get; set; }

    /// <summary>The entry through which the file was opened, updated on rename; null for the root or after the entry is
    /// removed.</summary>
    /// <remarks>Delete and rename act on this entry, regardless of the path that Windows passes.</remarks>
    public VolumeEntry? Entry { get; set; }

    /// <summary>The parent directory; 0 if there is none.</summary>
    public ulong Directory => Entry?.Directory ?? 0;

    /// <summary>It is a directory, and not a link to one.</summary>
    public bool IsDirectory { get; set; }

    /// <summary>It is a symlink, or a stream of one.</summary>
    public bool IsLink { get; set; }

    /// <summary>Windows sees a directory: it is one, or a directory link.</summary>
    public bool AppearsAsDirectory { get; set; }

    /// <summary>Its data is the value of an xattr: it is a stream or a symlink.</summary>
    public bool HasDataInXattr => Stream is not null || IsLink;

    /// <summary>The inode alone describes it, as it does most open files.</summary>
    public bool IsPlain => Stream is null && _rare is null;

    /// <summary>This process opened it to release a stale name (<see cref="NameEvictions"/>).</summary>
    public bool IsEviction { get; init; }

    /// <summary>Its cleanup is removing its name.</summary>
    public bool IsBeingDeleted { get; set; }

    /// <summary>The data of a stream that is no longer on the volume; null: it still is.</summary>
    public DeletedStream? Deleted
    {
        get => _rare?.Deleted;
        set => Rare.Deleted = value;
    }

    /// <summary>Its name begins with a dot.</summary>
    public bool IsDotName => Entry is { Name: [(byte)'.', ..] };

    /// <summary>Xattr that holds the stream; null: the file itself.</summary>
    public byte[]? Stream { get; set; }

    /// <summary>The granted access.</summary>
    public AccessRights Granted { get; init; }

    /// <summary>FILE_WRITE_THROUGH: writes must be durable before they complete.</summary>
    public bool IsWriteThrough { get; init; }

    /// <summary>FILE_OPEN_NO_RECALL: I/O through this open must not recall offline data.</summary>
    public bool NeverRecalls { get; init; }

    /// <summary>Process that opened it; 0: unknown.</summary>
    public int ProcessId { get; init; }

    /// <summary>The opener is an administrator. Left false if the open cannot be used for administration.</summary>
    public bool IsOfAdministrator { get; set; }

    /// <summary>The granted access would allow administrative operations. Most opens only query or delete a
    /// file.</summary>
    public bool MayBeForAdministration => Stream is null && (Granted & ForAdministration) != 0;

    private const AccessRights ForAdministration =
        AccessRights.ReadData | AccessRights.WriteData | AccessRights.AppendData | AccessRights.WriteAttributes;

    /// <summary>The normalized path at the time of the open or the last rename.</summary>
    public string Path { get; set; } = "";

    /// <summary>Its name in <see cref="OpenFiles"/>.</summary>
    public NameKey Key { get; set; }

    /// <summary>The next open of the same inode in <see cref="OpenFiles"/>; null at the end of the list.</summary>
    public OpenFile? Next { get; set; }

    /// <summary>Allocation size that an application asked for; <see cref="OpenFiles"/> keeps it equal for all opens of
    /// one file or stream.</summary>
    public ulong TakenBytes
    {
        get => _rare?.TakenBytes ?? 0;
        set => Rare.TakenBytes = value;
    }

    /// <summary>Last write time to report after writes through this open; 0: the inode's.</summary>
    public ulong ShownWriteTime
    {
        get => _rare?.ShownWriteTime ?? 0;
        set => Rare.ShownWriteTime = value;
    }

    /// <summary>Last write time that was set through this open and that later writes must preserve; 0 if
    /// none.</summary>
    public ulong PinnedWriteTime
    {
        get => _rare?.PinnedWriteTime ?? 0;
        set => Rare.PinnedWriteTime = value;
    }

    /// <summary>Data was written after <c>PinnedWriteTime</c> was set.</summary>
    public bool HasWrittenSince { get; set; }

    /// <summary>The Linux errno of the last archive agent call through this open. Several errnos map to one
    /// NTSTATUS.</summary>
    public int LastError { get; set; }

    /// <summary>A write has replaced the explicitly set last write time, which must be restored.</summary>
    public bool MustKeepWriteTime => HasWrittenSince && PinnedWriteTime != 0;

    /// <summary>The last handle is closed (cleanup). Windows closes the file object later.</summary>
    public bool HasNoHandle { get; set; }

    /// <summary>Cleanup work that is still in progress.</summary>
    public Task CleaningUp { get; set; } = Task.CompletedTask;

    /// <summary>The name hash and position of each entry in the last directory reply.</summary>
    public List<(ulong Hash, ulong Pos)> Listed => field ??= [];

    /// <summary>The last position to list: that of the last entry when the listing began.</summary>
    public ulong LastListedPos { get; set; } = ulong.MaxValue;

    private RareState Rare => LazyInitializer.EnsureInitialized(ref _rare, static () => new RareState());

    // Separate, so that an ordinary open does not pay for it.
    private sealed class RareState
    {
        public ulong TakenBytes { get; set; }

        public ulong PinnedWriteTime { get; set; }

        public ulong ShownWriteTime { get; set; }

        public DeletedStream? Deleted { get; set; }
    }
}

/// <summary>Identifies a name as Windows compares it: a directory and a case-folded name.</summary>
/// <param name="Directory">Inode of the directory.</param>
/// <param name="Hash">Hash of the name in upper case.</param>
internal readonly record struct NameKey(ulong Directory, ulong Hash);

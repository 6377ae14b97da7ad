using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Security;

namespace ScoutFs.Driver.WinFsp;

/// <summary>A name as it stands on the volume.</summary>
/// <param name="Directory">Directory that it is in.</param>
/// <param name="Name">Its bytes.</param>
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

/// <summary>A file, directory or stream that programs have open through one object of the system.</summary>
/// <remarks>The system orders what concerns one of them; only listings and times are kept here.</remarks>
internal sealed class OpenFile
{
    private RareState? _rare;

    /// <summary>Inode; another one once a file has become a link.</summary>
    public ulong Ino { get; set; }

    /// <summary>Name by which it was found, or has got since; null: the root, and a file that has lost it.</summary>
    /// <remarks>What is deleted or renamed is this entry, however the system writes its path.</remarks>
    public VolumeEntry? Entry { get; set; }

    /// <summary>Directory that it is in; 0: none.</summary>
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

    /// <summary>What it was opened for.</summary>
    public AccessRights Granted { get; init; }

    /// <summary>Writes are to be durable before they are answered.</summary>
    public bool IsWriteThrough { get; init; }

    /// <summary>Whoever opened it must not make the archive bring contents.</summary>
    public bool NeverRecalls { get; init; }

    /// <summary>Process that opened it; 0: unknown.</summary>
    public int ProcessId { get; init; }

    /// <summary>Whoever opened it has the rights of administrators; false where that cannot matter.</summary>
    public bool IsOfAdministrator { get; set; }

    /// <summary>What administrators alone may do could be done through it. Most opens only look at a file, or delete
    /// it.</summary>
    public bool MayBeForAdministration => Stream is null && (Granted & ForAdministration) != 0;

    private const AccessRights ForAdministration =
        AccessRights.ReadData | AccessRights.WriteData | AccessRights.AppendData | AccessRights.WriteAttributes;

    /// <summary>Spelling of its path when it was opened or renamed.</summary>
    public string Path { get; set; } = "";

    /// <summary>Its name in <see cref="OpenFiles"/>.</summary>
    public NameKey Key { get; set; }

    /// <summary>Another file of the same inode in <see cref="OpenFiles"/>; null: this is the last.</summary>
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

    /// <summary>Time of writing that was set through it, which later writes leave; 0: none.</summary>
    public ulong KeptWriteTime
    {
        get => _rare?.KeptWriteTime ?? 0;
        set => Rare.KeptWriteTime = value;
    }

    /// <summary>Something was written since that time was set.</summary>
    public bool HasWrittenSince { get; set; }

    /// <summary>How the last call of an agent through it ended, as Linux numbers errors: several of these are one
    /// status of Windows.</summary>
    public int LastError { get; set; }

    /// <summary>It has another time by now than the one that was set.</summary>
    public bool MustKeepWriteTime => HasWrittenSince && KeptWriteTime != 0;

    /// <summary>Its last handle is closed. The system forgets the file some time later.</summary>
    public bool HasNoHandle { get; set; }

    /// <summary>What its last handle left to do, as long as that goes on.</summary>
    public Task CleaningUp { get; set; } = Task.CompletedTask;

    /// <summary>Entries of the last reply of a listing: hash of the spelling and position.</summary>
    public List<(ulong Hash, ulong Pos)> Listed => field ??= [];

    /// <summary>Last position that its listing goes to: what was the last entry when that began.</summary>
    public ulong LastListedPos { get; set; } = ulong.MaxValue;

    private RareState Rare => LazyInitializer.EnsureInitialized(ref _rare, static () => new RareState());

    // Separate, so that an ordinary open does not pay for it.
    private sealed class RareState
    {
        public ulong TakenBytes { get; set; }

        public ulong KeptWriteTime { get; set; }

        public ulong ShownWriteTime { get; set; }

        public DeletedStream? Deleted { get; set; }
    }
}

/// <summary>What the system takes for one name: a directory and a name whatever its case.</summary>
/// <param name="Directory">Inode of the directory.</param>
/// <param name="Hash">Hash of the name in upper case.</param>
internal readonly record struct NameKey(ulong Directory, ulong Hash);

using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Locking;

/// <summary>The access that opens have to a file and the access that they deny to others. Sent on the wire; never
/// renumber.</summary>
[Flags]
public enum ShareBits : byte
{
    /// <summary>Conflicts with nothing.</summary>
    None = 0,

    /// <summary>Reads or executes.</summary>
    Reads = 1,

    /// <summary>Writes or appends.</summary>
    Writes = 2,

    /// <summary>Deletes or renames.</summary>
    Deletes = 4,

    /// <summary>Excludes <see cref="Reads"/> elsewhere.</summary>
    DeniesReading = 8,

    /// <summary>Excludes <see cref="Writes"/> elsewhere.</summary>
    DeniesWriting = 16,

    /// <summary>Excludes <see cref="Deletes"/> elsewhere.</summary>
    DeniesDeleting = 32,

    /// <summary>All bits, which covers any open.</summary>
    All = 63,
}

/// <summary>Identifies the file or stream that share modes apply to.</summary>
/// <param name="Ino">Inode.</param>
/// <param name="Stream">Hash of an alternate stream's name, which is odd; 0: the file itself. Other even values name a
/// property of the file. Sent on the wire; never renumber.</param>
public readonly record struct ShareKey(ulong Ino, uint Stream = 0)
{
    /// <summary>Whether files below a directory are open.</summary>
    public const uint OpenDescendants = 2;

    /// <summary>Whether a file is about to be deleted.</summary>
    public const uint PendingDeletion = 4;

    /// <summary>Whether a Windows node may hold modified pages of a file.</summary>
    public const uint DirtyPages = 6;

    /// <summary>Whether a Linux node can change a file through a mapping.</summary>
    public const uint Mappings = 12;

    /// <summary>Whether the cluster has Windows nodes, each of which claims to read this key.</summary>
    public static ShareKey WindowsNodes => new(FormatConstants.RootIno, 8);

    /// <summary>Whether Linux nodes have run programs from the volume. Each claims to read this key.</summary>
    public static ShareKey Programs => new(FormatConstants.RootIno, 10);
}

/// <summary>A claim of access and deny bits on one file.</summary>
/// <param name="Key">The file.</param>
/// <param name="Bits">The bits.</param>
public readonly record struct ShareClaim(ShareKey Key, ShareBits Bits);

/// <summary>A mount whose open of a file made the leader refuse a claim.</summary>
/// <param name="Rid">The mount; 0 if the leader did not name it.</param>
/// <param name="Address">Its IPv4 address; 0: unknown.</param>
/// <param name="Bits">The bits that it uses; none if the leader did not name it.</param>
public readonly record struct ShareHolder(ulong Rid, uint Address, ShareBits Bits)
{
    /// <summary>Names the mount, for messages.</summary>
    public string Describe() => (Rid == 0 ? "another node" : $"mount {Rid:x16}")
        + (Address == 0 ? "" : $" at {QuorumSlot.TextOf(Address)}");
}

/// <summary>Enforces Windows share modes across mounts. Implemented by the Cluster layer.</summary>
/// <remarks>Claims from the same mount never conflict here, because the local OS checks them. If the leader does not
/// track share modes, every claim succeeds. Thread-safe; may be called with the mount lock held.</remarks>
public interface IShareModes
{
    /// <summary>Whether the most recently greeted leader tracks share modes.</summary>
    bool IsServed { get; }

    /// <summary>Acquires a claim if that needs no request.</summary>
    /// <returns>True, after which the caller must call <see cref="Release"/>; false if nothing was done.</returns>
    bool TryAcquire(ShareClaim claim);

    /// <summary>Returns the cause of the most recent refusal of a claim on a file, for messages; the default value if
    /// it is unknown.</summary>
    ShareHolder FindHolder(ShareKey key);

    /// <summary>Acquires a claim unless it conflicts with a claim on another mount.</summary>
    /// <remarks>May wait for the leader, and for mounts that had a conflicting claim to respond or be fenced. Never
    /// waits for a claim to be released.</remarks>
    /// <returns>None, after which the caller must call <see cref="Release"/>; WouldBlock on a conflict; Isolated;
    /// Cancelled.</returns>
    ValueTask<FsError> AcquireAsync(ShareClaim claim, CancellationToken cancellationToken);

    /// <summary>Acquires a claim on an inode in the step that creates it, while its lock is held.</summary>
    void AcquireNew(ShareClaim claim);

    /// <summary>Requests in the background the grants for opening a file as another one is open, if that is only
    /// read. They are not in use, so they cause no refusal.</summary>
    /// <param name="ino">An inode that exists. A creator would take all bits unchecked.</param>
    /// <param name="openIno">The other file.</param>
    void Prefetch(ulong ino, ulong openIno);

    /// <summary>Releases a claim. No later request, on any mount, conflicts with it.</summary>
    void Release(ShareClaim claim);
}

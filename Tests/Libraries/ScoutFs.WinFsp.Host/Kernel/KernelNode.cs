using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Fsp.Interop;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Threads;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>What the driver keeps of an open path: all its handles share this.</summary>
internal sealed class KernelNode
{
    /// <summary>STATUS_USER_MAPPED_FILE: the driver gives it where a mapped file would get shorter.</summary>
    public const int UserMappedFile = unchecked((int)0xC0000243);

    private readonly SimulatedVolume _volume;

    public KernelNode(SimulatedVolume volume, string path)
    {
        _volume = volume;
        Path = path;
        Lock = new FairLock(volume.Activity);
        Oplocks = new Oplocks(volume.Activity);
        var host = volume.Host;
        Info = new CachedAnswer<FileAnswer>(volume.Time, host.FileInfoTimeout);
        Security = new CachedAnswer<byte[]>(volume.Time, host.SecurityTimeout);
        Listing = new CachedAnswer<List<(string Name, FileInfo Info)>>(volume.Time, host.DirInfoTimeout);
        Streams = new CachedAnswer<byte[]>(volume.Time, host.StreamInfoTimeout);
        Eas = new CachedAnswer<byte[]>(volume.Time, host.EaTimeout);
    }

    /// <summary>The name by which its handles know it, also after it was deleted.</summary>
    public string Path { get; set; }

    /// <summary>Held through requests, also while they are pending: shared to read, exclusive to change.</summary>
    public FairLock Lock { get; }

    /// <summary>For a stream, the main file of its first open.</summary>
    public KernelNode? Main { get; set; }

    /// <summary>Changed under the lock. A rename reads those of other nodes without it.</summary>
    public ImmutableList<OpenFile> Opens { get; set; } = [];

    public ByteRangeLocks Ranges { get; } = new();

    public Oplocks Oplocks { get; }

    public bool IsDirectory { get; set; }

    /// <summary>What programs have mapped of it; null when nobody ever has.</summary>
    public MappedFile? Mapping { get; set; }

    /// <summary>Neither a handle nor a section keeps it.</summary>
    public bool IsUnused => Opens.Count == 0 && Mapping?.Exists != true;

    /// <summary>Number of the file, as its first open gave it.</summary>
    public ulong IndexNumber { get; set; }

    /// <summary>Size as last heard of, whatever may be cached.</summary>
    public ulong FileSize { get; private set; }

    /// <summary>Deleted when the last handle closes.</summary>
    public bool WaitsForDeletion { get; set; }

    /// <summary>Deleted or replaced while handles stayed open: the path may mean another file now.</summary>
    public bool IsDetached { get; set; }

    /// <summary>The last close gives back what was allocated past the end.</summary>
    public bool HasSizeChanged { get; set; }

    public CachedAnswer<FileAnswer> Info { get; }

    public CachedAnswer<byte[]> Security { get; }

    public CachedAnswer<List<(string Name, FileInfo Info)>> Listing { get; }

    public CachedAnswer<byte[]> Streams { get; }

    public CachedAnswer<byte[]> Eas { get; }

    /// <summary>True when contents go through the cache of the system, for handles that allow it.</summary>
    public bool IsCached => _volume.Host.FileInfoTimeout == uint.MaxValue;

    /// <summary>Takes over what a callback said of the file.</summary>
    public void Learn(in FileInfo info)
    {
        FileSize = info.FileSize;
        Info.Keep(new FileAnswer(info));
    }

    /// <summary>The same after a change; says whether the size is another.</summary>
    public bool LearnChanged(in FileInfo info)
    {
        bool isOther = info.FileSize != FileSize;
        HasSizeChanged |= isOther;
        Learn(info);
        return isOther;
    }

    /// <summary>Takes its lock exclusively to complete a request that the filesystem has answered. The driver does not
    /// queue for it, but retries without a pause.</summary>
    public void LockForCompletion()
    {
        if (Lock.EnterExclusiveUnqueued() is not { } wait)
            return;
        _volume.AddSpinningRequests(1);
        wait.Wait();
        _volume.AddSpinningRequests(-1);
    }

    /// <summary>Takes its lock for a moment.</summary>
    public void WaitForRequests()
    {
        Lock.EnterExclusive();
        Lock.Exit();
    }

    /// <summary>Forgets all answers.</summary>
    public void Forget()
    {
        Info.Drop();
        Security.Drop();
        Listing.Drop();
        Streams.Drop();
        Eas.Drop();
    }

    /// <summary>True when an open would break what others were promised, or they what it asks for.</summary>
    public bool Conflicts(uint access, uint share)
    {
        uint wanted = Shares(access);
        return wanted != 0 && Opens.Any(other =>
        {
            uint has = Shares(other.GrantedAccess);
            return (other.DeniesDeletion && (access & Rights.Delete) != 0) ||
                (has != 0 && ((wanted & ~other.ShareAccess) != 0 || (has & ~share) != 0));
        });
    }

    /// <summary>The bits of a share mode that an access needs from others.</summary>
    public static uint Shares(uint access)
        => ((access & (Rights.ReadContents | Rights.Traverse)) != 0 ? 1u : 0) |
            ((access & (Rights.WriteContents | Rights.Append)) != 0 ? 2u : 0) |
            ((access & Rights.Delete) != 0 ? 4u : 0);
}

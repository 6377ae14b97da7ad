using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Globalization;
using System.Linq;
using System.Numerics;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Client;

namespace ScoutFs.Testing.Archive;

/// <summary>The inodes, transactions and waiting programs of a volume, and the operations of applications on it. Not
/// thread-safe.</summary>
internal abstract class VolumeModel
{
    public const ulong Root = InodeState.RootIno;
    public const uint FileMode = 0x81a4;
    public const uint DirectoryMode = 0x41ed;
    public const uint LinkMode = 0xa1ff;

    public ulong Fsid { get; set; }

    public DiskIdentity Disks { get; set; } = new("a-1", "a-2");

    /// <summary>What its nodes report about their health.</summary>
    public IReadOnlyList<Problem> Problems { get; set; } = [];

    public ulong TotalBlocks { get; set; } = 1000;

    /// <summary>Staging fails with ENOSPC when <see cref="TotalBlocks"/> are in use.</summary>
    public bool CanFillUp { get; set; }

    public bool MayHaveLinuxNodes { get; set; }

    /// <summary>Null: it refuses them.</summary>
    public ImmutableList<string>? QuotaRules { get; set; }

    public ImmutableSortedDictionary<ulong, SimInode> Inodes { get; private set; } =
        ImmutableSortedDictionary<ulong, SimInode>.Empty;

    public ImmutableSortedDictionary<ulong, SimInode> Committed { get; private set; } =
        ImmutableSortedDictionary<ulong, SimInode>.Empty;

    /// <summary>The inodes as searches, indexes and totals show them, which may lag until a commit.</summary>
    public virtual IEnumerable<SimInode> Searchable => Committed.Values;

    /// <summary>The seq of the open transaction.</summary>
    public ulong Seq { get; private set; } = 1;

    /// <summary>The rid of the first mount. The second has the next one.</summary>
    public ulong Rid { get; private set; }

    public ImmutableList<(int Mount, WaitingProgram Reader)> Waiting { get; set; } = [];

    /// <summary>The file of the last reader, once that has got its data.</summary>
    public ulong? ServedIno { get; private set; }

    /// <summary>Completed when a reader begins to wait or the mounts end.</summary>
    public TaskCompletionSource WaitingChanged { get; private set; } = new();

    /// <summary>The files with data that applications can reach.</summary>
    public IEnumerable<SimInode> Files =>
        Inodes.Values.Where(inode => inode is { Content: not null, IsUnnamed: false });

    public ulong UsedBlocks => (ulong)Files.Sum(file => (long)file.State.OnlineBlocks);

    public abstract DateTimeOffset Now { get; }

    /// <summary>A source of unique numbers for a subclass. A rollback resets it, but a crash does not.</summary>
    protected ulong Counter { get; set; }

    private RecordTime Time => new(Now.ToUnixTimeSeconds(), (uint)Now.Millisecond * 1_000_000);

    /// <summary>Ends the open transaction if it has changes, or in any case.</summary>
    public void Commit(bool isForced = false)
    {
        if (isForced || Committed != Inodes)
            (Committed, Seq) = (Inodes, Seq + 1);
    }

    /// <summary>Ends the mounts as a crash does, and mounts the volume again.</summary>
    public void Remount()
    {
        Committed = Committed.RemoveRange(Committed.Values.Where(inode => inode.IsUnnamed).Select(inode => inode.Ino));
        (Inodes, Seq, Rid, Waiting) = (Committed, Seq + 1, NextRid(), []);
        NotifyWatchers();
    }

    /// <summary>Returns to a snapshot, after which inode numbers, versions and seqs are used again.</summary>
    public void RollBack(VolumeModel snapshot)
    {
        (Committed, Seq, Counter) = (snapshot.Committed, snapshot.Seq, snapshot.Counter);
        Remount();
    }

    /// <summary>Adds or changes an inode in the open transaction.</summary>
    public virtual void Put(SimInode inode)
    {
        PutUnlisted(inode with { State = inode.State with { MetaSeq = Seq }, Ctime = Time.Seconds });
        if (inode.Offline != 0 || !Waiting.Any(wait => wait.Reader.Ino == inode.Ino))
            return;
        EndWaits(inode.Ino);
        ServedIno = inode.Ino;
    }

    /// <summary>Changes an inode as a read or a faulty device does: the change feed does not list it.</summary>
    public void PutUnlisted(SimInode inode)
    {
        var state = inode.State with
        {
            OnlineBlocks = (ulong)BigInteger.PopCount(inode.Online),
            OfflineBlocks = (ulong)BigInteger.PopCount(inode.Offline),
        };
        Inodes = Inodes.SetItem(inode.Ino, inode with { State = state });
    }

    /// <summary>Changes all committed inodes as if they had always been so: the change feed does not list them.
    /// </summary>
    public void Rewrite(Func<SimInode, SimInode> change) =>
        Inodes = Committed = Committed.ToImmutableSortedDictionary(one => one.Key, one => change(one.Value));

    public ulong Create(ulong directory, string name, uint mode, string? target = null)
    {
        ulong ino = CreateUnnamed(mode, target);
        Link(ino, directory, name);
        return ino;
    }

    public ulong CreateUnnamed(uint mode, string? target)
    {
        ulong ino = NextIno();
        var state = new InodeState { Ino = ino, Mode = mode, Crtime = Time, Mtime = Time, Atime = Time };
        Put(new SimInode(state with { Size = (ulong)(target?.Length ?? 0) }) { Target = target });
        return ino;
    }

    /// <summary>Truncates a file and writes it, which needs no recall.</summary>
    public void Write(ulong ino, Content content)
    {
        var inode = Inodes[ino];
        var state = inode.State with
        {
            Size = (ulong)content.Bytes.Length,
            DataVersion = inode.State.DataVersion + 1,
            DataSeq = Seq,
            Mtime = Time,
        };
        Put(inode with { State = state, Content = content, Online = content.Blocks, Offline = 0, Unwritten = 0 });
    }

    public void Link(ulong ino, ulong directory, string name)
    {
        Put(Inodes[ino] with { Links = Inodes[ino].Links.Add((directory, name)) });
        Resize(directory, name.Length);
    }

    public void Unlink(ulong ino, ulong directory, string name)
    {
        Put(Inodes[ino] with { Links = Inodes[ino].Links.Remove((directory, name)) });
        Resize(directory, -name.Length);
        if (Inodes[ino].Links.IsEmpty)
            Delete(ino);
    }

    public void Delete(ulong ino)
    {
        Inodes = Inodes.Remove(ino);
        EndWaits(ino);
    }

    /// <summary>Drops the last reference to an inode from <see cref="CreateUnnamed"/>.</summary>
    public void Close(ulong ino)
    {
        if (Inodes.GetValueOrDefault(ino) is { IsUnnamed: true })
            Delete(ino);
    }

    /// <summary>Lets an application wait for the offline data of a file.</summary>
    public void BeginWait(int mount, SimInode file)
    {
        ulong offset = (ulong)BigInteger.TrailingZeroCount(file.Offline) * Content.BlockBytes;
        BeginWait(mount, new WaitingProgram(file.Ino, offset, "cat", Now.ToUnixTimeMilliseconds()));
    }

    public void BeginWait(int mount, WaitingProgram reader)
    {
        (Waiting, ServedIno) = (Waiting.Add((mount, reader)), null);
        NotifyWatchers();
    }

    public void EndWaits(ulong ino) => Waiting = Waiting.RemoveAll(wait => wait.Reader.Ino == ino);

    public IEnumerable<(string Name, SimInode Inode)> List(ulong directory) =>
        from inode in Inodes.Values
        from link in inode.Links
        where link.Directory == directory
        select (link.Name, inode);

    public SimInode? Find(ulong directory, string name) =>
        Inodes.Values.FirstOrDefault(inode => inode.Links.Contains((directory, name)));

    public SimInode? Find(string path) => path.Split('/', StringSplitOptions.RemoveEmptyEntries)
        .Aggregate((SimInode?)Inodes[Root], (above, name) => above is null ? null : Find(above.Ino, name));

    /// <summary>The sums of the "totl" xattrs.</summary>
    public IEnumerable<XattrTotal> ListTotals() =>
        from inode in Searchable
        from xattr in inode.Derived
        let words = xattr.Key.Split('.')
        where words[2] == "totl"
        let numbers = Array.ConvertAll(words[^3..], ulong.Parse)
        group long.Parse(xattr.Value, CultureInfo.InvariantCulture) by (numbers[0], numbers[1], numbers[2]) into same
        orderby same.Key
        select new XattrTotal(new(same.Key.Item1, same.Key.Item2, same.Key.Item3), same.Sum(), same.Count());

    /// <summary>The paths from the root, without a leading slash.</summary>
    public IEnumerable<string> PathsOf(SimInode inode) => inode.Links.Select(link =>
        link.Directory == Root ? link.Name : $"{PathsOf(Inodes[link.Directory]).First()}/{link.Name}");

    protected abstract ulong NextRid();

    protected abstract ulong NextIno();

    /// <summary>An independent volume with the same state.</summary>
    protected VolumeModel Copy()
    {
        var copy = (VolumeModel)MemberwiseClone();
        copy.WaitingChanged = new();
        return copy;
    }

    private void Resize(ulong directory, int bytes)
    {
        var state = Inodes[directory].State;
        Put(Inodes[directory] with { State = state with { Size = (ulong)((long)state.Size + bytes), Mtime = Time } });
    }

    private void NotifyWatchers()
    {
        var changed = WaitingChanged;
        WaitingChanged = new(TaskCreationOptions.RunContinuationsAsynchronously);
        changed.SetResult();
    }
}

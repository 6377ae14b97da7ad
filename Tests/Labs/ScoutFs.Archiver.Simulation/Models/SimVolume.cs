using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Globalization;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Simulation.Scheduling;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Simulation.Models;

/// <summary>A volume with two mounts, and the operations of applications on it.</summary>
/// <remarks>At most one mount has an open transaction: a call through the other one commits it, as a lock handoff
/// does.</remarks>
internal sealed class SimVolume
{
    public const ulong Root = InodeState.RootIno;
    public const uint FileMode = 0x81a4;
    public const uint DirectoryMode = 0x41ed;
    public const uint LinkMode = 0xa1ff;

    private static readonly TimeSpan CommitInterval = TimeSpan.FromSeconds(5);

    private Scheduler _scheduler;
    private DateTimeOffset _dirtySince;
    private int _writer;
    private ulong _created = 1;

    public SimVolume(Scheduler scheduler, int id, DiskIdentity disks)
    {
        (_scheduler, Id, Disks, Fsid) = (scheduler, id, disks, (ulong)(id + 1) << 12);
        Put(new SimInode(new InodeState { Ino = Root, Mode = DirectoryMode }));
        Commit();
        Remount();
    }

    public int Id { get; private set; }

    public ulong Fsid { get; }

    public DiskIdentity Disks { get; set; }

    /// <summary>What its nodes report about their health.</summary>
    public IReadOnlyList<string> Problems { get; set; } = [];

    public ImmutableSortedDictionary<ulong, SimInode> Inodes { get; private set; } =
        ImmutableSortedDictionary<ulong, SimInode>.Empty;

    public ImmutableSortedDictionary<ulong, SimInode> Committed { get; private set; } =
        ImmutableSortedDictionary<ulong, SimInode>.Empty;

    /// <summary>The seq of the open transaction.</summary>
    public ulong Seq { get; private set; } = 1;

    /// <summary>The rid of the first mount. The second has the next one.</summary>
    public ulong Rid { get; private set; }

    public ImmutableList<(int Mount, WaitingProgram Reader)> Waiting { get; set; } = [];

    /// <summary>The file of the last reader, once that has got its data.</summary>
    public ulong? ServedIno { get; private set; }

    /// <summary>Completed when a reader begins to wait or the mounts end.</summary>
    public TaskCompletionSource WaitingChanged { get; private set; } = new();

    public IEnumerable<SimInode> Files => Inodes.Values.Where(inode => inode.Content is not null);

    private RecordTime Time => new(_scheduler.Now.ToUnixTimeSeconds(), (uint)_scheduler.Now.Millisecond * 1_000_000);

    /// <summary>An independent volume with the same state.</summary>
    public SimVolume Copy(Scheduler scheduler, int id)
    {
        var copy = (SimVolume)MemberwiseClone();
        (copy._scheduler, copy.Id, copy.WaitingChanged) = (scheduler, id, new());
        return copy;
    }

    /// <summary>Begins an operation through a mount.</summary>
    public void Enter(int mount)
    {
        if (mount != _writer || _scheduler.Now - _dirtySince >= CommitInterval)
            Commit();
        _writer = mount;
    }

    public void Commit()
    {
        if (Committed != Inodes)
            (Committed, Seq) = (Inodes, Seq + 1);
    }

    /// <summary>Ends the mounts as a crash does, and mounts the volume again.</summary>
    public void Remount()
    {
        (Inodes, Seq, Rid, Waiting) = (Committed, Seq + 1, _scheduler.Choices.Next() >> 1, []);
        NotifyWatchers();
    }

    /// <summary>Returns to a snapshot, after which inode numbers, versions and seqs are used again.</summary>
    public void RollBack(SimVolume snapshot)
    {
        (Committed, Seq, _created) = (snapshot.Committed, snapshot.Seq, snapshot._created);
        Remount();
    }

    public void Put(SimInode inode)
    {
        if (Committed == Inodes)
            _dirtySince = _scheduler.Now;
        var state = inode.State with
        {
            MetaSeq = Seq,
            OnlineBlocks = uint.PopCount(inode.Online),
            OfflineBlocks = uint.PopCount(inode.Offline),
        };
        Inodes = Inodes.SetItem(inode.Ino, inode with { State = state, Ctime = Time.Seconds });
        if (inode.Offline != 0 || !Waiting.Any(wait => wait.Reader.Ino == inode.Ino))
            return;
        EndWaits(inode.Ino);
        ServedIno = inode.Ino;
    }

    /// <summary>Changes all committed inodes as if they had always been so: the change feed does not list them.
    /// </summary>
    public void Rewrite(Func<SimInode, SimInode> change) =>
        Inodes = Committed = Committed.ToImmutableSortedDictionary(one => one.Key, one => change(one.Value));

    public ulong Create(ulong directory, string name, uint mode, string? target = null)
    {
        // Three inode groups, so that archivers divide the files among themselves.
        ulong ino = ++_created + (_created % 3 * 1024);
        var state = new InodeState { Ino = ino, Mode = mode, Crtime = Time, Mtime = Time, Atime = Time };
        Put(new SimInode(state with { Size = (ulong)(target?.Length ?? 0) }) { Target = target });
        Link(ino, directory, name);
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
        Put(inode with { State = state, Content = content, Online = content.Blocks, Offline = 0 });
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
        if (!Inodes[ino].Links.IsEmpty)
            return;
        Inodes = Inodes.Remove(ino);
        EndWaits(ino);
    }

    /// <summary>Lets an application wait for the offline data of a file.</summary>
    public void BeginWait(int mount, SimInode file)
    {
        ulong offset = uint.TrailingZeroCount(file.Offline) * Content.BlockBytes;
        var reader = new WaitingProgram(file.Ino, offset, "cat", _scheduler.Now.ToUnixTimeMilliseconds());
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

    /// <summary>The sums of the committed "totl" xattrs.</summary>
    public IEnumerable<Client.XattrTotal> ListTotals() =>
        from inode in Committed.Values
        from xattr in inode.Derived
        let words = xattr.Key.Split('.')
        where words[2] == "totl"
        let numbers = Array.ConvertAll(words[^3..], ulong.Parse)
        group long.Parse(xattr.Value, CultureInfo.InvariantCulture) by (numbers[0], numbers[1], numbers[2]) into same
        orderby same.Key
        select new Client.XattrTotal(new(same.Key.Item1, same.Key.Item2, same.Key.Item3), same.Sum(), same.Count());

    /// <summary>The paths from the root, without a leading slash.</summary>
    public IEnumerable<string> PathsOf(SimInode inode) => inode.Links.Select(link =>
        link.Directory == Root ? link.Name : $"{PathsOf(Inodes[link.Directory]).First()}/{link.Name}");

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

using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Text;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Repair.Sorting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Repair.Rebuild;

/// <summary>Joins the entries with their inodes so that they form one tree, and writes their items.</summary>
/// <remarks>Every directory gets exactly one parent. Inodes without a name, and one directory of each cycle, go to a
/// new lost+found. An existing one is not used, because anyone may be able to read it.</remarks>
internal sealed class NameTree(RepairContext context, RebuildRecords records)
{
    private const string LostAndFound = "lost+found";
    private const int ParentBytes = 2 * sizeof(ulong);

    // For each directory: its parent (0: none), its position there, and its name.
    private readonly RecordTable _parents = new(records.Scratch);
    private readonly HashSet<ulong> _detached = [];
    private readonly HashSet<string> _takenNames = new(StringComparer.OrdinalIgnoreCase);
    private readonly byte[] _parent = new byte[ParentBytes + FormatConstants.MaxNameBytes];
    private long _directories;
    private ulong _rootPos = 2;
    private ulong _lostAndFoundIno;
    private byte[] _lostAndFoundName = [];
    private ulong _lostAndFoundPos = 2;

    // The sums of the directory that the last entry was added to.
    private ulong _summedIno;
    private InodeFact _sums;

    /// <summary>Whether lost+found was created.</summary>
    public bool HasLostAndFound => _lostAndFoundName.Length > 0;

    /// <summary>The length of the name of lost+found; 0 if it was not created.</summary>
    public ulong AddedRootBytes => (ulong)_lostAndFoundName.Length;

    /// <summary>Notes an entry of the root directory, so that lost+found does not collide with it.</summary>
    public void SeeRootEntry(ulong pos, ReadOnlySpan<byte> name)
    {
        _rootPos = Math.Max(_rootPos, pos + 1);
        if (name.Length >= LostAndFound.Length && Ascii.EqualsIgnoreCase(name[..LostAndFound.Length], LostAndFound))
            _ = _takenNames.Add(Encoding.Latin1.GetString(name));
    }

    /// <summary>Builds the tree.</summary>
    /// <param name="byTarget">The output of <see cref="EntrySalvage"/>.</param>
    /// <param name="freeIno">An unused inode number, for lost+found.</param>
    public async ValueTask BuildAsync(RecordSorter byTarget, ulong freeIno)
    {
        _lostAndFoundIno = freeIno;
        using (var reader = await RecordReader.OpenAsync(
            records.Scratch, records.Inodes, records.InventedDirectories, byTarget))
        {
            long total = records.Inodes.Count + records.InventedDirectories.Count + byTarget.Count;
            for (int step = 0; reader.HasRecord; step++)
            {
                if (step % 4096 == 0)
                    context.Progress("linking inodes", reader.Position, total);
                await LinkInodeAsync(reader);
            }
        }

        await LinkDirectoriesAsync();
        FlushSums();
        if (HasLostAndFound)
        {
            var directory = InodeRecord.Invent(FileMode.Directory, context.Options.Now) with { Damage = default };
            records.Facts.AddStruct(new ItemKey(KeyZone.Fs, _lostAndFoundIno, RebuildRecords.InodeType), directory);
        }
    }

    /// <summary>The path of an entry on the repaired volume. Call it after <see cref="BuildAsync"/>.</summary>
    public async ValueTask<byte[]> PathOfAsync(ulong directory, byte[] name)
    {
        var names = new List<byte[]> { name };
        while (directory != FormatConstants.RootIno)
        {
            var found = await _parents.FindAsync(Keys.Inode(directory));
            ulong parent = _detached.Contains(directory) ? 0 : ParentOf(found.Span);
            names.Add(
                directory == _lostAndFoundIno ? _lostAndFoundName
                : parent == 0 ? NameOfNameless(directory)
                : found[ParentBytes..].ToArray());
            directory = directory == _lostAndFoundIno || (parent == 0 && !HasLostAndFound) ? FormatConstants.RootIno
                : parent == 0 ? _lostAndFoundIno
                : parent;
        }

        names.Reverse();
        return [.. names.SelectMany(static part => part.Prepend((byte)'/'))];
    }

    /// <summary>Saves or loads the result of <see cref="BuildAsync"/>.</summary>
    public ValueTask SaveOrLoadAsync(SavedState state)
    {
        _detached.UnionWith([.. state.SaveOrLoadAll(_detached)]);
        _lostAndFoundIno = state.SaveOrLoad(_lostAndFoundIno);
        _lostAndFoundName = state.SaveOrLoadAll(_lostAndFoundName);
        return _parents.SaveOrLoadAsync(state);
    }

    private static ulong ParentOf(ReadOnlySpan<byte> record) => record.IsEmpty ? 0 : Disk.Ref<ulong>(record);

    private static byte[] NameOfNameless(ulong ino) =>
        Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"#{ino}"));

    private async ValueTask LinkInodeAsync(RecordReader reader)
    {
        ulong ino = reader.Key.First;
        InodeRecord file = default;
        for (; reader.IsAt(ino) && reader.Key.Type <= RebuildRecords.InodeType; await reader.AdvanceAsync())
            file = reader.Head<InodeRecord>();
        if (ino == FormatConstants.RootIno)
            _rootPos = Math.Max(_rootPos, Math.Min(file.Inode.NextReaddirPos, long.MaxValue));
        var links = new LinkCount();
        for (; reader.IsAt(ino); await reader.AdvanceAsync())
        {
            TakeLink(reader, file, ref links);
            await SpillAsync();
        }

        if (!file.Exists || ino == FormatConstants.RootIno)
            return;
        bool isNameless = links.Count == 0 && file.Inode.Nlink > 0 && !file.IsDisposable;
        AddLinkFact(ino, file, links, isNameless);
        if (file.IsDirectory && (links.Count > 0 || isNameless))
        {
            if (isNameless)
                _parent.AsSpan(0, ParentBytes).Clear();
            await _parents.AppendAsync(Keys.Inode(ino), _parent.AsMemory(0, ParentBytes + links.NameBytes));
            _directories++;
        }
        else if (isNameless)
        {
            AddToLostAndFound(ino, file.Type);
        }

        await SpillAsync();
    }

    private void TakeLink(RecordReader reader, in InodeRecord file, ref LinkCount links)
    {
        (ulong ino, ulong directory, ulong pos) = (reader.Key.First, reader.Key.Second, reader.Key.Third);
        var link = reader.Head<LinkRecord>();
        var name = reader.Tail<LinkRecord>();
        if (!file.Exists)
        {
            var lostName = new ItemKey(KeyZone.Fs, ino, RebuildRecords.LostNameType, directory);
            if (link.IsCertain || !file.IsDeleted)
                records.Facts.AddStruct(lostName, link, name);
            return;
        }

        if (ino == FormatConstants.RootIno || (file.Inode.Nlink == 0 && !link.IsCertain))
            return;
        links.HasDoubtful |= !link.IsCertain;
        if (!file.IsDirectory)
        {
            AddEntry(directory, pos, ino, file.Type, name);
        }
        else if (links.Count == 0 || link.Rank(links.Best) > 0)
        {
            (links.Best, links.NameBytes) = (link, name.Length);
            Disk.Ref<ulong>(_parent.AsSpan()) = directory;
            Disk.Ref<ulong>(_parent.AsSpan(), sizeof(ulong)) = pos;
            name.CopyTo(_parent.AsSpan(ParentBytes));
        }

        links.Count++;
    }

    private void AddLinkFact(ulong ino, in InodeRecord file, in LinkCount links, bool isNameless)
    {
        uint recorded = file.IsDirectory ? Math.Min(file.Inode.Nlink, 1) : file.Inode.Nlink;
        bool isInvented = (file.Damage & FileDamage.AttributesLost) != 0;
        bool isLost = isNameless || (file.IsDirectory && links.Count > 1)
            || (!isInvented && (links.Count < recorded || (file.IsFromDamagedVolume && links.Count > recorded)));
        bool isDoubted = (file.Damage & DamageMark.Kinds) != 0;
        var damage = isLost || (links.HasDoubtful && !isDoubted) ? FileDamage.NameLost : FileDamage.None;
        uint count = isNameless ? 1 : links.Count;
        if (links.Count != recorded || damage != FileDamage.None)
            records.AddFact(ino, new InodeFact { SetsLinks = true, Links = count, Damage = damage });
    }

    private async ValueTask LinkDirectoriesAsync()
    {
        using var reader = await _parents.FinishAsync();
        for (; reader.HasRecord; await reader.AdvanceAsync())
        {
            if (reader.Position % 4096 == 0)
                context.Progress("linking directories", reader.Position, _directories);
            (ulong ino, ulong parent) = (reader.Key.First, ParentOf(reader.Value));
            if (parent >= ino && await IsLeastOfCycleAsync(ino, parent))
            {
                _ = _detached.Add(ino);
                records.AddFact(ino, new InodeFact { Damage = FileDamage.NameLost });
                parent = 0;
            }

            if (parent == 0)
            {
                AddToLostAndFound(ino, (byte)DirentType.Directory);
            }
            else
            {
                ulong pos = Disk.Ref<ulong>(reader.Value, sizeof(ulong));
                AddEntry(parent, pos, ino, (byte)DirentType.Directory, reader.Value[ParentBytes..]);
            }

            await SpillAsync();
        }
    }

    // Most directories are younger than their parents and need no walk. Brent's method ends one that enters another
    // cycle.
    private async ValueTask<bool> IsLeastOfCycleAsync(ulong ino, ulong ancestor)
    {
        ulong marked = 0;
        for (long steps = 1; ancestor > ino && ancestor != marked; steps++)
        {
            if (long.IsPow2(steps))
                marked = ancestor;
            ancestor = ParentOf((await _parents.FindAsync(Keys.Inode(ancestor))).Span);
        }

        return ancestor == ino;
    }

    private void AddToLostAndFound(ulong ino, byte type)
    {
        if (!HasLostAndFound)
        {
            string name = LostAndFound;
            for (int number = 2; _takenNames.Contains(name); number++)
                name = string.Create(CultureInfo.InvariantCulture, $"{LostAndFound}.{number}");
            _lostAndFoundName = Encoding.ASCII.GetBytes(name);
            AddEntry(
                FormatConstants.RootIno, _rootPos, _lostAndFoundIno, (byte)DirentType.Directory, _lostAndFoundName);
        }

        AddEntry(_lostAndFoundIno, _lostAndFoundPos++, ino, type, NameOfNameless(ino));
    }

    private void AddEntry(ulong directory, ulong pos, ulong ino, byte type, ReadOnlySpan<byte> name)
    {
        var header = new DirentHeader { Ino = ino, Hash = NameHash.Compute(name), Pos = pos, Type = type };
        records.Links.AddStruct(Keys.Dirent(directory, header.Hash, pos), header, name);
        records.Links.AddStruct(Keys.Readdir(directory, pos), header, name);
        records.Links.AddStruct(Keys.LinkBackref(ino, directory, pos), header, name);
        if (directory != _summedIno)
            FlushSums();
        _summedIno = directory;
        _sums.NameBytes += (ulong)name.Length;
        _sums.Subdirectories += type == (byte)DirentType.Directory ? 1u : 0u;
        _sums.NextPos = Math.Max(_sums.NextPos, pos + 1);
    }

    private void FlushSums()
    {
        if (_summedIno != 0)
            records.AddFact(_summedIno, _sums);
        (_summedIno, _sums) = (0, default);
    }

    private async ValueTask SpillAsync()
    {
        await records.Links.SpillAsync();
        await records.Facts.SpillAsync();
    }

    private struct LinkCount
    {
        public uint Count;
        public bool HasDoubtful;
        public LinkRecord Best;
        public int NameBytes;
    }
}

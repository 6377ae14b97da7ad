using System;
using System.Linq;
using ScoutFs.Volume.Primitives;
using static ScoutFs.Soak.Archiver.Property.AwkwardValues;

namespace ScoutFs.Soak.Archiver.Property;

/// <summary>Draws what users do with their files. The choices depend on the seed and the model, never on timing.
/// </summary>
internal sealed class Users(
    PropertySoakOptions options, ArchiveSite site, ModelTree model, TreeOracle oracle, TreeEditor editor, Prng prng)
{
    private const int FirstFiles = 90;

    // Keeps every path below PATH_MAX.
    private const int MaxDirectories = 12;

    /// <summary>Creates the first files, among them one of each awkward kind.</summary>
    public void Populate()
    {
        model.Root.Ino = site.Tree.Stat(".").Ino;
        oracle.Observe(model.Root);
        for (int i = 0; i < MaxDirectories / 2; i++)
            _ = Create(InodeKind.Directory);
        _ = editor.Create(model.Root, ArchivePolicy.ExcludedDirectory, InodeKind.Directory);
        editor.Write(Create(InodeKind.File), 0, Near(prng, PieceBytes));
        for (int i = 0; i < FirstFiles; i++)
            CreateFile(shape: i);
        foreach (var kind in new[] { InodeKind.Symlink, InodeKind.Fifo, InodeKind.Device, InodeKind.Socket })
            _ = Create(kind);
        if (options.Has(Features.Xattrs))
            SetManyXattrs(prng.Pick(model.Files));
        for (int i = 0; i < FirstFiles / 2; i++)
            ChangeAttributes();
        for (int i = 0; i < 4; i++)
            Link();
    }

    /// <summary>Takes one step.</summary>
    public void Act()
    {
        Action step = prng.NextInt32(24) switch
        {
            < 4 => () => Read(prng.Pick(model.Files)),
            < 6 => ReadRange,
            < 13 => () => ChangeData(PickChangeable(InodeKind.File)),
            < 15 => () => CreateFile(prng.NextInt32(FirstFiles)),
            15 => CreateOther,
            16 => Replace,
            < 19 => Rename,
            19 => Link,
            < 22 => Remove,
            _ => ChangeAttributes,
        };
        step();
    }

    /// <summary>Reads a file.</summary>
    public void Read(ModelInode file)
    {
        site.Log.Note($"inode {file.Ino}: read {ByteStrings.Quote(file.Path)}");
        oracle.CheckContents(file, keepsAtime: prng.OneIn(2));
        oracle.CheckAttributes(file);
    }

    /// <summary>Changes the data of a file that is not under retention.</summary>
    public void ChangeData(ModelInode file)
    {
        long size = file.Contents.Size;
        var (start, end) = prng.Pick(file.Contents.ListRanges());
        long inside = start + (long)prng.NextUInt64((ulong)(end - start + 1));
        inside -= prng.OneIn(2) ? inside % BlockBytes : 0;
        switch (prng.NextInt32(options.Has(Features.Holes) ? 11 : 8))
        {
            case < 2:
                editor.Write(file, inside, prng.Pick([1, 100, BlockBytes, 3 * BlockBytes]));
                break;
            case < 4:
                editor.Write(file, size, Size(prng));
                break;
            case < 6:
                editor.Resize(file, inside);
                break;
            case < 8:
                editor.Resize(file, 0);
                editor.Write(file, 0, size <= PieceBytes / 16 && prng.OneIn(2) ? size : Size(prng));
                break;
            case 8:
                editor.Resize(file, size + prng.Pick([1, BlockBytes, PieceBytes]));
                break;
            case 9:
                editor.Write(file, FarOffset(prng), Size(prng));
                break;
            default:
                editor.Allocate(file, prng.OneIn(2) ? inside : size, 1 + Size(prng), keepsSize: prng.OneIn(2));
                break;
        }
    }

    private void CreateFile(int shape)
    {
        var file = Create(InodeKind.File);
        switch (options.Has(Features.Holes) ? shape % 30 : -1)
        {
            case 0:
                editor.Resize(file, FarOffset(prng));
                break;
            case 1:
                editor.Allocate(file, 0, 1 + Size(prng), keepsSize: false);
                break;
            case 2:
                editor.Write(file, 0, Size(prng));
                editor.Allocate(file, file.Contents.Size, 1 + Size(prng), keepsSize: true);
                break;
            case 3 or 4:
                for (int count = 1 + prng.NextInt32(4); count > 0; count--)
                    editor.Write(file, prng.OneIn(4) ? 0 : FarOffset(prng), Size(prng));
                break;
            default:
                editor.Write(file, 0, Size(prng));
                break;
        }
    }

    private void CreateOther() => Create(model.Directories.Count < MaxDirectories && prng.OneIn(2)
        ? InodeKind.Directory
        : prng.Pick([InodeKind.Symlink, InodeKind.Symlink, InodeKind.Fifo, InodeKind.Device, InodeKind.Socket]));

    private ModelInode Create(InodeKind kind)
    {
        var directory = prng.Pick(model.Directories);
        return editor.Create(directory, DrawFreeName(directory), kind, kind == InodeKind.Symlink ? Target(prng) : "");
    }

    private void ReadRange()
    {
        var file = prng.Pick(model.Files);
        var (first, end) = prng.Pick(file.Contents.ListRanges());
        long start = first + (long)prng.NextUInt64((ulong)(end - first + 1));
        end = Math.Min(end, start + Size(prng));
        site.Log.Note($"inode {file.Ino}: read {start} to {end} of {ByteStrings.Quote(file.Path)}");
        site.Tree.Compare(file.Path, file.Contents, [(start, end)], keepsAtime: true);
    }

    // As editors save: the new file has the same size, and so the same data_version.
    private void Replace()
    {
        var old = PickChangeable(InodeKind.File);
        var saved = Create(InodeKind.File);
        editor.Write(saved, 0, Math.Min(old.Contents.Size, PieceBytes / 16));
        editor.Rename(saved, old.Links[0].Directory, old.Links[0].Name);
    }

    private void Rename()
    {
        var inode = PickChangeable(prng.OneIn(3) ? InodeKind.Directory : null);
        if (inode == model.Root)
            return;
        var directory = prng.Pick(model.Directories.FindAll(directory => !directory.IsWithin(inode)));
        bool isExcluded = inode.Kind == InodeKind.Directory && directory == model.Root
            && !directory.Entries.ContainsKey(ArchivePolicy.ExcludedDirectory);
        editor.Rename(inode, directory, isExcluded ? ArchivePolicy.ExcludedDirectory : DrawFreeName(directory));
    }

    private void Link()
    {
        var inode = PickChangeable();
        var directory = prng.Pick(model.Directories);
        if (inode.Kind != InodeKind.Directory)
            editor.Link(inode, directory, DrawFreeName(directory));
    }

    private void Remove()
    {
        var inode = PickChangeable();
        var below = model.Inodes.Where(other => other.IsWithin(inode)).ToList();
        if (inode != model.Root && below.Count < 10 && !below.Exists(static other => other.IsRetained))
            editor.RemoveTree(inode);
    }

    private void ChangeAttributes()
    {
        var inode = prng.Pick(model.Inodes);
        bool isPlain = inode.Kind is InodeKind.File or InodeKind.Directory;
        if (inode.IsRetained)
        {
            editor.SetRetained(inode, false);
            return;
        }

        switch (prng.NextInt32(12))
        {
            case 0 when inode.Kind != InodeKind.Symlink:
                uint mode = (uint)prng.NextInt32(1 << 12);
                editor.Change($"chmod {Convert.ToString(mode, 8)}", inode, (tree, path) => tree.SetMode(path, mode));
                break;
            case 1:
                var (uid, gid) = (Owner(prng), Owner(prng));
                editor.Change($"chown {uid}:{gid}", inode, (tree, path) => tree.SetOwner(path, uid, gid));
                break;
            case 2 or 3:
                SetXattr(inode, (isPlain ? "user." : "trusted.") + XattrName(prng), XattrValue(prng));
                break;
            case 4 when isPlain:
                string acl = inode.Kind == InodeKind.Directory ? "default" : "access";
                SetXattr(inode, $"system.posix_acl_{acl}", Acl(prng));
                break;
            case 5 when site.Tree.ListXattrs(inode.Path) is [.., var name]:
                editor.Change($"remove {ByteStrings.Quote(name)}", inode, (tree, path) => tree.RemoveXattr(path, name));
                break;
            case 6 when inode.Kind == InodeKind.File:
                editor.SetRetained(inode, true);
                break;
            case 7 when isPlain:
                editor.SetProject(inode, prng.Pick([0ul, 7ul, 1ul << 32, ulong.MaxValue]));
                break;
            default:
                bool isExtreme = prng.OneIn(2) && options.Has(Features.Times);
                editor.SetTimes(inode, Time(prng, isExtreme), Time(prng, isExtreme));
                break;
        }
    }

    private void SetXattr(ModelInode inode, string name, byte[] value) => editor.Change(
        $"set {ByteStrings.Quote(name)} of {value.Length} bytes",
        inode,
        (tree, path) => tree.SetXattr(path, name, value));

    // More than the 4 MiB that gRPC allows a message by default.
    private void SetManyXattrs(ModelInode file) => editor.Change("set 66 xattrs of 64 KiB", file, (tree, path) =>
    {
        for (int i = 0; i < 66; i++)
            tree.SetXattr(path, $"user.{i}", [(byte)i, .. new byte[MaxXattrBytes - 1]]);
    });

    private ModelInode PickChangeable(InodeKind? kind = null) =>
        prng.Pick([.. model.Inodes.Where(inode => !inode.IsRetained && (kind is null || inode.Kind == kind))]);

    private string DrawFreeName(ModelInode directory)
    {
        string name;
        do
            name = Name(prng);
        while (directory.Entries.ContainsKey(name));
        return name;
    }
}

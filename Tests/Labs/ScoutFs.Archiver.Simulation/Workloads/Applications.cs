using System.Linq;
using ScoutFs.Archiver.Simulation.Hosts;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Archiver.Simulation.Scheduling;

namespace ScoutFs.Archiver.Simulation.Workloads;

/// <summary>Changes the files of a volume.</summary>
internal sealed class Applications(World world, SimVolume volume)
{
    public const int SmallBytes = 600;
    public const int LargeBytes = 4500;
    public const int SparseBytes = 8300;

    private Choices Choices => world.Choices;

    /// <summary>Creates or overwrites a file. One of <see cref="SparseBytes"/> gets a hole.</summary>
    public void Write(string path, int bytes)
    {
        var (directory, name) = Prepare(path);
        ulong ino = volume.Find(directory, name)?.Ino ?? volume.Create(directory, name, SimVolume.FileMode);
        var content = world.Site.NewContent(bytes, hasHole: bytes == SparseBytes);
        volume.Write(ino, content);
        world.Scheduler.Log($"v{volume.Id} write", $"{path}: inode {ino}, {content}, {bytes} bytes");
    }

    /// <summary>Removes a file or a tree, if it exists.</summary>
    public void Remove(string path)
    {
        if (volume.Find(path) is not { } inode)
            return;
        foreach (var (below, _) in volume.List(inode.Ino))
            Remove($"{path}/{below}");
        var (directory, name) = Prepare(path);
        volume.Unlink(inode.Ino, directory, name);
        world.Scheduler.Log($"v{volume.Id} remove", $"{path}: inode {inode.Ino}");
    }

    /// <summary>Renames a file or a directory.</summary>
    public void Move(string path, string newPath)
    {
        var (ino, (directory, name)) = (volume.Find(path)!.Ino, Prepare(path));
        Link(path, newPath);
        volume.Unlink(ino, directory, name);
    }

    /// <summary>Adds a hard link in place of any file with that name.</summary>
    public void Link(string path, string newPath)
    {
        Remove(newPath);
        var (directory, name) = Prepare(newPath);
        volume.Link(volume.Find(path)!.Ino, directory, name);
        world.Scheduler.Log($"v{volume.Id} link", $"{path} as {newPath}");
    }

    public void WriteAny(string? path = null) => Write(
        path ?? NewPath(), Choices.Pick(SmallBytes, SmallBytes, 4000, 4000, LargeBytes, LargeBytes, SparseBytes));

    public string? PickFile() => Choices.PickOrNull(volume.Files.SelectMany(volume.PathsOf));

    public void ChangeAny()
    {
        var (path, other) = (PickFile(), NewPath());
        switch (path is null || path == other ? 0 : Choices.Below(21))
        {
            case < 5:
                WriteAny(other);
                break;
            case < 11:
                WriteAny(path);
                break;
            case < 16:
                Remove(path!);
                break;
            case < 18:
                Link(path!, other);
                Remove(path!);
                break;
            case 18:
                Link(path!, other);
                break;
            case 19 when volume.Find("d/e") is { } moved && volume.Find("moved") is null:
                Link("d/e", "moved");
                volume.Unlink(moved.Ino, moved.Links[0].Directory, "e");
                break;
            default:
                Remove(Choices.Pick("d", "d/e"));
                break;
        }
    }

    private string NewPath() => $"{Choices.Pick("", "d/", "d/", "d/e/")}f{Choices.Below(4)}";

    private (ulong Directory, string Name) Prepare(string path)
    {
        string[] names = path.Split('/');
        ulong directory = names[..^1].Aggregate(
            SimVolume.Root,
            (above, name) => volume.Find(above, name)?.Ino ?? volume.Create(above, name, SimVolume.DirectoryMode));
        return (directory, names[^1]);
    }
}
